/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.thread.Threads;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.BridgeConfiguration;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.persistence.config.PersistedAddressSettingJSON;
import org.apache.activemq.artemis.core.persistence.config.PersistedBridgeConfiguration;
import org.apache.activemq.artemis.core.persistence.config.PersistedConnector;
import org.apache.activemq.artemis.core.persistence.config.PersistedDivertConfiguration;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.PersistentQueueBindingEncoding;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores definitions that the engine cannot read, as another version of it or of a library might have. */
@Tag("slow")
final class UnreadableDefinitionsTest {
    private static final String INVALID = "color = = 'red'";

    private TestEngine engine;
    private TestTopics topics;

    @BeforeEach
    void start(@TempDir Path home) {
        engine = TestEngine.paging(home);
        topics = new TestTopics(engine);
    }

    @AfterEach
    void everyItemIsGoneForGood() {
        try {
            assertThat(reported()).isEmpty();
            engine.restart();
            assertThat(reported()).isEmpty();
        } finally {
            engine.close();
        }
    }

    @Test
    void updateReplacesAnUnreadableFilterForGood() throws Exception {
        engine.create();
        storeFilter("orders", INVALID);
        engine.restart();
        var update = QueueConfiguration.of("orders");

        assertThatThrownBy(() -> server().updateQueue(update.setFilterString("a = = 1")))
                .hasMessageContaining("a = = 1");
        assertThat(server().locateQueue("orders").getFilter().getFilterString().toString())
                .isEqualTo(INVALID);
        server().updateQueue(update.setFilterString("a IS NULL"));

        engine.send("accepted");
        engine.restart();
        assertThat(server().locateQueue("orders").getFilter().getFilterString().toString())
                .isEqualTo("a IS NULL");
    }

    @Test
    void queueWithUnreadableFilterKeepsItsMessagesAndRejectsNewOnes() throws Exception {
        engine.create();
        engine.send("kept");
        storeFilter("orders", INVALID);

        engine.restart();

        assertThat(reported()).containsExactly("filter orders [queue]");
        try (var clients = new ProtocolTestClients(engine)) {
            for (var protocol : List.of(Protocol.CORE, Protocol.AMQP)) {
                assertThatThrownBy(() -> clients.send(protocol, "orders", "lost"))
                        .hasMessageContaining("stored filter of queue orders");
            }
            assertThat(clients.receive(Protocol.CORE, "orders")).isEqualTo("kept");
        }
        server().destroyQueue(SimpleString.of("orders"), null, false, true, false);
        engine.create();
        engine.send("accepted");
    }

    @Test
    void subscriptionWithUnreadableFilterIsPausedWithEveryMessageAndDeepFilterKeepsWorking() throws Exception {
        var filters = Map.of(
                "invalid",
                INVALID,
                "deep",
                "(".repeat(3_000) + "a IS NULL" + ")".repeat(3_000),
                "overflowing",
                "1" + "+1".repeat(100_000) + " > 0");
        topics.create("news");
        for (var name : filters.keySet()) {
            server().createQueue(QueueConfiguration.of(name).setAddress("news").setRoutingType(RoutingType.MULTICAST));
        }
        topics.publish("news", "before");
        for (var filter : filters.entrySet()) {
            storeFilter(filter.getKey(), filter.getValue());
        }

        engine.restart();
        // The publisher's thread matches the filters. Whether one overflows a large stack depends on the compiler.
        var publish = new FutureTask<>(() -> topics.publish("news", "after"), null);
        Threads.startWithStack("publisher", 1 << 20, publish);
        publish.get();

        assertThat(reported()).containsExactlyInAnyOrder("filter invalid [queue]", "filter overflowing [queue]");
        assertThat(server().queueQuery(SimpleString.of("invalid"))
                        .getFilterString()
                        .toString())
                .isEqualTo(INVALID);
        for (var name : filters.keySet()) {
            await().until(() -> server().locateQueue(name).getMessageCount() == 2);
            await().until(() -> server().locateQueue(name).isPersistedPause() != name.equals("deep"));
            server().destroyQueue(SimpleString.of(name));
        }
    }

