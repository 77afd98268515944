/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import static io.netty.handler.codec.mqtt.MqttMessageType.DISCONNECT;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBCOMP;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREC;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREL;
import static io.netty.handler.codec.mqtt.MqttMessageType.SUBACK;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_3_1_1;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_5;
import static io.quorummq.core.artemis.engine.RawMqttClient.as;
import static io.quorummq.core.artemis.engine.RawMqttClient.body;
import static io.quorummq.core.artemis.engine.RawMqttClient.clean;
import static io.quorummq.core.artemis.engine.RawMqttClient.message;
import static io.quorummq.core.artemis.engine.RawMqttClient.persistent;
import static io.quorummq.core.artemis.engine.RawMqttClient.property;
import static io.quorummq.core.artemis.feature.remote.RemoteConsumersTest.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.MqttTestFixture;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.queue.ReplacingQueue;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.QueueAttributes;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests MQTT clients of shard 0 that subscribe to the topics of shard 1, whose names begin with "far". */
final class MqttShardsTest {
    private static final Credential OF_OWNER =
            new Credential("of-owner", "key").withFullAccess().withNear("far");
    private static final LinkedShards.Network WORKING = (from, to, request, deliver) -> deliver.get();
    private static final LinkedShards.Network BROKEN =
            (from, to, request, deliver) -> CompletableFuture.failedFuture(new IOException("the request was lost"));

    private static final List<MqttTestFixture> FIXTURES = new ArrayList<>();

    private static LinkedShards shards;

