/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.tenant.ConsumerTracker;
import io.quorummq.core.artemis.tenant.TenantRecords;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.thread.Threads;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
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
import org.apache.activemq.artemis.core.persistence.config.PersistedKeyValuePair;
import org.apache.activemq.artemis.core.persistence.config.PersistedSecuritySetting;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.PersistentQueueBindingEncoding;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            session.createProducer(session.createQueue("orders")).send(session.createTextMessage("lost"));
            assertThatThrownBy(session::commit).hasMessageContaining("stored filter of queue orders");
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
        assertThatThrownBy(() -> engine.send("bypassing"))
                .isInstanceOfSatisfying(
                        CmqException.class, e -> assertThat(e.error()).isEqualTo(CmqError.TOO_MANY_MESSAGES))
                .hasMessageContaining("stored filter of divert away");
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
        var attributes = QueueAttributes.DEFAULT.with(QueueAttribute.REWIND, 3600);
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
        var truncated = topics.subscribeHttp("news", "truncated");
        topics.publish("news", "before");
        change("quorummq.subscription", hook.id(), record -> record.replace("\"format\"", "\"other\""));
        change("quorummq.subscription", truncated.id(), record -> record.substring(0, record.length() - 1));
        change("quorummq.topic", "news", record -> "{");

        engine.restart();
        topics.publish("news", "meanwhile");

        assertThat(reported())
                .singleElement()
                .asString()
                .contains("record news", "subscription hook", "subscription truncated", "topic-attributes");
        assertThat(engine.broker().unreadableItems()).asString().doesNotContain("signed");
        assertThat(engine.take("orders", 2)).containsExactly("before", "meanwhile");
        topics.create("other");
        assertThat(topics.subscribeHttp("other", "truncated").id()).isNotEqualTo(truncated.id());
        var successor = topics.subscribeHttp("news", "hook");
        topics.publish("news", "after");
        await().untilAsserted(() ->
                assertThat(topics.pendingBodies(successor)).containsExactly("before", "meanwhile", "after"));
        var unfiltered = topics.subscribeHttp("news", "truncated");
        await().untilAsserted(() ->
                assertThat(topics.pendingBodies(unfiltered)).containsExactly("before", "meanwhile", "after"));
        now(engine.broker().topics().delete(unfiltered));
        now(engine.broker().topics().update(topic, topic.maxMessageBytes(), false));
    }

    @Test
    void unreadableQueueSubscriptionGetsEveryConfirmedPublish() throws Exception {
        engine.create();
        engine.create("reds", QueueAttributes.DEFAULT);
        topics.create("news");
        var undated = topics.subscribe("news", "undated", "orders");
        var aimless = topics.subscribe("news", "aimless", "reds", "red");
        change("quorummq.subscription", undated.id(), record -> record.replace("created", "other"));
        change("quorummq.subscription", aimless.id(), record -> record.replace("queue", "other"));

        engine.restart();

        topics.publish("news", "blue", "blue");
        assertThatThrownBy(() -> topics.publish("news", "lost", "red")).hasStackTraceContaining(aimless.id());

        store("quorummq.subscription", aimless.id(), "?");
        engine.restart();

        try (var connection = engine.core();
                var session = connection.createSession()) {
            var producer = session.createProducer(session.createTopic("news"));
            assertThatThrownBy(() -> producer.send(session.createTextMessage("lost")))
                    .hasMessageContaining(aimless.id());
        }
        topics.subscribe("news", aimless.id(), "reds", "red");
        topics.publish("news", "red", "red");
        assertThat(engine.take("orders", 2)).containsExactly("blue", "red");
        assertThat(engine.take("reds", 1)).containsExactly("red");
        now(engine.broker().topics().delete(undated));
    }

    @Test
    void unreadableNumbersKeepTheMessagesOfTheirQueue() throws Exception {
        var id = server().createQueue(QueueConfiguration.of("orders").setRoutingType(RoutingType.ANYCAST))
                .getID();
        engine.send("kept");
        for (var kind : List.of("paused", "ack-timeout", "cleared", "created")) {
            store("quorummq." + kind, id.toString(), "?");
        }
        store("quorummq.spelling", "ORDERS", "?");
        store("quorummq.consumer-login", "AKIDgone orders", "?");

        engine.restart();

        assertThat(engine.gate().isPaused()).isTrue();
        assertThat(engine.gate().clearedBelow()).isZero();
        await().untilAsserted(() -> assertThat(engine.broker().unreadableItems())
                .map(item -> item.name() + " " + item.count())
                .containsExactly("orders 5"));
        now(engine.broker().management("").setPaused("orders", false));
        assertThat(engine.take("orders", 1)).containsExactly("kept");
        now(engine.broker().delete(engine.orders()));
        ((ConsumerTracker) tenants().consumerLogins()).sweep();
        await().until(() -> reported().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"acme, acme", "default, default", "Invalid, default"})
    void tenantWithUnreadableRecordIsOutOfReachUntilItIsCreatedAgain(String key, String disabled) throws Exception {
        var name = new TenantName(disabled);
        for (var tenant : List.of("acme", "other")) {
            now(tenants().create(new Tenant(new TenantName(tenant), Map.of())));
        }
        engine.credentials()
                .put(
                        "AKIDown",
                        new Credential("AKIDown", "secret").withFullAccess().withTenant(name.value()));
        var operator = TestEngine.CREDENTIAL.secretId();
        var address = name.addressOf("declared");
        engine.restart(xml -> xml.replace(
                        "<addresses>",
                        "<addresses><address name='%s'><anycast><queue name='%<s'/></anycast></address>"
                                .formatted(address))
                .replace("</address-setting>", "<config-delete-queues>FORCE</config-delete-queues></address-setting>"));
        try (var clients = new ProtocolTestClients(engine)) {
            clients.send(Protocol.CORE, address, "kept");
        }
        store(TenantRecords.KIND, key, "2 of a later format");

        engine.restart();

        var service = new CmqQueueService(() -> Optional.of(engine.broker()), Limits.DEFAULT);
        assertThat(reported()).containsExactly("record " + name + " [tenant]");
        assertThat(server().locateQueue(address).isPaused()).isTrue();
        assertThatThrownBy(() -> service.as("AKIDown")).hasMessageContaining("is disabled");
        assertThatThrownBy(() -> now(tenants().change(name, known -> known.with(Map.of()))))
                .hasMessageContaining("is disabled");
        assertThatThrownBy(() -> now(tenants().ownership().drop(new Tenant(name, Map.of()))))
                .hasMessageContaining("is disabled");
        if (name.isDefault()) {
            assertThatThrownBy(engine::amqp).isInstanceOf(JMSException.class);
        } else {
            assertThat(List.of("AKIDown", operator)).noneMatch(user -> mayConsume(user, address));
        }
        assertThat(service.as(operator, Optional.of(new TenantName("other")))
                        .tenant()
                        .value())
                .isEqualTo("other");

        now(service.asTenantManager(operator, Optional.empty())
                .tenantDirectory()
                .create(new Tenant(name, Map.of()), OptionalInt.empty()));
        engine.restart();

        try (var clients = new ProtocolTestClients(engine)) {
            assertThat(clients.receive(Protocol.CORE, address)).isEqualTo("kept");
        }
    }

    @Test
    void unreadableSecuritySettingGrantsNothingOnItsAddresses() throws Exception {
        var control = server().getActiveMQServerControl();
        var readers = "{\"consume\": [\"reader\"]}";
        for (var match : List.of("#", "pay.x.#", "*.y.secret")) {
            control.addSecuritySettings(match, readers);
        }
        for (var match : List.of("staff", "pay.#.secret")) {
            server().getStorageManager()
                    .storeSecuritySetting(new PersistedSecuritySetting(
                            match, "boss", "boss", "", "", "", "", null, "", "", "", "", ""));
        }
        var addresses = List.of("news", "staff", "pay.secret", "pay.x.secret", "pay.y.secret");
        Predicate<String> isGranted =
                address -> !server().getSecurityRepository().getMatch(address).isEmpty();

        engine.restart();

        assertThat(reported())
                .containsExactlyInAnyOrder("record staff [security-setting]", "record pay.#.secret [security-setting]");
        assertThat(addresses).filteredOn(isGranted).containsExactly("news");

        server().getActiveMQServerControl().addSecuritySettings("staff", readers);
        server().getActiveMQServerControl().removeSecuritySettings("pay.#.secret");
        assertThat("staff").matches(isGranted);
        engine.restart();
        assertThat(addresses).allMatch(isGranted);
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
        var stored =
                server().getStorageManager().getPersistedKeyValuePairs(kind).get(key);
        store(kind, key, edit.apply(stored.getValue()));
    }

    private void store(String kind, String key, String value) throws Exception {
        server().getStorageManager().storeKeyValuePair(new PersistedKeyValuePair(kind, key, value));
    }

    private Tenants tenants() {
        return engine.broker().tenants().orElseThrow();
    }

    private boolean mayConsume(String user, String address) {
        return CredentialSecurityManager.of(server())
                .missingPermission(user, SimpleString.of(address), CheckType.CONSUME)
                .isEmpty();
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
