/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_5;
import static io.quorummq.core.artemis.engine.RawMqttClient.clean;
import static io.quorummq.core.artemis.engine.RawMqttClient.message;
import static io.quorummq.core.artemis.engine.RawMqttClient.persistent;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.MqttTestFixture;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.feature.remote.RemoteConsumersTest;
import io.quorummq.core.credential.AddressRole;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.QueueAttributes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTStateManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.protocol.mqtt.SubscriptionItem;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests MQTT topics, filters and client ids that contain {@code ::}.
 * The clients use shard 0, "far" is on shard 1, and "far.cut:" on shard 2.
 */
@Tag("slow")
final class MqttDoubleColonTest {
    private static final List<MqttTestFixture> FIXTURES = new ArrayList<>();

    private static LinkedShards shards;
    private static MqttTestFixture mqtt;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        shards = LinkedShards.start(directory, MqttDoubleColonTest::startShard, "far", "far.cut:");
        mqtt = FIXTURES.get(0);
    }

    private static TestEngine startShard(Path home) {
        var fixture = new MqttTestFixture(home, xml -> xml);
        FIXTURES.add(fixture);
        return fixture.engine;
    }

    @AfterAll
    static void stop() {
        shards.close();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            @/a/fe80::1,           @/a/fe80::1
            @/b/+,                 @/b/fe80::1
            @/c/::1/#,             @/c/::1/v1.0
            @/d/a::b:::c::,        @/d/a::b:::c::
            @/cut::1,              @/cut::1
            @/i/db8:%3A,           @/i/db8::
            @/e:,                  @/e:
            @/f/+,                 @/f/%3A%3A1
            $share/team/@/g/a::1,  @/g/a::1
            $share/a::b/@/h,       @/h
            """)
    void subscriberGetsTheTopicAsPublished(String filter, String topic) throws Exception {
        for (var side : List.of("near", "far")) {
            var subscriber = mqtt.subscriber(filter.replace("@", side));

            mqtt.connect().publish(topic.replace("@", side), "text");

            assertThat(subscriber.receive().variableHeader().topicName()).isEqualTo(topic.replace("@", side));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"near", "far"})
    void similarTopicsHaveTheirOwnRetainedMessages(String side) throws Exception {
        var topics = List.of(side + "/r/a", side + "/r/a::1", side + "/r/a::2", side + "/r/b::1");
        for (var topic : topics) {
            mqtt.connect().publish(message(topic, 1, topic).retained(true));
        }
        // A message that arrives during a subscription can be delivered both as retained and as new.
        RemoteConsumersTest.eventually(
                () -> assertThat(mqtt.engine.broker().outboxes()).isEmpty());

        for (var topic : topics) {
            assertThat(mqtt.subscriber(topic).takeAll(topic)).containsExactly(topic);
        }
        assertThat(mqtt.subscriber(side + "/r/+").takeAll(side + "/r/z")).containsExactlyInAnyOrderElementsOf(topics);
    }

    @ParameterizedTest
    @ValueSource(strings = {"near/will::1", "far/will::1"})
    void willIsPublished(String topic) throws Exception {
        var watcher = mqtt.subscriber(topic);
        var client = connectWithWill(topic);

        client.close();

        assertThat(watcher.take()).isEqualTo("gone");
    }

    @ParameterizedTest
    @CsvSource({"0, near-jobs", "1, far-jobs"})
    void qualifiedNameOfAnExistingQueueStandsForThatQueue(int shard, String queue) throws Exception {
        shards.shard(shard).create(queue, QueueAttributes.DEFAULT);
        var name = queue + "::" + queue;

        mqtt.connect().publish(name, "job");
        var subscriber = mqtt.subscriber(name);
        assertThat(subscriber.receive().variableHeader().topicName()).isEqualTo(name);
        subscriber.unsubscribe(name);

        assertThat(mqtt.subscriber(queue).take()).isEqualTo("job");
    }

    @Test
    void queueIsUnaffectedByRetainedMessagesAndSubscriptionsThatEndWithItsName() throws Exception {
        var queue = "orders";
        mqtt.engine.create(queue, QueueAttributes.DEFAULT);
        var client = mqtt.subscriber("near/other::" + queue);
        client.publish(queue, "first");

        client.publish(message(queue + "::" + queue, 1, "second").retained(true));
        client.disconnect();

        assertThat(mqtt.hasQueue(queue)).isTrue();
        assertThat(mqtt.subscriber(queue).takeAll(queue)).containsExactly("first", "second");
    }

    @AfterEach
    void reset() {
        shards.network = (from, to, request, deliver) -> deliver.get();
    }

    @Test
    void sessionsWithSimilarClientIdsKeepTheirOwnMessages() throws Exception {
        var ids = List.of("fe80::1", "fe81::1", "a::b::1");
        for (var id : ids) {
            var client = mqtt.connect(persistent(MQTT_5, id));
            client.subscribe("near/ids", 1);
            client.disconnect();
        }
        mqtt.connect().publish("near/ids", "for all");

        mqtt.engine.restart();

        for (var id : ids) {
            assertThat(mqtt.connect(persistent(MQTT_5, id)).take()).isEqualTo("for all");
        }
    }

    @Test
    void sessionThatAnEarlierReleaseHasStoredKeepsItsId() throws Exception {
        mqtt.storeSessionOfAnEarlierRelease("old::1", "near/earlier");

        var client = mqtt.connect(persistent(MQTT_5, "old::1"));

        assertThat(client.isSessionPresent()).isTrue();
        mqtt.connect().publish("near/earlier", "resumed");
        assertThat(client.take()).isEqualTo("resumed");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        sensor.1,  near/dot,              sensor.1.near.dot
        domain\\2,  near/backslash,        domain\\2.near.backslash
        member,    $share/a.b/near/team,  a.b.near.team
        remote.3,  far/dot,               remote.3.far.dot
        """)
    void queueIsNamedAfterTheUnescapedClientIdOrShare(String clientId, String filter, String queue) throws Exception {
        var server = FIXTURES.get(filter.startsWith("far") ? 1 : 0).engine.server();
        var client = mqtt.connect(persistent(MQTT_5, clientId));
        client.subscribe(filter, 1);
        client.disconnect();
        mqtt.connect().publish(filter.replace("$share/a.b/", ""), "kept");
        assertThat(server.locateQueue(queue)).isNotNull();

        client = mqtt.connect(persistent(MQTT_5, clientId));
        assertThat(client.take()).isEqualTo("kept");
        client.unsubscribe(filter);

        assertThat(server.locateQueue(queue)).isNull();
    }

    @Test
    void filterThatAnEarlierReleaseHasStoredKeepsItsMessages() throws Exception {
        mqtt.engine.create("bystander", QueueAttributes.DEFAULT);
        var client = mqtt.connect(persistent(MQTT_5, "stored"));
        client.subscribe("near/stored", 1);
        var state = MQTTStateManager.getInstance(mqtt.engine.server()).getSessionStateIfExists("stored");
        state.removeSubscription("near/stored");
        state.addSubscription(
                SubscriptionItem.of(new MqttTopicSubscription("near/stored::bystander", MqttQoS.AT_LEAST_ONCE), null));
        client.subscribe("near/stores-the-session", 1);
        client.disconnect();
        mqtt.connect().publish("near/stored", "kept");

        mqtt.engine.restart();

        client = mqtt.connect(persistent(MQTT_5, "stored"));
        assertThat(client.take()).isEqualTo("kept");
        client.unsubscribe("near/stored::bystander");
        assertThat(mqtt.hasQueue("bystander")).isTrue();
    }

    @Test
    void valueThatAnEarlierReleaseHasRetainedLastsUntilItIsReplaced() throws Exception {
        var server = mqtt.engine.server();
        var queue = server.createQueue(QueueConfiguration.of("$sys.mqtt.retain.near.old.a::9"));
        var value = new CoreMessage(server.getStorageManager().generateID(), 100).setAddress("near.old.a::9");
        value.getBodyBuffer().writeBytes("old".getBytes(UTF_8));
        MQTTUtil.sendMessageDirectlyToQueue(server.getStorageManager(), server.getPostOffice(), value, queue, null);
        RemoteConsumersTest.eventually(() -> assertThat(queue.getMessageCount()).isOne());
        var topic = "near/old/a::9";

        assertThat(mqtt.subscriber(topic).takeAll(topic)).containsExactly("old");
        mqtt.connect().publish(message(topic, 1, "new").retained(true));
        assertThat(mqtt.subscriber("near/old/#").takeAll(topic)).containsExactly("new");
    }

    @Test
    void unsubscribingLeavesTheSubscriptionToTheTopicBeforeTheColons() throws Exception {
        var client = mqtt.connect(clean(MQTT_5, "both"));
        client.subscribe("near/u", 1);
        client.subscribe("near/u::1", 1);
        assertThat(mqtt.hasQueue("both.near.u:%3A1")).isTrue();

        client.unsubscribe("near/u::1");
        client.unsubscribe("near/u::1");

        assertThat(mqtt.hasQueue("both.near.u:%3A1")).isFalse();
        assertThat(client.takeAll("near/u")).isEmpty();
    }

    @Test
    void responseTopicArrivesUnchanged() throws Exception {
        var type = MqttPropertyType.RESPONSE_TOPIC.value();
        var properties = new MqttProperties();
        properties.add(new MqttProperties.StringProperty(type, "near/reply::1"));
        var client = mqtt.subscriber("near/request");

        client.publish(message("near/request", 1, "").properties(properties));

        assertThat(client.receive()
                        .variableHeader()
                        .properties()
                        .getProperty(type)
                        .value())
                .isEqualTo("near/reply::1");
    }

    @Test
    void publisherContinuesWhileTheOwnerIsUnavailable() throws Exception {
        shards.shard(1).create("far-outage", QueueAttributes.DEFAULT);
        var queue = "far-outage::far-outage";
        var properties = new MqttProperties();
        properties.add(new MqttProperties.StringProperty(MqttPropertyType.RESPONSE_TOPIC.value(), queue));
        shards.network = (from, to, request, deliver) -> CompletableFuture.failedFuture(new IOException("lost"));

        var publisher = connectWithWill(queue);
        publisher.publish(message(queue, 1, "job").properties(properties));
        publisher.publish(message("far/outage::1", 1, "during").retained(true));
        publisher.close();
        reset();

        RemoteConsumersTest.eventually(
                () -> assertThat(mqtt.subscriber("far/outage::1").take()).isEqualTo("during"));
        var consumer = mqtt.subscriber("far-outage");
        assertThat(List.of(consumer.take(), consumer.take())).containsExactly("job", "gone");
    }

    @Test
    void responseTopicDoesNotDependOnItsShard() throws Exception {
        mqtt.engine.create("requests", QueueAttributes.DEFAULT);
        var properties = new MqttProperties();
        properties.add(new MqttProperties.StringProperty(MqttPropertyType.RESPONSE_TOPIC.value(), "far/reply::1"));
        shards.network = (from, to, request, deliver) -> CompletableFuture.failedFuture(new IOException("lost"));

        mqtt.connect().publish(message("requests", 1, "").properties(properties));

        var request =
                mqtt.engine.receiveFrom("requests", 1, Duration.ofSeconds(30)).get(0);
        assertThat(request.metadata().replyTo().orElseThrow().address()).isEqualTo("far.reply:%3A1");
    }

    @Test
    void missingQueueAtTheAddressOfAQueueIsNoTopic() throws Exception {
        mqtt.engine.create("invoices", QueueAttributes.DEFAULT);
        var publisher = mqtt.connect();
        publisher.publish("invoices", "text");

        publisher.publish("invoices::missing", "mistyped");

        assertThat(takeDeadLetter()).isEqualTo("mistyped");
        assertThat(mqtt.subscriber("invoices::missing").take()).isEqualTo("text");
    }

    @Test
    void willReachesAQueueThatWasCreatedAfterConnecting() throws Exception {
        var client = connectWithWill("near-late::near-late");
        mqtt.engine.create("near-late", QueueAttributes.DEFAULT);

        client.close();

        assertThat(mqtt.subscriber("near-late").take()).isEqualTo("gone");
    }

    @ParameterizedTest
    @CsvSource({"@/empty::, @/empty", "@/wild/#::new, @/wild/a", "@/declared::new, @/declared"})
    void qualifiedFilterWithoutAnExistingQueueSubscribesToTheAddress(String filter, String topic) throws Exception {
        var sides = List.of("near", "far");
        for (var side : sides) {
            shards.shard(sides.indexOf(side))
                    .server()
                    .addAddressInfo(new AddressInfo(side + ".declared").addRoutingType(RoutingType.MULTICAST));
            var subscriber = mqtt.subscriber(filter.replace("@", side));

            mqtt.connect().publish(topic.replace("@", side), "text");

            assertThat(subscriber.take()).isEqualTo("text");
        }
    }

    @Test
    void topicOfAnotherShardNeedsItsOwnPermission() throws Exception {
        var topic = "far/p/a::1/state";
        var subscriber = mqtt.subscriber(topic);

        senderTo("far.p.a").publish(topic, "denied");
        assertThat(takeDeadLetter()).isEqualTo("denied");
        senderTo("far.p.*.state").publish(topic, "allowed");

        assertThat(subscriber.take()).isEqualTo("allowed");
    }

    @Test
    void largeMessageReachesATopicOfAnotherShardThatEndsWithALocalQueue() throws Exception {
        mqtt.engine.create("local", QueueAttributes.DEFAULT);
        var subscriber = mqtt.subscriber("far/large::local");
        var body = "x".repeat(700_000);

        mqtt.connect().publish("far/large::local", body);

        assertThat(subscriber.take()).isEqualTo(body);
    }

    private static String takeDeadLetter() throws Exception {
        RemoteConsumersTest.eventually(() -> assertThat(mqtt.hasQueue("DLQ")).isTrue());
        var consumer = mqtt.subscriber("DLQ");
        var body = consumer.take();
        consumer.unsubscribe("DLQ");
        return body;
    }

    private static RawMqttClient senderTo(String pattern) throws IOException {
        var user = new Credential("sender", "secretKeyForTests").withRoles(List.of(AddressRole.SEND.on(pattern)));
        FIXTURES.forEach(shard -> shard.engine.credentials().put(user.secretId(), user));
        return mqtt.connect(RawMqttClient.as(user, clean(MQTT_5, "")));
    }

    private static RawMqttClient connectWithWill(String topic) throws IOException {
        return mqtt.connect(clean(MQTT_5, "").willFlag(true).willTopic(topic).willMessage("gone".getBytes(UTF_8)));
    }
}
