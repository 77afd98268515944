/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

/**
 * Thrown to reject an MQTT packet and close the client's connection. MQTT 5 clients receive the reason code and the
 * message.
 */
final class PacketRejectedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final byte reasonCode;

    PacketRejectedException(byte reasonCode, String reason) {
        super(reason);
        this.reasonCode = reasonCode;
    }

    byte reasonCode() {
        return reasonCode;
    }
}
