/* SPDX-License-Identifier: Apache-2.0 */
/** Manages the shards of a cluster as a whole: adds shards, and keeps their members and leaders in order. */
@NullMarked
package io.quorummq.node.sharding;

import org.jspecify.annotations.NullMarked;
