/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.quorummq.control.protocol.LoadReport.ShardLoad;

/**
 * A shard that is too large or too busy.
 *
 * @param reason a clause that names the shard and the threshold
 */
record SplitNeed(ShardLoad shard, String leader, Cause cause, String reason) {
    /** The threshold that the shard has reached. */
    enum Cause {
        QUEUE_COUNT,
        QUEUE_LIMIT,
        LOAD,
        SIZE
    }
}
