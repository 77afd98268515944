/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import static io.netty.handler.codec.mqtt.MqttMessageType.PUBACK;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_3_1_1;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_5;
import static io.quorummq.core.artemis.engine.RawMqttClient.as;
import static io.quorummq.core.artemis.engine.RawMqttClient.clean;
import static io.quorummq.core.artemis.engine.RawMqttClient.message;
import static io.quorummq.core.artemis.engine.RawMqttClient.persistent;
import static io.quorummq.core.artemis.engine.RawMqttClient.property;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.core.artemis.engine.MqttTestFixture;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.QueueAttributes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionState;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTStateManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ownership, expiry and wills of MQTT sessions. A restart leaves the same MQTT state as a failover. */
public final class MqttSessionTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Credential OTHER = new Credential("AKIDother", "secretKeyOfAnother").withFullAccess();
    private static final Credential SENDER =
            new Credential("AKIDsender", "secretKeyOfTheSender").withRoles(List.of("senders"));
    private static final String PERMISSIONS = """
            <security-settings><security-setting match="#">
              <permission type="send" roles="senders"/>
              <permission type="createAddress" roles="senders"/>
              <permission type="createDurableQueue" roles="senders"/>
            </security-setting><security-setting match="private.#"/></security-settings>
            """;

    @TempDir
    static Path home;

    private static MqttTestFixture mqtt;

    @BeforeAll
    static void start() {
        mqtt = new MqttTestFixture(home, xml -> xml.replace("<address-settings>", PERMISSIONS + "<address-settings>"));
        List.of(OTHER, SENDER).forEach(user -> mqtt.engine.credentials().put(user.secretId(), user));
    }

    @AfterAll
    static void stop() throws IOException {
        mqtt.close();
    }

    @Test
    void anotherUserCannotTakeOverResumeOrDiscardSession() throws Exception {
        var owner = mqtt.connect(persistent(MQTT_3_1_1, "owned"));
        owner.subscribe("owned", 1);

        assertThat(mqtt.connect(as(OTHER, clean(MQTT_3_1_1, "owned"))).returnCode())
                .isEqualTo(MqttConnectReturnCode.CONNECTION_REFUSED_IDENTIFIER_REJECTED);
        assertThat(owner.takeAll("owned")).isEmpty();
        disconnectWithPendingMessage(owner, "owned");
        mqtt.engine.restart();

        for (var connect : List.of(clean(MQTT_5, "owned"), persistent(MQTT_5, "owned"))) {
            assertThat(mqtt.connect(as(OTHER, connect)).returnCode())
                    .isEqualTo(MqttConnectReturnCode.CONNECTION_REFUSED_CLIENT_IDENTIFIER_NOT_VALID);
        }
        assertHasPendingMessage(persistent(MQTT_3_1_1, "owned"), "owned");
    }

    @Test
    void failedLoginDoesNotAffectSessionOfClientId() throws Exception {
        subscribeAndDisconnect(persistent(MQTT_3_1_1, "mistyped"), "mistyped");

        var rejected = mqtt.connect(clean(MQTT_3_1_1, "mistyped").password("wrong".getBytes(UTF_8)));

        assertThat(rejected.returnCode()).isEqualTo(MqttConnectReturnCode.CONNECTION_REFUSED_NOT_AUTHORIZED);
        assertThat(rejected.read()).isNull();
        assertHasPendingMessage(persistent(MQTT_3_1_1, "mistyped"), "mistyped");
    }

    @Test
    void otherClientsCannotChangeSubscriptionsOfSession() throws Exception {
        subscribeAndDisconnect(persistent(MQTT_3_1_1, "plant"), "hall/door");

        var colliding = mqtt.connect(as(OTHER, clean(MQTT_5, "plant.hall")));
        assertThat(colliding.subscribe("door", 1)).isEqualTo(0x87);
        assertThat(colliding.subscribe("$share/plant/hall/door", 1)).isEqualTo(0x87);
        colliding.send(message("$sys/mqtt/sessions", 1, "").build());
        assertThat(colliding.reasonCode(PUBACK)).isEqualTo(0x87);
        colliding.disconnect();
        var quoted = mqtt.connect(as(OTHER, clean(MQTT_5, "x' OR 'a'='a")));
        quoted.subscribe("anything", 1);
        quoted.unsubscribe("anything");
        quoted.disconnect();
        mqtt.engine.restart();

        assertHasPendingMessage(persistent(MQTT_3_1_1, "plant"), "hall/door");
    }

    @Test
    void rejectedSubscriptionKeepsExistingQueueAndCreatesNone() throws Exception {
        mqtt.engine.create("invoices", QueueAttributes.DEFAULT);
        mqtt.engine.sendTo("invoices", "kept", Duration.ZERO);
        var sender = mqtt.connect(as(SENDER, clean(MQTT_5, "sender")));

        assertThat(sender.subscribe("invoices", 1)).isEqualTo(0x87);
        assertThat(sender.subscribe("news", 1)).isEqualTo(0x87);

        assertThat(mqtt.engine.take("invoices", 1)).containsExactly("kept");
        assertThat(mqtt.hasQueue("sender.news")).isFalse();
    }

    @Test
    void unauthorizedPublishIsNotAcknowledgedInMqtt31() throws Exception {
        var sender = mqtt.connect(as(SENDER, clean(MqttVersion.MQTT_3_1, "old-sender")));

        sender.send(message("private/notes", 1, "rejected").build());

        assertThat(sender.read()).isNull();
    }

    @Test
    void sharedSubscriptionOutlivesLastConnectedSubscriber() throws Exception {
        var leaving = mqtt.connect(as(OTHER, clean(MQTT_5, "leaving")));
        var offline = mqtt.connect(persistent(MQTT_5, "offline"));
        offline.subscribe("$share/workers/jobs", 1);
        offline.disconnect();
        leaving.subscribe("$share/workers/jobs", 1);

        leaving.disconnect();
        mqtt.connect().publish("jobs", "waiting");

        assertHasPendingMessage(persistent(MQTT_5, "offline"), "jobs");
        mqtt.connect(clean(MQTT_5, "offline"));
        assertThat(mqtt.hasQueue("workers.jobs")).isFalse();
    }

    @Test
    void ownerlessSessionPassesToFirstUserWithConsumePermission() throws Exception {
        mqtt.storeSessionOfAnEarlierRelease("ownerless", "ownerless");
        mqtt.engine
                .server()
                .createQueue(QueueConfiguration.of("ownerless.ownerless").setAddress("ownerless"));
        mqtt.connect().publish("ownerless", "waiting");

        assertThat(isAccepted(as(SENDER, clean(MQTT_3_1_1, "ownerless")))).isFalse();
        assertHasPendingMessage(as(OTHER, persistent(MQTT_3_1_1, "ownerless")), "ownerless");
        assertThat(isAccepted(persistent(MQTT_3_1_1, "ownerless"))).isFalse();
    }

    @Test
    void unreadableRecordsDisableOnlyTheirOwnSessions() throws Exception {
        subscribeAndDisconnect(persistent(MQTT_5, "intact"), "intact");
        subscribeAndDisconnect(persistent(MQTT_5, "filters"), "filters");
        var server = mqtt.engine.server();
        var storage = server.getStorageManager();
        var filters = MQTTStateManager.serializeState(new MQTTSessionState("filters"), storage.generateID());
        filters.getBodyBuffer().writerIndex(filters.getBodyBuffer().writerIndex() - 6);
        MQTTUtil.sendMessageDirectlyToQueue(
                storage, server.getPostOffice(), filters, server.locateQueue(MQTTUtil.MQTT_SESSION_STORE), null);
        storeRecord(110, record -> record.writeString("truncated"));
        storeRecord(110, record -> {
            record.writeString("will");
            record.writeString(SENDER.secretId());
            List.of(3_600_000L, 0L, mqtt.clock.millis()).forEach(record::writeLong);
            record.writeBoolean(true);
        });
        var packet = "quorummq-unreadable-" + storeRecord(111, record -> {});

        mqtt.engine.restart();

        assertThat(mqtt.engine.broker().unreadableItems())
                .map(item -> item.name() + item.firstIds())
                .containsExactlyInAnyOrder(
                        "truncated[session]", "will[will]", "filters[subscriptions]", packet + "[packet]");
        assertHasPendingMessage(persistent(MQTT_5, "intact"), "intact");
        assertThat(isAccepted(as(SENDER, persistent(MQTT_5, "truncated")))).isFalse();
        assertThat(isAccepted(persistent(MQTT_5, "will"))).isFalse();
        assertThat(isAccepted(as(SENDER, persistent(MQTT_5, "will")))).isTrue();
        var subscriber = mqtt.connect(persistent(MQTT_5, "filters"));
        assertThat(subscriber.isSessionPresent()).isFalse();
        subscriber.subscribe("filters", 1);
        assertThat(subscriber.takeAll("filters")).containsExactly("waiting");
        assertThat(isAccepted(clean(MQTT_5, "truncated"))).isTrue();
        assertThat(isAccepted(clean(MQTT_5, packet))).isTrue();
        assertThat(mqtt.engine.broker().unreadableItems()).isEmpty();
        mqtt.engine.restart();
        assertThat(mqtt.engine.broker().unreadableItems()).isEmpty();
    }

    /** Stores a journal record that begins with the format version and a session id, and returns its id. */
    private static long storeRecord(int type, Consumer<ActiveMQBuffer> rest) throws Exception {
        var storage = mqtt.engine.server().getStorageManager();
        var record = ActiveMQBuffers.dynamicBuffer(64);
        record.writeByte((byte) 1);
        record.writeLong(storage.generateID());
        rest.accept(record);
        var id = storage.generateID();
        storage.getMessageJournal().appendAddRecord(id, (byte) type, ByteBufUtil.getBytes(record.byteBuf()), true);
        return id;
    }

    @Test
    void topicMayHave256Levels() throws Exception {
        var topic = "a/".repeat(255) + "z";

        subscribeAndDisconnect(persistent(MQTT_5, "deep"), topic.substring(2));
        mqtt.connect().publish(topic, "unrouted");

        assertHasPendingMessage(persistent(MQTT_5, "deep"), topic.substring(2));
    }

    @Test
    void sessionOfRemovedCredentialPassesToNextUser() throws Exception {
        var removed = new Credential("AKIDremoved", "secretKeyOfTheRemoved").withFullAccess();
        mqtt.engine.credentials().put(removed.secretId(), removed);
        subscribeAndDisconnect(as(removed, persistent(MQTT_5, "inherited")), "inherited");

        mqtt.engine.credentials().remove(removed.secretId());

        assertHasPendingMessage(persistent(MQTT_5, "inherited"), "inherited");
    }

    @Test
    void sessionsExpireOnTimeAcrossRestart() throws Exception {
        subscribeAndDisconnect(persistent(MQTT_5, "month"), "month");
        subscribeAndDisconnect(
                persistent(MQTT_5, "hour").properties(property(MqttPropertyType.SESSION_EXPIRY_INTERVAL, 3600)),
                "hour");
        mqtt.connect(clean(MQTT_5, "clean-5")).subscribe("clean", 1);
        mqtt.connect(clean(MQTT_3_1_1, "clean-3")).subscribe("clean", 1);

        mqtt.engine.restart();
        assertThat(mqtt.connect(persistent(MQTT_3_1_1, "clean-3")).isSessionPresent())
                .isFalse();
        assertThat(mqtt.hasQueue("hour.hour")).isTrue();
        mqtt.clock.advance(Duration.ofHours(2));

        await().atMost(PATIENCE).until(() -> !mqtt.hasQueue("hour.hour") && !mqtt.hasQueue("clean-5.clean"));
        assertThat(mqtt.connect(as(OTHER, persistent(MQTT_5, "hour"))).isSessionPresent())
                .isFalse();
        assertHasPendingMessage(persistent(MQTT_5, "month"), "month");
    }

    @Test
    void newLeaderPublishesWillsOfClientsThatDoNotReconnect() throws Exception {
        var watcher = mqtt.connect(persistent(MQTT_5, "watcher"));
        watcher.subscribe("gone/#", 1);
        watcher.disconnect();
        mqtt.connect(withWill(clean(MQTT_3_1_1, "lost"), "gone/lost").willRetain(true));
        mqtt.connect(withWill(clean(MQTT_3_1_1, "returning"), "gone/returning"));
        mqtt.connect(withWill(as(SENDER, clean(MQTT_3_1_1, "denied")), "private/denied"));
        mqtt.connect(withWill(persistent(MQTT_3_1_1, "polite"), "gone/polite")).disconnect();
        mqtt.connect(persistent(MQTT_5, "watcher")).subscribe("private/#", 1);

        mqtt.engine.restart();
        mqtt.connect(withWill(clean(MQTT_3_1_1, "returning"), "gone/returning"));
        watcher = mqtt.connect(persistent(MQTT_5, "watcher"));
        assertThat(watcher.takeAll("gone/marker")).isEmpty();
        mqtt.clock.advance(Duration.ofSeconds(91));

        assertThat(watcher.take()).isEqualTo("will of gone/lost");
        // The client's previous will has been processed by the time its connection is accepted.
        mqtt.connect(as(SENDER, clean(MQTT_3_1_1, "denied")));
        assertThat(watcher.takeAll("private/marker")).isEmpty();
        assertThat(watcher.takeAll("gone/marker")).isEmpty();
        assertThat(mqtt.subscriber("gone/lost").take()).isEqualTo("will of gone/lost");
    }

    @Test
    void willIsPublishedOnDropTakeoverAndDisconnectWithReasonCode4() throws Exception {
        var watcher = mqtt.subscriber("ended/#");

        mqtt.connect(withWill(persistent(MQTT_5, "dropped"), "ended/dropped")).close();
        assertThat(watcher.take()).isEqualTo("will of ended/dropped");

        var replaced = mqtt.connect(withWill(clean(MQTT_5, "replaced"), "ended/replaced"));
        mqtt.connect(clean(MQTT_5, "replaced"));
        assertThat(replaced.disconnectReason()).startsWith("0x8E");
        assertThat(watcher.take()).isEqualTo("will of ended/replaced");

        mqtt.connect(withWill(clean(MQTT_5, "asked"), "ended/asked"))
                .send(MqttMessageBuilders.disconnect().reasonCode((byte) 4).build());
        assertThat(watcher.take()).isEqualTo("will of ended/asked");
    }

    @Test
    void delayedWillIsPublishedUnlessClientReconnects() throws Exception {
        var watcher = mqtt.subscriber("delayed/#");
        for (var id : List.of("back", "away")) {
            var client = mqtt.connect(withWill(persistent(MQTT_5, id), "delayed/" + id)
                    .willProperties(property(MqttPropertyType.WILL_DELAY_INTERVAL, 600)));
            client.send(MqttMessageBuilders.disconnect().reasonCode((byte) 4).build());
            assertThat(client.read()).isNull();
        }
        mqtt.connect(persistent(MQTT_5, "back"));
        assertThat(watcher.takeAll("delayed/marker")).isEmpty();

        await().atMost(PATIENCE).until(() -> {
            mqtt.clock.advance(Duration.ofSeconds(601));
            var wills = watcher.takeAll("delayed/marker");
            assertThat(wills).doesNotContain("will of delayed/back");
            return wills.contains("will of delayed/away");
        });
    }

    @Test
    void connectionCloseListenersAreCalled() throws Exception {
        var client = mqtt.connect(clean(MQTT_5, "counted"));
        var isClosed = new AtomicBoolean();
        MQTTStateManager.getInstance(mqtt.engine.server())
                .getConnectedClient("counted")
                .addCloseListener(() -> isClosed.set(true));

        client.close();

        await().atMost(PATIENCE).untilTrue(isClosed);
    }

    private static MqttMessageBuilders.ConnectBuilder withWill(
            MqttMessageBuilders.ConnectBuilder connect, String topic) {
        return connect.willFlag(true)
                .willQoS(MqttQoS.AT_LEAST_ONCE)
                .willTopic(topic)
                .willMessage(("will of " + topic).getBytes(UTF_8));
    }

    private static boolean isAccepted(MqttMessageBuilders.ConnectBuilder connect) throws IOException {
        return mqtt.connect(connect).returnCode() == MqttConnectReturnCode.CONNECTION_ACCEPTED;
    }

    private static void subscribeAndDisconnect(MqttMessageBuilders.ConnectBuilder connect, String topic)
            throws IOException {
        var client = mqtt.connect(connect);
        client.subscribe(topic, 1);
        disconnectWithPendingMessage(client, topic);
    }

    private static void disconnectWithPendingMessage(RawMqttClient subscriber, String topic) throws IOException {
        subscriber.disconnect();
        mqtt.connect().publish(topic, "waiting");
    }

    private static void assertHasPendingMessage(MqttMessageBuilders.ConnectBuilder connect, String topic)
            throws IOException {
        var client = mqtt.connect(connect);
        assertThat(client.isSessionPresent()).isTrue();
        assertThat(client.takeAll(topic)).containsExactly("waiting");
        client.disconnect();
    }
}
