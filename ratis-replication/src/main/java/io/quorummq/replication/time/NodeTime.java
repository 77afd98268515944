/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

/**
 * The clock readings that one node reports to the Raft leader, which derives the shared cluster time from them.
 *
 * @param running whether the member already knew the cluster time before this request
 * @param clusterMillis the cluster time on that member
 */
record NodeTime(boolean running, long clusterMillis, long wallMillis) {}
