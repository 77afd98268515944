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
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.MqttTestFixture;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.queue.QueueAttributes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.server.Queue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an MQTT client gets its unacknowledged messages again, with their original packet ids. */
@Tag("slow")
final class MqttResendTest {
    private static MqttTestFixture mqtt;
    private static Path home;

    @BeforeAll
    static void start(@TempDir Path directory) {
        home = directory;
        mqtt = new MqttTestFixture(home, xml -> xml);
    }

    @AfterAll
    static void stop() throws IOException {
        mqtt.close();
    }

    @Test
    void lateAcknowledgementAfterACrashRemovesItsOwnMessage(@TempDir Path crashed) throws Exception {
        var connect = persistent(MQTT_3_1_1, "late");
        var worker = mqtt.connect(connect);
        worker.subscribe("late", 1);
        var ids = new ArrayList<Integer>();
        for (var body : List.of("a", "b", "c", "d")) {
            mqtt.connect().publish("late", body);
            ids.add(idOf(worker.receive()));
        }
        worker.send(PUBACK, ids.get(0));
        await().until(() -> mqtt.engine.gate("late.late").getMessageCount() == 3);
        TestEngine.copy(home, crashed);

        try (var next = new MqttTestFixture(crashed, xml -> xml)) {
            worker = next.connect(connect);
            for (var id : ids.subList(1, 4)) {
                var again = worker.receive();
                assertThat(idOf(again)).isEqualTo(id);
                assertThat(again.fixedHeader().isDup()).isTrue();
            }
            worker.send(PUBACK, ids.get(1));
            worker.disconnect();

            assertThat(next.connect(connect).takeAll("late")).containsExactly("c", "d");
        }
    }

    @Test
    void nextLeaderKeepsTheIdsOfABacklogAndReusesNone() throws Exception {
        var connect = persistent(MQTT_5, "backlog");
        var worker = mqtt.connect(connect);
        worker.subscribe("backlog", 1);
        worker.disconnect();
        var publisher = mqtt.connect();
        for (var i = 0; i < 20; i++) {
            publisher.publish("backlog", "" + i);
        }
        worker = mqtt.connect(connect);
        var ids = new ArrayList<Integer>();
        while (ids.size() < 20) {
            ids.add(idOf(worker.receive()));
        }
        for (var id : ids.subList(1, 20)) {
            worker.send(PUBACK, id);
        }
        worker.disconnect();

        mqtt.engine.compact();
        mqtt.engine.restart();
        worker = mqtt.connect(connect);
        worker.publish("backlog", "new");

        assertThat(idOf(worker.receive())).isEqualTo(ids.get(0));
        assertThat(idOf(worker.receive())).isNotIn(ids);
    }

