/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBCOMP;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREC;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREL;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_3_1_1;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_5;
import static io.quorummq.core.artemis.engine.RawMqttClient.body;
import static io.quorummq.core.artemis.engine.RawMqttClient.clean;
import static io.quorummq.core.artemis.engine.RawMqttClient.message;
import static io.quorummq.core.artemis.engine.RawMqttClient.persistent;
import static io.quorummq.core.artemis.engine.RawMqttClient.property;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.MqttTestFixture;
import io.quorummq.core.artemis.engine.PahoClient;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.testing.RemoteMode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests MQTT QoS 1 and 2, retained messages and large packets. A restart leaves the same MQTT state as a failover. */
public final class MqttDeliveryTest {
    @TempDir
    static Path home;

    private static MqttTestFixture mqtt;

    @BeforeAll
    static void start() {
        mqtt = new MqttTestFixture(home, xml -> xml);
    }

    @AfterAll
    static void stop() throws IOException {
        mqtt.close();
    }

    @Test
    void subscriberWhoseQueueIsDeletedIsDisconnectedAndResumes() throws Exception {
        var subscriber = mqtt.connect(persistent(MQTT_5, "robbed"));
        subscriber.subscribe("commands", 1);

        mqtt.engine.server().destroyQueue(SimpleString.of("robbed.commands"), null, false, true, false);

        assertThat(subscriber.disconnectReason()).contains("robbed.commands");
        subscriber = mqtt.connect(persistent(MQTT_5, "robbed"));
        mqtt.connect().publish("commands", "after");
        assertThat(subscriber.take()).isEqualTo("after");
        subscriber.send(MqttMessageBuilders.disconnect().build());
        assertThat(subscriber.read()).as("the response to a normal disconnect").isNull();
    }

