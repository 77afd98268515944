/* SPDX-License-Identifier: Apache-2.0 */
/** Connects a command to the running cluster of an instance directory. */
@NullMarked
package io.quorummq.cluster;

import org.jspecify.annotations.NullMarked;