    @Test
    void messageKeepsItsIdAndQosThroughConnectionsThatDoNotGetIt() throws Exception {
        var connect = persistent(MQTT_5, "narrow");
        var worker = mqtt.connect(connect);
        worker.subscribe("narrow", 1);
        worker.publish("narrow", "first");
        worker.publish("narrow", "second");
        var ids = List.of(idOf(worker.receive()), idOf(worker.receive()));
        worker.subscribe("narrow", 0);
        var oneAtATime = property(MqttPropertyType.RECEIVE_MAXIMUM, 1);
        oneAtATime.add(new MqttProperties.IntegerProperty(MqttPropertyType.SESSION_EXPIRY_INTERVAL.value(), 3600));

        for (var attempt = 0; attempt < 12; attempt++) {
            assertThat(body(mqtt.connect(persistent(MQTT_5, "narrow").properties(oneAtATime))
                            .receive()))
                    .isEqualTo("first");
        }

        worker = mqtt.connect(connect);
        assertThat(List.of(idOf(worker.receive()), idOf(worker.receive()))).isEqualTo(ids);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void messageThatWasSentBeforeUnsubscribingIsResent(int qos) throws Exception {
        checkResendAfterUnsubscribing(mqtt, "left" + qos, qos, mqtt.engine::restart);
    }

    private static void checkResendAfterUnsubscribing(MqttTestFixture mqtt, String topic, int qos, Runnable outage)
            throws Exception {
        var connect = persistent(MQTT_5, topic.replace('/', '-'));
        var client = mqtt.connect(connect);
        client.subscribe(topic + "/#", qos);
        var publisher = mqtt.connect();
        publisher.send(message(topic + "/a", qos, "acknowledged").build());
        var acknowledged = idOf(client.receive());
        publisher.send(message(topic + "/b", qos, "kept").messageId(2).build());
        var kept = idOf(client.receive());

        client.unsubscribe(topic + "/#");
        acknowledge(client, qos, acknowledged);
        client.disconnect();
        outage.run();

        client = mqtt.connect(connect);
        var again = client.receive();
        assertThat(List.<Object>of(again.variableHeader().topicName(), body(again), idOf(again)))
                .containsExactly(topic + "/b", "kept", kept);
        acknowledge(client, qos, kept);
        client.disconnect();
        client = mqtt.connect(connect);
        client.subscribe(topic, 1);
        assertThat(client.takeAll(topic)).isEmpty();
    }

    @Test
    void memberThatLeavesKeepsItsMessagesUntilItDisconnects() throws Exception {
        var leaving = mqtt.subscriber("$share/team/leaving");
        leaving.publish("leaving", "finished");
        leaving.publish("leaving", "unfinished");
        var finished = idOf(leaving.receive());
        leaving.receive();
        var other = mqtt.subscriber("$share/team/leaving");

        leaving.unsubscribe("$share/team/leaving");
        assertThat(other.takeAll("leaving")).isEmpty();
        leaving.send(PUBACK, finished);
        leaving.disconnect();

        assertThat(other.take()).isEqualTo("unfinished");
        assertThat(other.takeAll("leaving")).isEmpty();
    }

    @Test
    void messageOfAnEndedSubscriptionIsResentEvenAfterANewerOne() throws Exception {
        var connect = persistent(MQTT_5, "returning");
        var member = mqtt.connect(connect);
        leaveWithUnacknowledgedMessage(member, "overtaken", () -> {});
        member.subscribe("$share/team/overtaken", 1);
        member.disconnect();
        var held = sessionQueues();
        held.forEach(Queue::pause);

        member = mqtt.connect(connect);
        assertThat(member.takeAll("overtaken")).isEmpty();
        member.subscribe("$share/team/overtaken", 1); // The acknowledgement has been processed.
        held.forEach(Queue::resume);

        assertThat(member.take()).isEqualTo("unacknowledged");
    }

    @Test
    void messageThatWasSentBelowTheLevelSurvivesUnsubscribingAndARestart() throws Exception {
        var connect = persistent(MQTT_5, "upgraded");
        var member = mqtt.connect(connect);
        mqtt.engine.featureLevel(FeatureLevel.MQTT_RESENDS - 1);
        try {
            leaveWithUnacknowledgedMessage(member, "upgraded", () -> mqtt.engine.featureLevel(Integer.MAX_VALUE));
        } finally {
            mqtt.engine.featureLevel(Integer.MAX_VALUE);
        }

        mqtt.engine.restart();

        assertThat(mqtt.connect(connect).take()).isEqualTo("unacknowledged");
    }

    @Test
    void messageOfAnEndedShareDoesNotReachANewOneOfThatName() throws Exception {
        var leaving = mqtt.subscriber("$share/team/renewed");
        leaving.publish("renewed", "old");
        leaving.receive();
        var earlier = sessionQueues();
        leaving.unsubscribe("$share/team/renewed");
        var member = mqtt.subscriber("$share/team/renewed");

        leaving.disconnect();

        await().until(() -> earlier.containsAll(sessionQueues()));
        assertThat(member.takeAll("renewed")).isEmpty();
    }

    private static List<Queue> sessionQueues() {
        var server = mqtt.engine.server();
        return server.getPostOffice()
                .getAllBindings()
                .filter(binding -> binding.getUniqueName().startsWith(SessionQueues.PREFIX))
                .flatMap(binding -> Stream.ofNullable(server.locateQueue(binding.getUniqueName())))
                .toList();
    }

    private static void leaveWithUnacknowledgedMessage(RawMqttClient member, String topic, Runnable beforeLeaving)
            throws IOException {
        member.subscribe("$share/team/" + topic, 1);
        mqtt.connect().publish(topic, "unacknowledged");
        member.receive();
        beforeLeaving.run();
        member.unsubscribe("$share/team/" + topic);
    }

    @Test
    void idOfAnInterruptedMessageIsNotReusedWhenTheIdsWrapAround() throws Exception {
        var server = mqtt.engine.server();
        mqtt.subscriber("wrapped");
        var consumer = server.getSessions().stream()
                .flatMap(session -> session.getServerConsumers().stream())
                .findAny()
                .orElseThrow();
        var journal = new MqttSessionJournal(server, needed -> true, new UnreadableItems(mqtt.clock));
        var packets = new MqttClientSession("wrapped", server.newOperationContext(), journal).outgoing();
        var slow = new OutgoingPackets.Delivery(consumer, 1, new OutgoingPackets.MessageKey(1, 1));
        var next = new OutgoingPackets.Delivery(consumer, 2, new OutgoingPackets.MessageKey(2, 2));
        var id = packets.send(slow, MqttQoS.AT_LEAST_ONCE, 10).orElseThrow().packetId();
        packets.continueAfter(65_535);

        packets.interrupt(journal.begin());

        assertThat(packets.send(next, MqttQoS.AT_LEAST_ONCE, 10).orElseThrow().packetId())
                .isNotEqualTo(id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "$share/team/"})
    void qos2MessageDoesNotExpireOnceItIsSent(String share) throws Exception {
        checkResendAfterExpiry(mqtt, share, "lasting" + share.length(), mqtt.engine::restart);
    }

    private static void checkResendAfterExpiry(MqttTestFixture mqtt, String share, String topic, Runnable outage)
            throws Exception {
        var connect = persistent(MQTT_5, topic.replace('/', '-'));
        var client = mqtt.connect(connect);
        client.subscribe(share + topic, 2);
        var publisher = mqtt.connect();
        var interval = MqttPropertyType.PUBLICATION_EXPIRY_INTERVAL;
        var bodies = List.of("before", "expiring", "after");
        var ids = new ArrayList<Integer>();
        publisher.send(message(topic, 2, "before").build());
        ids.add(idOf(client.receive()));
        publisher.send(message(topic, 2, "expiring")
                .messageId(2)
                .properties(property(interval, 3))
                .build());
        if (topic.startsWith("far/")) {
            // The earlier message of another shard cannot be moved, so the expiring one waits for it.
            acknowledge(client, 2, ids.remove(0));
            bodies = bodies.subList(1, 3);
        }
        ids.add(idOf(client.receive()));
        var expiry = Instant.now().plusSeconds(3);
        publisher.send(message(topic, 2, "after").messageId(3).build());
        ids.add(idOf(client.receive()));
        client.close();
        outage.run();
        await().until(() -> Instant.now().isAfter(expiry));

        client = mqtt.connect(connect);
        for (var i = 0; i < bodies.size(); i++) {
            var again = client.receive();
            assertThat(body(again)).isEqualTo(bodies.get(i));
            assertThat(idOf(again)).isEqualTo(ids.get(i));
            var left = again.variableHeader().properties().getProperty(interval.value());
            assertThat(left == null ? null : left.value())
                    .isEqualTo(bodies.get(i).equals("expiring") ? 0 : null);
        }
        for (var id : ids) {
            acknowledge(client, 2, id);
        }
        client.disconnect(); // A takeover could overtake the last PUBCOMP.
        assertThat(mqtt.connect(connect).takeAll(topic)).isEmpty();
    }

    @Test
    void sharedQos2MessageStaysWithItsSession() throws Exception {
        checkSharedQos2(mqtt, "pinned", mqtt.engine::restart);
    }

    private static void checkSharedQos2(MqttTestFixture mqtt, String topic, Runnable outage) throws Exception {
        var connect = persistent(MQTT_5, "chosen");
        var chosen = mqtt.connect(connect);
        chosen.subscribe("$share/team/" + topic, 2);
        var publisher = mqtt.connect();
        publisher.send(message(topic, 2, "completed").build());
        var completed = idOf(chosen.receive());
        publisher.send(message(topic, 2, "abandoned").messageId(2).build());
        chosen.receive();
        chosen.close();
        outage.run();
        var other = mqtt.connect();
        other.subscribe("$share/team/" + topic, 2);
        assertThat(other.takeAll(topic)).isEmpty();

        chosen = mqtt.connect(connect);
        assertThat(idOf(chosen.receive())).isEqualTo(completed);
        acknowledge(chosen, 2, completed);
        mqtt.connect(clean(MQTT_5, "chosen"));

        assertThat(mqtt.engine.take("DLQ", 1)).containsExactly("abandoned");
        assertThat(other.takeAll(topic)).isEmpty();
        other.disconnect();
    }

    @Test
    void sharedSubscriberOfAQueueReturnsItsQos2MessagesToThat() throws Exception {
        mqtt.engine.create("work", QueueAttributes.DEFAULT);
        var worker = mqtt.connect();
        worker.subscribe("$share/team/work", 2);
        mqtt.connect().send(message("work", 2, "unfinished").build());
        worker.receive();

        worker.disconnect();

        assertThat(mqtt.subscriber("work").take()).isEqualTo("unfinished");
    }

    @Test
    void messagesOfAnotherShardAreResentAlike(@TempDir Path directory) throws Exception {
        var fixtures = new ArrayList<MqttTestFixture>();
        try (var shards = LinkedShards.start(
                directory,
                each -> {
                    fixtures.add(new MqttTestFixture(each, xml -> xml));
                    return fixtures.get(fixtures.size() - 1).engine;
                },
                "far")) {
            // A split would have given the shard its own range of ids.
            var storage = shards.shard(1).server().getStorageManager();
            IntStream.range(0, 1_000_000).forEach(unused -> storage.generateID());

            checkResendAfterUnsubscribing(fixtures.get(0), "far/left", 2, () -> {});
            checkSharedQos2(fixtures.get(0), "far/pinned", () -> {});
            checkResendAfterExpiry(fixtures.get(0), "", "far/lasting", () -> {});

            var connect = persistent(MQTT_5, "last");
            var last = fixtures.get(0).connect(connect);
            last.subscribe("$share/team/far/last", 1);
            fixtures.get(0).connect().publish("far/last", "unacknowledged");
            last.receive();
            last.unsubscribe("$share/team/far/last");
            assertThat(fixtures.get(0).connect(connect).take()).isEqualTo("unacknowledged");
        }
    }

    private static void acknowledge(RawMqttClient client, int qos, int id) throws IOException {
        client.send(qos == 1 ? PUBACK : PUBREC, id);
        if (qos == 2) {
            client.expect(PUBREL);
            client.send(PUBCOMP, id);
        }
    }

    private static int idOf(MqttPublishMessage message) {
        return message.variableHeader().packetId();
    }
}
