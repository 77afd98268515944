/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cmqclient.ReceivedMessage;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an embedded broker is reachable over every protocol, applies its configuration, and shares neither queues
 * nor clock with other brokers.
 */
final class BrokerTest {
    @RegisterExtension
    static final QuorumMqBroker broker = new QuorumMqBroker()
            .withBrokerXml(xml -> xml.replace("<max-delivery-attempts>10<", "<max-delivery-attempts>1<"));

    private static final Duration WAIT = Duration.ofSeconds(30);

    @Test
    void theEditedFileHolds() {
        var factory = new JmsConnectionFactory(broker.secretId(), broker.secretKey(), broker.amqpUrl());
        try (var jms = factory.createContext(Session.SESSION_TRANSACTED)) {
            var queue = jms.createQueue("once");
            jms.createProducer().send(queue, "poison");
            jms.commit();
            assertThat(jms.createConsumer(queue).receive(WAIT.toMillis())).isNotNull();
            jms.rollback();

            assertThat(broker.cmq().receiveMessage("DLQ", WAIT).join())
                    .map(ReceivedMessage::body)
                    .hasValue("poison");
        }
    }

    @Test
    void mqttIsSpoken() throws Exception {
        var options = new MqttConnectOptions();
        options.setUserName(broker.secretId());
        options.setPassword(broker.secretKey().toCharArray());
        var received = new LinkedBlockingQueue<String>();
        try (var client = new MqttClient(broker.mqttUrl().toString(), "sensor", new MemoryPersistence())) {
            client.connect(options);
            client.subscribe("rooms/+", 1, (topic, message) -> received.add(new String(message.getPayload(), UTF_8)));
            client.publish("rooms/hall", "warm".getBytes(UTF_8), 1, false);

            assertThat(received.poll(WAIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("warm");
            client.disconnect();
        }
    }

    @Test
    void stompIsSpoken() throws IOException {
        broker.cmq().createQueue("frames", Map.of()).join();
        try (var socket =
                new Socket(broker.stompUrl().getHost(), broker.stompUrl().getPort())) {
            var frames = "CONNECT\nlogin:%s\npasscode:%s\n\n\0SEND\ndestination:frames\n\nhello\0"
                    .formatted(broker.secretId(), broker.secretKey());
            socket.getOutputStream().write(frames.getBytes(UTF_8));

            assertThat(broker.cmq().receiveMessage("frames", WAIT).join())
                    .map(ReceivedMessage::body)
                    .hasValue("hello");
        }
    }

    @Test
    void theAdminPortAnswers() throws IOException {
        try (var page = broker.adminUrl().resolve("/metrics").toURL().openStream()) {
            assertThat(page).asString(UTF_8).contains("quorummq_");
        }
    }

    @Nested
    final class BesideOneForEachTest {
        @RegisterExtension
        final QuorumMqBroker own = new QuorumMqBroker();

        @ParameterizedTest
        @ValueSource(strings = {"first", "second"})
        void neitherDisturbsTheOther(String queue) {
            assertThat(own.cmq()
                            .call("ListQueue", Map.of("searchWord", "first"))
                            .join()
                            .number("totalCount"))
                    .isZero();
            for (var each : List.of(broker, own)) {
                each.cmq().createQueue(queue, Map.of()).join();
                each.cmq().sendMessage(queue, "later", Duration.ofHours(1)).join();
            }

            own.advance(Duration.ofHours(1));
            assertThat(own.cmq().receiveMessage(queue, Duration.ZERO).join()).isPresent();
            own.stop();

            broker.advance(Duration.ZERO);
            assertThat(broker.cmq().receiveMessage(queue, Duration.ZERO).join()).isEmpty();
            broker.advance(Duration.ofHours(1));
            assertThat(broker.cmq().receiveMessage(queue, Duration.ZERO).join()).isPresent();
        }
    }
}