    @Test
    void repeatedQos2PublishIsStoredOnceAndReleasedIdIsReusable() throws Exception {
        var subscriber = mqtt.connect(persistent(MQTT_3_1_1, "in-subscriber"));
        subscriber.subscribe("in", 1);
        subscriber.disconnect();
        var publisher = mqtt.connect(persistent(MQTT_3_1_1, "in-publisher"));
        publisher.send(message("in", 2, "unreleased").messageId(7).build());
        publisher.send(message("in", 2, "released").messageId(8).build());
        assertThat(List.of(publisher.expect(PUBREC), publisher.expect(PUBREC))).containsExactly(7, 8);
        publisher.send(PUBREL, 8);
        publisher.expect(PUBCOMP);

        mqtt.engine.restart();
        publisher = mqtt.connect(persistent(MQTT_3_1_1, "in-publisher"));
        publisher.send(message("in", 2, "unreleased").messageId(7).build());
        publisher.send(message("in", 2, "reused id").messageId(8).build());
        assertThat(List.of(publisher.expect(PUBREC), publisher.expect(PUBREC))).containsExactly(7, 8);

        assertThat(mqtt.connect(persistent(MQTT_3_1_1, "in-subscriber")).takeAll("in"))
                .containsExactly("unreleased", "released", "reused id");
        assertThat(publisher.isSessionPresent()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void qos2DeliveryResumesAtItsLastStep(boolean restarts) throws Exception {
        var topic = "out/" + restarts;
        var connect = persistent(restarts ? MQTT_5 : MQTT_3_1_1, "out-" + restarts);
        var subscriber = mqtt.connect(connect);
        subscriber.subscribe(topic, 2);
        var publisher = mqtt.connect();
        var ids = new ArrayList<Integer>();
        for (var body : List.of("completed", "received", "sent")) {
            publisher.send(message(topic, 2, body).messageId(ids.size() + 1).build());
            ids.add(subscriber.receive().variableHeader().packetId());
        }
        subscriber.send(PUBREC, ids.get(0));
        subscriber.expect(PUBREL);
        subscriber.send(PUBCOMP, ids.get(0));
        subscriber.send(PUBREC, ids.get(1));
        subscriber.expect(PUBREL);

        if (restarts) {
            mqtt.engine.compact();
            mqtt.engine.restart();
        }
        subscriber.close();
        subscriber = mqtt.connect(connect);

        assertThat(subscriber.expect(PUBREL)).isEqualTo(ids.get(1));
        var again = subscriber.receive();
        assertThat(body(again)).isEqualTo("sent");
        assertThat(again.variableHeader().packetId()).isEqualTo(ids.get(2));
        assertThat(again.fixedHeader().isDup()).isTrue();
        assertThat(subscriber.takeAll(topic)).isEmpty();
    }

    @Test
    void pahoPublishesAndReceivesEachQos2MessageOnceAcrossARestart() throws Exception {
        var sent = IntStream.range(0, 400).mapToObj(String::valueOf).toList();
        var received = new CopyOnWriteArrayList<String>();
        try (var subscriber = new PahoClient(mqtt.engine, "paho-subscriber", received::add);
                var publisher = new PahoClient(mqtt.engine, "paho-publisher", received::add)) {
            subscriber.subscribe("paho", 2);
            for (var body : sent) {
                publisher.publish("paho", 2, body);
            }
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> !received.isEmpty());

            mqtt.engine.restart();
            subscriber.reconnect();
            publisher.reconnect();
            publisher.publish("paho", 2, "last");

            await().atMost(Duration.ofMinutes(1)).until(() -> received.contains("last"));
            assertThat(received.subList(0, received.indexOf("last"))).isEqualTo(sent);
        }
    }

    @Test
    void messageThatWasStoredWithAnotherAddressHasAValidTopic() throws Exception {
        var subscriber = mqtt.subscriber("misaddressed");
        var wildcard = mqtt.subscriber("misaddressed/#");
        var server = mqtt.engine.server();
        var message = new CoreMessage(server.getStorageManager().generateID(), 100).setAddress("any+text");
        var context = new RoutingContextImpl(null);
        context.setAddress(SimpleString.of("misaddressed"));

        server.getPostOffice().route(message, context, false);

        assertThat(subscriber.receive().variableHeader().topicName()).isEqualTo("misaddressed");
        assertThat(wildcard.receive().variableHeader().topicName()).matches("any.?_text");
    }

    @Test
    void messagesAndTheirAcknowledgementsKeepTheirOrder() throws Exception {
        var subscriber = mqtt.subscriber("ordered");
        var publisher = mqtt.connect();

        for (var id = 1; id <= 1000; id++) {
            publisher.send(message("ordered", 1, "" + id).messageId(id).build());
        }

        for (var id = 1; id <= 1000; id++) {
            assertThat(publisher.expect(PUBACK)).isEqualTo(id);
            assertThat(subscriber.take()).isEqualTo("" + id);
        }
    }

    @Test
    void immediateReconnectReceivesUnacknowledgedMessagesFirst() throws Exception {
        var connect = persistent(MQTT_5, "hasty");
        var properties = property(MqttPropertyType.SESSION_EXPIRY_INTERVAL, 3600);
        properties.add(new MqttProperties.IntegerProperty(MqttPropertyType.RECEIVE_MAXIMUM.value(), 2));
        var subscriber = mqtt.connect(connect.properties(properties));
        subscriber.subscribe("hasty", 2);
        var publisher = mqtt.connect();
        for (var id = 1; id <= 10; id++) {
            publisher.send(message("hasty", 2, "" + id).messageId(id).build());
            publisher.expect(PUBREC);
        }

        for (var round = 0; round < 50; round++) {
            assertThat(List.of(body(subscriber.receive()), body(subscriber.receive())))
                    .containsExactly("1", "2");
            // This makes the cleanup of the connection wait for a write.
            subscriber.send(message("nowhere", 2, "").messageId(round + 1).build());
            subscriber = mqtt.connect(connect);
        }
    }

    @Test
    void subscriptionsShareReceiveMaximumAndDiscardedMessageFreesIt() throws Exception {
        var limits = property(MqttPropertyType.RECEIVE_MAXIMUM, 1);
        limits.add(new MqttProperties.IntegerProperty(MqttPropertyType.MAXIMUM_PACKET_SIZE.value(), 100));
        var subscriber = mqtt.connect(clean(MQTT_5, "slow").properties(limits));
        subscriber.subscribe("slow/a", 1);
        subscriber.subscribe("slow/b", 1);
        var publisher = mqtt.connect();

        publisher.publish("slow/a", "x".repeat(200));
        publisher.publish("slow/a", "a");
        publisher.publish("slow/b", "b");

        assertThat(List.of(subscriber.take(), subscriber.take())).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void messageExpiryOf30DaysDoesNotOverflow() throws Exception {
        var subscriber = mqtt.subscriber("expiring");
        var month = 30 * 24 * 3600;

        mqtt.connect()
                .publish(message("expiring", 1, "kept")
                        .properties(property(MqttPropertyType.PUBLICATION_EXPIRY_INTERVAL, month)));

        assertThat(subscriber.takeAll("expiring")).containsExactly("kept");
    }

    @Test
    void topicAliasResolvesToItsTopic() throws Exception {
        var subscriber = mqtt.subscriber("aliased");
        var publisher = mqtt.connect();

        publisher.publish(message("aliased", 1, "first").properties(property(MqttPropertyType.TOPIC_ALIAS, 3)));
        publisher.publish(message("", 1, "second").properties(property(MqttPropertyType.TOPIC_ALIAS, 3)));
        publisher.send(message("", 1, "third")
                .properties(property(MqttPropertyType.TOPIC_ALIAS, 4))
                .build());

        assertThat(publisher.disconnectReason()).startsWith("0x94");
        assertThat(subscriber.takeAll("aliased")).containsExactly("first", "second");
    }

    @Test
    void lastRetainedValueWinsForAnyQosAndSizeAndSurvivesRestart() throws Exception {
        var large = "x".repeat(2 << 20);
        var publisher = mqtt.connect();
        for (var i = 0; i < 50; i++) {
            publisher.send(
                    message("state/overwritten", 0, "value " + i).retained(true).build());
            publisher.send(message("state/deleted", 0, "deleted").retained(true).build());
        }
        publisher.send(message("state/deleted", 0, "").retained(true).build());
        publisher.publish(message("state/large", 1, large).retained(true));
        assertThat(mqtt.subscriber("state/+").takeAll("state/marker")).containsExactlyInAnyOrder("value 49", large);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> mqtt.engine
                                        .gate("$sys.mqtt.retain.state.overwritten")
                                        .getMessageCount()
                                == 1
                        && mqtt.engine.gate("$sys.mqtt.retain.state.deleted").getMessageCount() == 0);

        mqtt.engine.restart();

        assertThat(mqtt.subscriber("state/#").takeAll("state/marker")).containsExactlyInAnyOrder("value 49", large);
        assertThat(mqtt.subscriber("state/overwritten").receive().fixedHeader().isRetain())
                .isTrue();
    }

    @Test
    void retainedValueCannotBeForgedOrConsumedAtItsQueue() throws Exception {
        var name = "$sys.mqtt.retain.guarded";
        // A core client asks for the queue before it sends, and its own shard does not have it.
        var rejection = RemoteMode.isOn() ? "is reserved|does not exist" : "is reserved";
        var publisher = mqtt.connect();
        publisher.publish(message("guarded", 1, "genuine").retained(true));

        publisher.send(message(name.replace('.', '/'), 1, "forged").build());
        assertThat(publisher.reasonCode(PUBACK)).isEqualTo(0x87);
        for (var connection : List.of(mqtt.engine.core(), mqtt.engine.amqp())) {
            try (connection) {
                var session = connection.createSession();
                for (var queue : List.of(session.createQueue(name), session.createQueue(name + "::" + name))) {
                    assertThatThrownBy(() -> session.createProducer(queue).send(session.createTextMessage("forged")))
                            .hasMessageFindingMatch(rejection);
                    assertThatThrownBy(() -> session.createConsumer(queue)).hasMessageFindingMatch(rejection);
                }
            }
        }

        assertThat(body(mqtt.subscriber("guarded").receive())).isEqualTo("genuine");
    }

    @Test
    void packetTooLargeForHeapIsRejectedByItsHeader() throws Exception {
        var client = mqtt.connect();
        var limit = (int) client.connAckProperties()
                .getProperty(MqttPropertyType.MAXIMUM_PACKET_SIZE.value())
                .value();
        assertThat((long) limit)
                .isLessThanOrEqualTo(EngineSettings.DEFAULT.budget().heapBytes() / 8);

        var length = limit + 1;
        client.write(new byte[] {
            0x32,
            (byte) (length | 0x80),
            (byte) (length >> 7 | 0x80),
            (byte) (length >> 14 | 0x80),
            (byte) (length >> 21),
            0,
            1,
            't',
            0,
            1,
            0
        });

        assertThat(client.disconnectReason()).startsWith("0x95 the packet is larger than " + limit + " bytes");
        assertThat(client.read()).isNull();
    }

    @Test
    void rejectedMessageIsReportedAndNotAcknowledged() throws Exception {
        mqtt.engine.create("small", QueueAttributes.DEFAULT);
        var client = mqtt.connect();

        client.send(message("small", 1, "x".repeat(2 << 20)).build());

        assertThat(client.disconnectReason()).startsWith("0x97").contains("maximum message size");
    }

    @Test
    void shortestPublishIsDelivered() throws Exception {
        var subscriber = mqtt.subscriber("e");

        mqtt.connect(persistent(MQTT_3_1_1, "terse")).send(message("e", 0, "").build());

        assertThat(subscriber.take()).isEmpty();
    }
}
