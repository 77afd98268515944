/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

/**
 * An application message. Its payload names its topic and number, unless it is empty.
 *
 * @param size the minimum size of the payload, or 0 for an empty one
 * @param hasProperties whether it has all the MQTT 5 properties that a broker must forward
 */
record Message(
        int number, String topic, int qos, boolean isRetained, Interval expiry, int size, boolean hasProperties) {
    static Message plain(int number, String topic, Interval expiry) {
        return new Message(number, topic, 1, false, expiry, 1, false);
    }

    /** Returns the payload without its padding. */
    String label() {
        return size == 0 ? "" : topic + " m" + number;
    }

    String payload() {
        return label() + " ".repeat(Math.max(0, size - label().length()));
    }

    @Override
    public String toString() {
        return "m" + number + " to " + topic + " qos=" + qos
                + (isRetained ? " retain" : "")
                + (expiry == Interval.NONE ? "" : " expiry=" + expiry.seconds)
                + (size == 1 ? "" : " size=" + size)
                + (hasProperties ? " properties" : "");
    }
}