    private final List<RawMqttClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        shards = LinkedShards.start(
                directory,
                home -> {
                    FIXTURES.add(new MqttTestFixture(home, xml -> xml));
                    return FIXTURES.get(FIXTURES.size() - 1).engine;
                },
                "far");
        // A split would have given the shard its own range of ids.
        var storage = shards.shard(1).server().getStorageManager();
        IntStream.range(0, 1_000_000).forEach(unused -> storage.generateID());
        shards.shard(0).credentials().put(OF_OWNER.secretId(), OF_OWNER);
        shards.shard(1).credentials().put(OF_OWNER.secretId(), OF_OWNER);
    }

    @AfterEach
    void repair() throws IOException {
        shards.network = WORKING;
        for (var client : clients) {
            client.close();
        }
    }

    @AfterAll
    static void stop() {
        shards.close();
    }

    @Test
    void filterThatSpansShardsGetsRetainedAndNewMessagesUntilItIsUnsubscribed() throws Exception {
        var publisher = connect(clean(MQTT_5, ""));
        publisher.publish(message("far/span", 1, "retained far").retained(true));
        publisher.publish(message("near/span", 1, "retained near").retained(true));
        var client = connect(persistent(MQTT_5, "spanning"));

        assertThat(client.subscribe("+/span", 1)).isEqualTo(1);
        assertThat(List.of(client.take(), client.take())).containsExactlyInAnyOrder("retained far", "retained near");
        client.disconnect();
        publisher.publish("far/span", "far");
        publisher.publish("near/span", "near");
        client = connect(persistent(MQTT_5, "spanning"));
        assertThat(List.of(client.take(), client.take())).containsExactlyInAnyOrder("far", "near");

        client.unsubscribe("+/span");
        assertThat(queue(0, "spanning.*.span")).isNull();
        assertThat(queue(1, "spanning.*.span")).isNull();
    }

    @Test
    void largeExactlyOnceMessageKeepsItsPacketIdThroughRestartsOfBothShards() throws Exception {
        var session = persistent(MQTT_5, "large");
        var client = connect(session);
        client.subscribe("far/large", 2);
        // This uses up the packet id that a forgotten exchange would get after a restart.
        assertThat(client.takeAll("far/large")).isEmpty();
        var text = "x".repeat(300_000);
        publishOnce("far/large", text);
        var id = client.receive().variableHeader().packetId();

        for (var shard : List.of(1, 0)) {
            shards.shard(shard).restart();
            awaitClosure(client);
            client = connect(session);
            var again = client.receive();
            assertThat(again.variableHeader().packetId()).isEqualTo(id);
            assertThat(body(again)).isEqualTo(text);
        }

        complete(client, id);
        assertThat(client.takeAll("far/large")).isEmpty();
    }

    @Test
    void exchangeIsRepeatedWithItsPacketIdIfTheOwnerMissesTheReceipt() throws Exception {
        var session = persistent(MQTT_5, "missed");
        var client = connect(session);
        client.subscribe("far/missed", 2);
        publishOnce("far/missed", "once");
        var id = client.receive().variableHeader().packetId();

        shards.network = (from, to, request, deliver) ->
                (request.length < 16 ? WORKING : BROKEN).carry(from, to, request, deliver); // Only heartbeats arrive.
        client.send(PUBREC, id);
        awaitClosure(client);
        shards.network = WORKING;

        client = connect(session);
        assertThat(client.receive().variableHeader().packetId()).isEqualTo(id);
        complete(client, id);
        assertThat(client.takeAll("far/missed")).isEmpty();
    }

    @Test
    void failureOfTheOwnerNeitherPublishesWillsNorStopsPublishers() throws Exception {
        var watcher = connect(clean(MQTT_5, ""));
        watcher.subscribe("near/will", 1);
        var client = connect(clean(MQTT_3_1_1, "mortal")
                .willFlag(true)
                .willTopic("near/will")
                .willMessage("will".getBytes(UTF_8)));
        client.subscribe("far/mortal", 1);

        shards.network = BROKEN;
        awaitClosure(client);
        watcher.publish("far/unknown", "stored in the outbox");
        shards.network = WORKING;

        eventually(() -> assertThat(connect(clean(MQTT_3_1_1, "mortal")).isSessionPresent())
                .isFalse());
        assertThat(queue(1, "mortal.far.mortal")).isNull();
        assertThat(watcher.takeAll("near/will")).isEmpty();
    }

    @Test
    void queuesOfEndedSessionsAreDeletedAlsoByTheNextLeader() throws Exception {
        var brief = connect(clean(MQTT_3_1_1, "brief"));
        brief.subscribe("+/ended", 1);
        brief.disconnect();
        eventually(() -> assertThat(queue(1, "brief.*.ended")).isNull());
        eventually(() -> assertThat(queue(0, "brief.*.ended")).isNull());
        var client = connect(clean(MQTT_5, "expiring"));
        client.subscribe("far/ended", 1);

        shards.network = BROKEN;
        shards.shard(0).restart();
        FIXTURES.get(0).clock.advance(Duration.ofMinutes(2));
        assertThat(queue(1, "expiring.far.ended")).isNotNull();
        shards.network = WORKING;

        eventually(() -> assertThat(queue(1, "expiring.far.ended")).isNull());
    }

    @Test
    void sharedSubscriptionLastsUntilTheLastSubscriberOfAnyShardLeaves() throws Exception {
        var filter = "$share/team/far/shared";
        var offline = connect(persistent(MQTT_5, "offline"));
        offline.subscribe(filter, 1);
        offline.disconnect();
        try (var local = new RawMqttClient(shards.shard(1), as(OF_OWNER, clean(MQTT_5, "local")))) {
            assertThat(local.subscribe(filter, 1)).isEqualTo(1);
            local.unsubscribe(filter);
            local.publish("far/shared", "kept");
        }

        var resumed = connect(persistent(MQTT_5, "offline"));
        assertThat(resumed.take()).isEqualTo("kept");
        resumed.unsubscribe(filter);
        assertThat(queue(1, "team.far.shared")).isNull();
    }

    @ParameterizedTest
    @CsvSource({"near/left0, 0", "near/left1, 1", "far/left0, 0", "far/left1, 1"})
    void memberThatLeavesFinishesItsMessagesOrReturnsThemToTheOthers(String topic, int shardOfOther) throws Exception {
        var filter = "$share/team/" + topic;
        var session = persistent(MQTT_5, "leaving");
        var leaving = connect(session);
        leaving.subscribe(filter, 1);
        leaving.publish(topic, "finished");
        leaving.publish(topic, "unfinished");
        var finished = leaving.receive().variableHeader().packetId();
        leaving.receive();
        var login = shardOfOther == 0 ? TestEngine.CREDENTIAL : OF_OWNER;
        var other = as(login, persistent(MQTT_5, "staying"));
        try (var offline = new RawMqttClient(shards.shard(shardOfOther), other)) {
            offline.subscribe(filter, 1);
            offline.disconnect();
        }

        leaving.unsubscribe(filter);

        try (var staying = new RawMqttClient(shards.shard(shardOfOther), other)) {
            assertThat(staying.takeAll(topic)).isEmpty();
            leaving.send(PUBACK, finished);
            leaving.disconnect();
            assertThat(staying.take()).isEqualTo("unfinished");
            assertThat(staying.takeAll(topic)).isEmpty();
            staying.unsubscribe(filter);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"near/outlived", "far/outlived"})
    void memberThatHasLeftOutlivesItsSharedSubscription(String topic) throws Exception {
        var filter = "$share/team/" + topic;
        var leaving = connect(clean(MQTT_5, ""));
        leaving.subscribe(filter, 1);
        leaving.publish(topic, "finished");
        leaving.publish(topic, "x".repeat(300_000));
        var finished = leaving.receive().variableHeader().packetId();
        leaving.receive();
        var last = connect(clean(MQTT_5, ""));
        last.subscribe(filter, 1);
        leaving.unsubscribe(filter);
        last.unsubscribe(filter);
        last.subscribe(filter, 1);

        leaving.send(PUBACK, finished);
        leaving.publish(topic, "still connected");
        leaving.disconnect();

        assertThat(last.takeAll(topic)).containsExactly("still connected");
    }

    @Test
    void queueOfASessionOnAnotherShardCannotBeUsed() throws Exception {
        connect(persistent(MQTT_5, "victim")).subscribe("far/private", 1);

        try (var other = new RawMqttClient(shards.shard(1), as(OF_OWNER, clean(MQTT_5, "victim")))) {
            assertThat(other.subscribe("$share/victim/far/private", 1)).isEqualTo(0x87);
            assertThat(other.subscribe("far/private", 1)).isEqualTo(0x87);
        }
    }

    @Test
    void clientIdCannotTakeTheQueueOfASharedSubscriptionOnAnotherShard() throws Exception {
        connect(persistent(MQTT_5, "far member")).subscribe("$share/crew/far/crew", 1);
        assertThat(connect(clean(MQTT_5, "crew")).subscribe("far/crew", 1)).isEqualTo(0x87);

        var founder = connect(clean(MQTT_5, "founder"));
        founder.subscribe("$share/gang/near/gang", 1);
        try (var member = new RawMqttClient(shards.shard(1), as(OF_OWNER, clean(MQTT_5, "near member")))) {
            assertThat(member.subscribe("$share/gang/near/gang", 1)).isEqualTo(1);
            founder.unsubscribe("$share/gang/near/gang");
            assertThat(connect(clean(MQTT_5, "gang")).subscribe("near/gang", 1)).isEqualTo(0x87);
        }
    }

    @Test
    void subscriptionIsStoredBeforeItsQueueExists() throws Exception {
        var client = connect(clean(MQTT_3_1_1, "early"));
        var wasStored = new CompletableFuture<Boolean>();
        shards.network = (from, to, request, deliver) -> {
            if (queue(1, "early.far.early") != null) {
                wasStored.complete(hasStoredSubscriptions("early"));
            }
            return deliver.get();
        };

        client.subscribe("far/early", 1);

        assertThat(wasStored).isCompletedWithValue(true);
    }

    private static boolean hasStoredSubscriptions(String clientId) {
        var store = (ReplacingQueue) Objects.requireNonNull(queue(0, "$sys.mqtt.sessions"));
        return store.getLastValueKeys().contains(SimpleString.of(clientId));
    }

    @Test
    void subscriberToAQueueLeavesWhatItCannotTakeToOthers() throws Exception {
        shards.shard(1).create("far-jobs", QueueAttributes.DEFAULT);
        for (var i = 0; i < 10; i++) {
            shards.shard(1).sendTo("far-jobs", "job " + i, Duration.ZERO);
        }
        var slow = connect(clean(MQTT_5, "slow").properties(property(MqttPropertyType.RECEIVE_MAXIMUM, 1)));
        assertThat(slow.subscribe("far-jobs", 1)).isEqualTo(1);
        slow.receive();

        assertThat(shards.shard(1).take("far-jobs", 8)).hasSizeGreaterThanOrEqualTo(8);
        slow.unsubscribe("far-jobs");
        assertThat(queue(1, "far-jobs")).isNotNull();
    }

    @Test
    void noLocalSubscriberGetsOnlyTheMessagesOfOthers() throws Exception {
        var client = connect(clean(MQTT_5, "it's me"));
        client.subscribe("far/echo", 0);
        var noLocal = new MqttSubscriptionOption(
                MqttQoS.AT_MOST_ONCE, true, false, MqttSubscriptionOption.RetainedHandlingPolicy.SEND_AT_SUBSCRIBE);
        client.send(MqttMessageBuilders.subscribe()
                .messageId(1)
                .addSubscription("far/echo", noLocal)
                .build());
        client.expect(SUBACK);

        client.publish("far/echo", "own");
        connect(clean(MQTT_5, "")).publish("far/echo", "foreign");

        assertThat(client.take()).isEqualTo("foreign");
    }

    private RawMqttClient connect(MqttMessageBuilders.ConnectBuilder connect) throws IOException {
        var client = new RawMqttClient(shards.shard(0), connect);
        clients.add(client);
        return client;
    }

    private void publishOnce(String topic, String body) throws IOException {
        var publisher = connect(clean(MQTT_5, ""));
        publisher.send(message(topic, 2, body).build());
        publisher.expect(PUBREC);
    }

    private static void complete(RawMqttClient client, int packetId) throws IOException {
        client.send(PUBREC, packetId);
        assertThat(client.expect(PUBREL)).isEqualTo(packetId);
        client.send(PUBCOMP, packetId);
    }

    /** Waits until the broker has closed the connection, without having sent a PUBREL or a message. */
    private static void awaitClosure(RawMqttClient client) throws IOException {
        try {
            for (var packet = client.read(); packet != null; packet = client.read()) {
                assertThat(packet.fixedHeader().messageType()).isEqualTo(DISCONNECT);
            }
        } catch (SocketException reset) {
            // That closes it too.
        }
    }

    private static @Nullable Queue queue(int shard, String name) {
        return shards.shard(shard).server().locateQueue(name);
    }
}
