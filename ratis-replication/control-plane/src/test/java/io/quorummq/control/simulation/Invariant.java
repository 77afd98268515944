/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

/** What must hold in every history. */
enum Invariant {
    /** No two shards serve a name at the same time. In the end, the shard that the layout names serves it. */
    ONE_OWNER,
    /** A confirmed message is always in a shard, or in the sealed copies of a majority of a new shard's founders. */
    NO_DATA_LOST,
    /** Some intact copy has every confirmed message. A site that serves lacks only what a forced promotion has stated. */
    COPY_KEPT,
    /** Two sites serve at the same time only after a forced promotion. */
    ONE_PRIMARY,
    /** No node deletes a replica that is still a member, and no move leaves a shard with fewer live replicas. */
    REPLICAS_KEPT,
    /** No move begins during maintenance, during a split of its shard or on top of another, and no split is replaced. */
    CHANGES_EXCLUDE_EACH_OTHER,
    /** A revision number stands for one configuration, and no shard returns to an older revision. */
    ONE_CONFIGURATION,
    /** Once the faults end, all work finishes and all nodes agree. */
    SETTLES,
    /** No task fails with an exception that nothing handles. */
    NO_UNEXPECTED_FAILURE
}
