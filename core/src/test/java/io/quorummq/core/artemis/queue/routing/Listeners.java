/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.TestEngine;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;

/** Clients that subscribe to every address of one word. */
final class Listeners {
    private static final String PATTERN = "*";

    private final List<AutoCloseable> clients = new ArrayList<>();

    /** Connects a durable and a non-durable subscriber over core and AMQP. They listen on every shard. */
    void connectJms(TestEngine engine) throws Exception {
        for (var connection : List.of(engine.core("core-listener"), engine.amqp("amqp-listener"))) {
            clients.add(connection);
            var session = connection.createSession();
            var topic = session.createTopic(PATTERN);
            session.createDurableSubscriber(topic, "durable").close();
            session.createConsumer(topic).setMessageListener(message -> {});
        }
    }

    /** Connects a STOMP subscriber, MQTT subscribers, of which version 5 has a durable queue, and temporary queues. */
    void connectOthers(TestEngine engine) throws Exception {
        var stomp = RawProducer.stomp(engine);
        clients.add(stomp);
        stomp.write("SUBSCRIBE\nid:1\nreceipt:1\nsubscription-type:MULTICAST\ndestination:" + PATTERN + "\n\n\0");
        assertThat(stomp.readStompFrame()).startsWith("RECEIPT");
        for (var connect : List.of(
                RawMqttClient.clean(MqttVersion.MQTT_3_1_1, "listener-3"),
                RawMqttClient.clean(MqttVersion.MQTT_5, "listener-5"))) {
            var mqtt = new RawMqttClient(engine, connect);
            clients.add(mqtt);
            assertThat(mqtt.subscribe("+", 0)).isZero();
        }
        var core = engine.core();
        clients.add(core);
        var session = ((ActiveMQSession) core.createSession()).getCoreSession();
        for (var type : RoutingType.values()) {
            session.createQueue(QueueConfiguration.of("temporary-listener-" + type)
                    .setAddress(PATTERN)
                    .setRoutingType(type)
                    .setDurable(false)
                    .setTemporary(true));
        }
    }

    void disconnect() throws Exception {
        for (var client : clients) {
            client.close();
        }
    }
}
