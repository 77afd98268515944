/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.protocol.mqtt.EscapedQueueNames;
import io.quorummq.core.artemis.protocol.mqtt.MqttEngine;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/** The special cases of MQTT, whose queues {@link MqttEngine} manages. */
record MqttRules(MqttEngine engine, RemotingConnection connection) implements ProtocolRules {
    /**
     * Artemis deletes a shared subscription with its last consumer, even though other subscribers may be offline. It also knows
     * nothing of the other shards.
     */
    @Override
    public Optional<SimpleString> queueToDelete(SimpleString escaped) {
        var name = EscapedQueueNames.plain(connection, escaped);
        return engine.keepsQueue(connection.getClientID(), name) ? Optional.empty() : Optional.of(name);
    }

    /** The queue that is named after an anycast address serves all clients, even if a clean session creates it. */
    @Override
    public void beforeCreateQueue(QueueConfiguration queue, ResolvedName address) {
        if (queue.getRoutingType() == RoutingType.ANYCAST) {
            queue.setDurable(true);
        } else {
            queue.setName(EscapedQueueNames.plain(connection, queue.getName()));
        }
    }

    /** Artemis requests a selector only for No Local, and does not escape the client id in it. */
    @Override
    public @Nullable SimpleString consumerSelector(SimpleString queue, @Nullable SimpleString requested) {
        return requested == null ? null : engine.noLocalSelector(connection.getClientID(), queue);
    }

    /** The queue of a subscription is created separately, with a selector. */
    @Override
    public boolean consumerCreatesQueue() {
        return false;
    }

    @Override
    public boolean hasTemporaryQueues() {
        return false;
    }
}
