/* SPDX-License-Identifier: Apache-2.0 */
/** Tracks the visibility of a queue's messages on the cluster clock: leases, delays and receive counts. */
@NullMarked
package io.quorummq.core.visibility;

import org.jspecify.annotations.NullMarked;
