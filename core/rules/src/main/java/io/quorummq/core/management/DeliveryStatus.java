/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

/**
 * Describes whether a queue delivers messages and whether its consumers acknowledge them. Messages that were received
 * over HTTP are not covered, because their leases expire.
 *
 * @param ackTimeoutSeconds the acknowledgement timeout, or 0 if there is none
 * @param unacknowledgedSince the earliest time, in milliseconds, since which a consumer has had the same oldest
 *     unacknowledged message; 0 if no consumer holds a message
 * @param ackTimeouts how often a consumer exceeded the timeout since this node became the leader
 * @param retries how often a delivery of any protocol has failed and left its message in the queue since then
 */
public record DeliveryStatus(
        boolean isPaused,
        long ackTimeoutSeconds,
        long unacknowledgedSince,
        int stuckConsumers,
        long ackTimeouts,
        long retries) {
    public static final DeliveryStatus IDLE = new DeliveryStatus(false, 0, 0, 0, 0, 0);

    /** Returns how long the slowest consumer has had its oldest unacknowledged message, in milliseconds. */
    public long unacknowledgedAge(long now) {
        return unacknowledgedSince == 0 ? 0 : Math.max(0, now - unacknowledgedSince);
    }
}
