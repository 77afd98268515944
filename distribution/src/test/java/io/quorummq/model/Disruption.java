/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

/** What happens to the whole cluster between two steps of its scenarios. */
enum Disruption {
    NONE,

    /** All nodes are killed and started again. */
    CRASH,

    /** One of three nodes is killed, and started again when the others serve. */
    FAILOVER,

    /** Zone c moves to a new shard. */
    SPLIT,

    /** The data of all nodes is replaced by a backup. */
    RESTORE,

    /** The logins of the producers move to the next zone. */
    MOVED_LOGIN,
    CONFIG_APPLY,

    /**
     * The tenant is deleted with all its destinations, and created again with zone b on shard 0. A split would restart
     * that shard's engine, and so hide any state that the old tenant has left in its memory.
     */
    RECREATED_TENANT
}