    @Test
    void settingsOfManagementClientsAreReportedAndCanBeRemoved() throws Exception {
        engine.create();
        var storage = server().getStorageManager();
        storage.storeDivertConfiguration(new PersistedDivertConfiguration(new DivertConfiguration()
                .setName("away")
                .setAddress("orders")
                .setForwardingAddress("DLQ")
                .setExclusive(true)
                .setFilterString(INVALID)));
        storage.storeConnector(new PersistedConnector("self", "tcp://127.0.0.1:" + engine.port()));
        storage.storeConnector(new PersistedConnector("odd", "no url"));
        storage.storeBridgeConfiguration(new PersistedBridgeConfiguration(new BridgeConfiguration()
                .setName("over")
                .setQueueName("orders")
                .setForwardingAddress("DLQ")
                .setStaticConnectors(List.of("self"))
                .setFilterString(INVALID)));
        storage.storeAddressSetting(new PersistedAddressSettingJSON(SimpleString.of("a"), new AddressSettings(), "{"));
        storage.storeAddressSetting(
                new PersistedAddressSettingJSON(SimpleString.of("#.b"), new AddressSettings(), "{}"));

        engine.restart();

        assertThat(reported())
                .containsExactlyInAnyOrder(
                        "record away [divert]",
                        "record odd [connector]",
                        "record over [bridge]",
                        "record a [address-setting]",
                        "record #.b [address-setting]");
        assertThatThrownBy(() -> engine.send("bypassing")).hasStackTraceContaining("stored filter of divert away");
        var control = server().getActiveMQServerControl();
        control.destroyDivert("away");
        control.destroyBridge("over");
        control.removeConnector("odd");
        control.removeAddressSettings("a");
        control.removeAddressSettings("#.b");
        engine.send("accepted");
    }

    @Test
    void queueWithUnreadableAttributesIsPausedAndKeepsItsMessagesForReplay() throws Exception {
        var attributes = QueueAttributes.DEFAULT.withRewind(Duration.ofHours(1));
        var before = Instant.now().minusSeconds(1);
        engine.create(attributes);
        engine.create("idle", QueueAttributes.DEFAULT);
        engine.send("consumed");
        engine.take("orders", 1);
        engine.send("kept");
        change("quorummq.queue", "orders", record -> "{");
        change("quorummq.queue", "idle", record -> "{}");

        engine.restart();

        assertThat(engine.broker().queues()).map(queue -> queue.name().value()).contains("orders", "idle");
        assertThat(reported())
                .containsExactlyInAnyOrder("record orders [queue-attributes]", "record idle [queue-attributes]");
        assertThat(engine.gate().isPaused()).isTrue();
        now(engine.broker().delete(engine.find("idle")));
        now(engine.broker().update(engine.orders(), attributes));
        now(engine.broker().management("").setPaused("orders", false));
        now(engine.broker().rewind(engine.orders(), before));
        assertThat(engine.take("orders", 2)).containsExactlyInAnyOrder("consumed", "kept");
    }

    @Test
    void unreadableSubscriptionKeepsItsMessagesForItsSuccessor() throws Exception {
        engine.create();
        var topic = topics.create("news");
        topics.subscribe("news", "healthy", "orders");
        var hook = topics.subscribeHttp("news", "hook");
        var nameless = topics.subscribeHttp("news", "nameless");
        topics.publish("news", "before");
        change("quorummq.subscription", hook.id(), record -> record.replace("\"format\"", "\"other\""));
        change("quorummq.subscription", nameless.id(), record -> record.substring(0, record.length() - 1));
        change("quorummq.topic", "news", record -> "{");

        engine.restart();
        topics.publish("news", "meanwhile");

        assertThat(reported())
                .containsExactlyInAnyOrder(
                        "record news [subscription hook, topic-attributes]",
                        "record %s [subscription %s]".formatted(nameless.id(), nameless.id()));
        assertThat(engine.broker().unreadableItems()).asString().doesNotContain("signed");
        assertThat(engine.take("orders", 2)).containsExactly("before", "meanwhile");
        topics.create("other");
        assertThat(topics.subscribeHttp("other", nameless.id()).id()).isNotEqualTo(nameless.id());
        var successor = topics.subscribeHttp("news", "hook");
        topics.publish("news", "after");
        await().untilAsserted(() ->
                assertThat(topics.pendingBodies(successor)).containsExactly("before", "meanwhile", "after"));
        now(engine.broker().topics().delete(topics.subscribeHttp("news", nameless.id())));
        now(engine.broker().topics().update(topic, topic.maxMessageBytes(), false));
    }

    private void storeFilter(String queue, String text) throws Exception {
        var config = server().locateQueue(queue).getQueueConfiguration().setFilterString(text);
        server().getStorageManager()
                .getBindingsJournal()
                .appendUpdateRecord(
                        config.getId(),
                        JournalRecordIds.QUEUE_BINDING_RECORD,
                        new PersistentQueueBindingEncoding(config),
                        true);
    }

    private void change(String kind, String key, UnaryOperator<String> edit) throws Exception {
        var records = new KeyValueRecords(kind, server()::getStorageManager);
        records.store(key, edit.apply(records.find(key).orElseThrow()));
    }

    private List<String> reported() {
        return engine.broker().unreadableItems().stream()
                .map(item -> item.kind().label() + " " + item.name() + " " + item.firstIds())
                .toList();
    }

    private EngineServer server() {
        return engine.engine().server();
    }
}
