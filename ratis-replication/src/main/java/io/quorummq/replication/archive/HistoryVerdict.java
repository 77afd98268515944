/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

/** Whether a shard has all the writes that a copy of it has. */
public enum HistoryVerdict {
    SAME,
    /** The shard has gone back in time, and lacks writes of the copy. */
    DIVERGED,
    /** There is no proof of either. The copy must be neither continued nor deleted. */
    UNKNOWN
}
