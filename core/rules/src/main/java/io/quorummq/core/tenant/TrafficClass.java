/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

/**
 * The classes into which client requests are divided for rate limiting. Each has its own rate limit, so that a flood of
 * sends cannot prevent consumers from draining a queue.
 */
public enum TrafficClass {
    SEND,
    RECEIVE,
    SETTLE,
    /**
     * The commit or rollback of a half message, whose send was already counted. It is never rejected, because the TCP
     * SDK would not notice and would lose the message.
     */
    DECIDE,
    OTHER
}
