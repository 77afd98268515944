/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

/** Where a command is executed. A follower forwards a command that needs the leader. */
public enum Target {
    /** The node that receives it on its peer port, which is the port of shard 0. */
    NODE,
    /** The leader of shard 0. */
    METADATA_LEADER,
    /** The replica that receives it, of any shard. */
    REPLICA,
    /** The leader of any shard. */
    SHARD_LEADER,
    /** The leader of any shard except shard 0. */
    DATA_SHARD_LEADER;

    /** Returns whether the given shard accepts the command. */
    public boolean includes(int shard) {
        return switch (this) {
            case NODE, METADATA_LEADER -> shard == 0;
            case REPLICA, SHARD_LEADER -> true;
            case DATA_SHARD_LEADER -> shard > 0;
        };
    }

    public boolean isLeader() {
        return this != NODE && this != REPLICA;
    }
}
