/* SPDX-License-Identifier: Apache-2.0 */
/** Creates, opens and deletes this node's replicas of the data shards as the layout says. */
@NullMarked
package io.quorummq.control.replica;

import org.jspecify.annotations.NullMarked;
