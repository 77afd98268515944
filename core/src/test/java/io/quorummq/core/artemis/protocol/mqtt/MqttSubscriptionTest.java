/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import static io.netty.handler.codec.mqtt.MqttMessageType.SUBACK;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_3_1_1;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_5;
import static io.quorummq.core.artemis.engine.RawMqttClient.body;
import static io.quorummq.core.artemis.engine.RawMqttClient.clean;
import static io.quorummq.core.artemis.engine.RawMqttClient.message;
import static io.quorummq.core.artemis.engine.RawMqttClient.persistent;
import static io.quorummq.core.artemis.engine.RawMqttClient.property;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.quorummq.core.artemis.engine.MqttTestFixture;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.queue.QueueAttributes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.remoting.server.impl.RemotingServiceImpl;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which messages an MQTT subscription gets, with each of its options. */
final class MqttSubscriptionTest {
    private static MqttTestFixture mqtt;

    @BeforeAll
    static void start(@TempDir Path home) {
        mqtt = new MqttTestFixture(home, xml -> xml);
    }

    @AfterAll
    static void stop() throws IOException {
        mqtt.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "o'local"})
    void ownMessagesDoNotPileUpWithNoLocal(String clientId) throws Exception {
        var client = mqtt.connect(persistent(MQTT_5, clientId));
        subscribe(client, "room", true, 1);

        client.publish("room", "own");
        mqtt.connect().publish("room", "other");

        assertThat(client.take()).isEqualTo("other");
        awaitEmpty(clientId + ".room");
        client.unsubscribe("room");
    }

    @Test
    void ownMessageToAQueueIsLeftToItsOtherConsumers() throws Exception {
        mqtt.engine.create("work", QueueAttributes.DEFAULT);
        var client = mqtt.connect(clean(MQTT_5, "o'worker"));
        subscribe(client, "work", true, 1);

        client.publish("work", "own");
        mqtt.connect().publish("work", "other");

        assertThat(client.take()).isEqualTo("other");
        assertThat(mqtt.subscriber("work").take()).isEqualTo("own");
    }

    @Test
    void noLocalDoesNotHideAMessageWithTheCopiedIdOfTheClient() throws Exception {
        var client = mqtt.connect(clean(MQTT_5, "origin"));
        subscribe(client, "returned", true, 1);

        try (var connection = mqtt.engine.amqp()) {
            var session = connection.createSession();
            var copy = session.createTextMessage("copy");
            copy.setStringProperty("__AMQ_CID", "origin");
            session.createProducer(session.createTopic("returned")).send(copy);
        }
        mqtt.connect().publish("returned", "later");

        assertThat(client.take()).isEqualTo("copy");
    }

    @Test
    void changingNoLocalResendsNothing() throws Exception {
        var client = mqtt.subscriber("changed");
        mqtt.connect().publish("changed", "unacknowledged");
        client.receive();

        subscribe(client, "changed", true, 1);
        client.publish("changed", "own");
        mqtt.connect().publish("changed", "other");

        assertThat(client.take()).isEqualTo("other");
    }

    @Test
    void queuesThatACleanSessionCreatesForOthersSurviveARestart() throws Exception {
        mqtt.engine.server().addAddressInfo(new AddressInfo(SimpleString.of("tasks"), RoutingType.ANYCAST));
        var first = mqtt.connect(clean(MQTT_3_1_1, "first"));
        var second = mqtt.connect(persistent(MQTT_3_1_1, "second"));
        for (var member : List.of(first, second)) {
            member.subscribe("$share/team/jobs", 1);
            member.subscribe("tasks", 1);
        }
        first.disconnect();
        second.disconnect();
        mqtt.connect(clean(MQTT_3_1_1, "alone")).subscribe("$share/alone/jobs", 1);
        mqtt.connect().publish("jobs", "job");
        mqtt.connect().publish("tasks", "task");

        mqtt.engine.restart();

        second = mqtt.connect(persistent(MQTT_3_1_1, "second"));
        assertThat(List.of(second.take(), second.take())).containsExactlyInAnyOrder("job", "task");
        assertThat(mqtt.hasQueue("alone.jobs"))
                .as("the subscription whose only member has ended")
                .isFalse();
    }

    @Test
    void eachOverlappingSubscriptionGetsOneCopyWithItsOwnIdentifier() throws Exception {
        var client = mqtt.connect();
        var filters = List.of("both/x", "both/+", "$share/a/both/x", "$share/b/both/x");
        for (var filter : filters) {
            subscribe(client, filter, false, filters.indexOf(filter) + 1);
        }

        client.publish("both/x", "");

        var ids = new ArrayList<Object>();
        for (var i = 0; i < filters.size(); i++) {
            client.receive()
                    .variableHeader()
                    .properties()
                    .getProperties(MqttPropertyType.SUBSCRIPTION_IDENTIFIER.value())
                    .forEach(id -> ids.add(id.value()));
        }
        assertThat(ids).containsExactlyInAnyOrder(1, 2, 3, 4);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            dots/10.0.0.1/state,  dots/+/state,   true
            split/a.b,            split/+/+,      false
            parent,               parent/#,       true
            empty//a/,            empty/+/a/+,    true
            star/*,               star/+,         true
            user/corp\\name,      user/+,         true
            drive/c\\/d,          drive/c\\/+,    true
            share/c\\/d.e,        share/+/d.e,    true
            exact/c\\/d,          exact/+,        false
            last/c\\,             last/c\\/#,     true
            $app/dollar,          $app/+,         true
            $app/hidden,          +/hidden,       false
            """)
    void retainedAndNewMessagesMatchTheSameFilters(String topic, String filter, boolean matches) throws Exception {
        var publisher = mqtt.connect();
        publisher.publish(message(topic, 1, "retained").retained(true));
        var subscriber = mqtt.subscriber(filter);

        publisher.publish(topic, "new");
        publisher.publish(filter.replaceAll("[+#]", "end"), "end");

        var topics = new ArrayList<String>();
        for (var next = subscriber.receive(); !body(next).equals("end"); next = subscriber.receive()) {
            topics.add(next.variableHeader().topicName());
        }
        assertThat(topics).isEqualTo(matches ? List.of(topic, topic) : List.of());
    }

    @Test
    void slashInAnAddressIsPercentEncodedAfterABackslash() throws Exception {
        var subscriber = mqtt.subscriber("slash/+");

        mqtt.connect().publish("slash/a\\%2Fb", "kept");

        assertThat(subscriber.receive().variableHeader().topicName()).isEqualTo("slash/a\\%2Fb");
        assertThat(mqtt.engine.server().getAddressInfo(SimpleString.of("slash.a/b")))
                .isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/#/b", "a+", "a/b#", "$share/team", "$share/team/", "$share//a", "$share/+/a"})
    void invalidFilterClosesTheConnection(String filter) throws Exception {
        var client = mqtt.connect();

        client.send(MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription(MqttQoS.AT_LEAST_ONCE, filter)
                .build());

        assertThat(client.disconnectReason()).startsWith("0x81").contains(filter);
    }

    @Test
    void expiredMessagesDoNotReturnToAWildcardSubscriber() throws Exception {
        mqtt.engine.create("ExpiryQueue", QueueAttributes.DEFAULT);
        var absent = mqtt.connect(persistent(MQTT_5, "absent"));
        absent.subscribe("door", 1);
        absent.disconnect();
        var recorder = mqtt.subscriber("+");
        recorder.takeAll("recorded");
        recorder.publish(
                message("door", 1, "open").properties(property(MqttPropertyType.PUBLICATION_EXPIRY_INTERVAL, 3600)));
        assertThat(recorder.take()).isEqualTo("open");
        var queue = mqtt.engine.gate("absent.door");

        await().until(() -> queue.expireReferences((Filter) null) == 1);

        assertThat(recorder.takeAll("recorded")).isEmpty();
        assertThat(mqtt.engine.take("ExpiryQueue", 1)).containsExactly("open");
        recorder.disconnect();
    }

    @Test
    void maximumPacketSizeIsExact() throws Exception {
        // 2 bytes of fixed header, 6 of topic, 2 of packet id, and 8 of properties
        var limits = property(MqttPropertyType.MAXIMUM_PACKET_SIZE, 18 + 100);
        limits.add(new MqttProperties.IntegerProperty(MqttPropertyType.TOPIC_ALIAS_MAXIMUM.value(), 1));
        var client = mqtt.connect(clean(MQTT_5, "small").properties(limits));
        client.subscribe("size", 1);
        var properties = new MqttProperties();
        properties.add(new MqttProperties.UserProperty("k", "v"));

        for (var length : List.of(101, 100, 1)) {
            mqtt.connect().publish(message("size", 1, "x".repeat(length)).properties(properties));
        }

        assertThat(List.of(client.take().length(), client.take().length())).containsExactly(100, 1);
    }

    @ParameterizedTest
    @CsvSource({"300, 450000", "0, -1"})
    void keepAliveOfAnMqtt3ClientIsNotShortened(int seconds, long timeoutMillis) throws Exception {
        mqtt.connect(clean(MQTT_3_1_1, "quiet" + seconds).keepAlive(seconds)).subscribe("quiet", 1);

        var remoting = (RemotingServiceImpl) mqtt.engine.server().getRemotingService();
        assertThat(remoting.getConnections())
                .filteredOn(connection -> ("quiet" + seconds).equals(connection.getClientID()))
                .extracting(connection -> remoting.getConnectionEntry(connection.getID()).ttl)
                .containsExactly(timeoutMillis);
    }

    private static void subscribe(RawMqttClient client, String filter, boolean isNoLocal, int id) throws IOException {
        var option = new MqttSubscriptionOption(
                MqttQoS.AT_LEAST_ONCE, isNoLocal, false, RetainedHandlingPolicy.SEND_AT_SUBSCRIBE);
        client.send(MqttMessageBuilders.subscribe()
                .messageId(1)
                .properties(property(MqttPropertyType.SUBSCRIPTION_IDENTIFIER, id))
                .addSubscription(filter, option)
                .build());
        client.expect(SUBACK);
    }

    private static void awaitEmpty(String queue) {
        await().pollInterval(Duration.ofMillis(10))
                .until(() -> mqtt.engine.gate(queue).getMessageCount() == 0);
    }
}
