/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.OpenWire;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.utils.DataConstants;

/** The form in which the consumers of a protocol get a body. */
enum WireFormat {
    CORE(TextEncoding.CORE),
    AMQP(TextEncoding.AMQP),
    OPENWIRE(TextEncoding.OPENWIRE),
    STOMP(TextEncoding.UTF8),
    MQTT(TextEncoding.UTF8);

    private final TextEncoding text;

    WireFormat(TextEncoding text) {
        this.text = text;
    }

    static WireFormat of(ServerConsumer consumer) {
        return switch (String.valueOf(consumer.getConnectionProtocolName())) {
            case "AMQP" -> AMQP;
            case OpenWire.PROTOCOL -> OPENWIRE;
            case "STOMP" -> STOMP;
            case "MQTT" -> MQTT;
            default -> CORE;
        };
    }

    TextEncoding text() {
        return text;
    }

    /** Returns whether consumers get maps and lists with their types, and not as JSON. MQTT gets the core encoding. */
    boolean hasValues() {
        return this != STOMP;
    }

    /** Adds what precedes the content in a message of this core type. */
    BodyPieces withPrefix(byte type, BodyPieces content) {
        if (type == Message.TEXT_TYPE && this == CORE) {
            return content.withSizePrefix(DataConstants.NOT_NULL);
        }
        var isSized = this == OPENWIRE
                ? type == Message.TEXT_TYPE
                : type == Message.OBJECT_TYPE && (this == CORE || this == MQTT);
        return isSized ? content.withSizePrefix() : content;
    }
}
