/* SPDX-License-Identifier: Apache-2.0 */
/** Decides where the replicas of the data shards belong. It has no state and does no I/O, so that it can be simulated. */
@NullMarked
package io.quorummq.control.placement.planner;

import org.jspecify.annotations.NullMarked;
