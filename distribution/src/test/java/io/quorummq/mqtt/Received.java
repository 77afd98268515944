/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import java.util.List;

/**
 * A PUBLISH packet from a broker.
 *
 * @param label the payload without its padding
 * @param expirySeconds the remaining message expiry interval, or -1
 * @param properties the properties that a broker must forward unchanged, as text
 */
record Received(
        String topic,
        String label,
        int size,
        Flags flags,
        int packetId,
        boolean isDup,
        int expirySeconds,
        String properties) {
    boolean carries(Message message) {
        return topic.equals(message.topic()) && label.equals(message.label());
    }

    @Override
    public String toString() {
        return "PUBLISH " + (label.startsWith(topic + " ") ? label : topic + " \"" + label + "\"") + " " + flags
                + (packetId > 0 ? " packet=" + packetId : "")
                + (isDup ? " dup" : "")
                + (expirySeconds < 0 ? "" : " expiry=" + expirySeconds);
    }

    /** The parts of the packet that depend on the subscription. */
    record Flags(int qos, boolean isRetained, List<Integer> subscriptionIds) {
        @Override
        public String toString() {
            return "qos=" + qos + (isRetained ? " retain" : "")
                    + (subscriptionIds.isEmpty() ? "" : " id=" + subscriptionIds);
        }
    }
}
