/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.time;

/**
 * The clock readings that one member reports.
 *
 * @param running whether the member already knew the cluster time before this request
 * @param clusterMillis the cluster time on that member
 */
record NodeTime(boolean running, long clusterMillis, long wallMillis) {}
