/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.convert.ConvertingCallback;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;

/** The messages and bytes that a client is ready to take. Each protocol limits one of the two, and keeps count in its own way. */
record ClientCredit(long messages, long bytes) {
    static final ClientCredit NONE = new ClientCredit(0, 0);

    static ClientCredit of(ServerConsumerImpl consumer, SessionCallback session) {
        var window = consumer.getAvailableCredits();
        var bytes = window == null ? Long.MAX_VALUE : window.get();
        if (consumer.getProtocolContext() instanceof ProtonServerSenderContext link) {
            return new ClientCredit((int) ArtemisFields.AMQP_LINK_CREDITS.getVolatile(link), bytes);
        }
        if (consumer.getConnectionProtocolName().startsWith(MqttShards.PROTOCOL)) {
            return consumer.getProtocolData() instanceof MqttShards.Subscriber mqtt
                    ? new ClientCredit(mqtt.window(), bytes)
                    : NONE;
        }
        return new ClientCredit(
                session instanceof ConvertingCallback converting ? converting.window(consumer) : Long.MAX_VALUE, bytes);
    }

    /** Returns what is left after the given messages, up to a maximum. */
    ClientCredit minus(long usedMessages, long usedBytes, ClientCredit max) {
        return new ClientCredit(
                Math.max(0, Math.min(messages, max.messages) - usedMessages),
                Math.max(0, Math.min(bytes, max.bytes) - usedBytes));
    }

    boolean isEmpty() {
        return messages <= 0 || bytes <= 0;
    }
}
