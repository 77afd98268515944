/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.limit;

/**
 * How much of a limit is in use.
 *
 * @param used for a limit on one connection or one transaction, the highest usage of any
 * @param rejections how often the limit was enforced since this node became the leader
 */
public record LimitUsage(Limit limit, long used, long max, long rejections) {}
