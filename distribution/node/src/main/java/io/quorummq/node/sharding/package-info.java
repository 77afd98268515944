/* SPDX-License-Identifier: Apache-2.0 */
/** Manages the shards of a cluster as a whole: adds shards, and finds and balances their leaders. */
@NullMarked
package io.quorummq.node.sharding;

import org.jspecify.annotations.NullMarked;
