/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

/**
 * The stored state of an unfinished MQTT exchange, which lets it continue after a failover. Only a packet that
 * the broker sent refers to a queue and a message.
 */
record StoredPacket(Step step, int packetId, long queueId, long messageId) {
    static StoredPacket received(int packetId) {
        return new StoredPacket(Step.RECEIVED, packetId, 0, 0);
    }

    static StoredPacket released(int packetId) {
        return new StoredPacket(Step.RELEASED, packetId, 0, 0);
    }

    /** The state of an exchange. The constant names are stored in the journal. */
    enum Step {
        /** The broker has stored the client's message and waits for PUBREL. */
        RECEIVED,
        /** The broker has sent a message and waits for PUBREC. */
        SENT,
        /** The broker has sent PUBREL and waits for PUBCOMP. */
        RELEASED,
        /** The broker has sent a QoS 1 message and waits for PUBACK. One record has any number of these. */
        SENT_QOS_1
    }
}
