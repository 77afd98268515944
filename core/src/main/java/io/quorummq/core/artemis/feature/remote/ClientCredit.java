/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.OpenWire;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;

/** The messages and bytes that a client is ready to take. Each protocol limits one of the two, and keeps count in its own way. */
record ClientCredit(long messages, long bytes) {
    static final ClientCredit NONE = new ClientCredit(0, 0);

    static ClientCredit of(ServerConsumerImpl consumer) {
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
        if (!OpenWire.PROTOCOL.equals(consumer.getConnectionProtocolName())) {
            return new ClientCredit(Long.MAX_VALUE, bytes);
        }
        var openWire = consumer.getProtocolData();
        return openWire == null
                ? NONE
                : new ClientCredit(
                        ((AtomicInteger) ArtemisFields.OPENWIRE_WINDOW
                                        .orElseThrow()
                                        .get(openWire))
                                .get(),
                        bytes);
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
