/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.limit;

/**
 * The current usage of a resource limit, such as the maximum number of connections.
 *
 * @param used the amount in use; for a per-connection or per-transaction limit, the highest usage of any connection
 *     or transaction
 * @param rejections how often the limit was enforced since this node became the leader
 */
public record LimitUsage(ResourceLimit limit, long used, long max, long rejections) {}
