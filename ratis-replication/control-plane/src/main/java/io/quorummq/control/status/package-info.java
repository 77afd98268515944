/* SPDX-License-Identifier: Apache-2.0 */
/** Collects the status of the replicas, and verifies that they are identical. */
@NullMarked
package io.quorummq.control.status;

import org.jspecify.annotations.NullMarked;
