/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.reload;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestTopics;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a configuration revision takes effect in a running engine, and that a restart changes nothing further. */
final class ConfigurationReloadTest {
    private static final String FORCE = "<config-delete-queues>FORCE</config-delete-queues>";
    private static final String DIVERT = "<diverts><divert name='copy'><address>orders</address>"
            + "<forwarding-address>%s</forwarding-address></divert></diverts>";

    @TempDir
    private Path home;

    /** Returns an edit that adds sections to the file and declares queues. */
    private static UnaryOperator<String> with(String sections, String... queues) {
        var addresses = new StringBuilder();
        for (var queue : queues) {
            addresses.append("<address name='%s'><anycast><queue name='%<s'/></anycast></address>".formatted(queue));
        }
        return xml -> xml.replace("<addresses>", sections + "<addresses>" + addresses);
    }

    private static String withSetting(String xml, String setting) {
        return xml.replace("</address-setting>", setting + "</address-setting>");
    }

    private static UnaryOperator<String> granting(String senders, String consumers) {
        return with("""
                <security-settings>
                  <security-setting match="orders">
                    <permission type="send" roles="%s"/>
                    <permission type="consume" roles="%s"/>
                  </security-setting>
                </security-settings>
                """.formatted(senders, consumers), "orders");
    }

    private static Credential login(TestEngine engine, String role) {
        var credential = new Credential("AKID" + role, "secretOf" + role).withRoles(List.of(role));
        engine.credentials().put(credential.secretId(), credential);
        return credential;
    }

    @ParameterizedTest
    @EnumSource(
            value = Protocol.class,
            names = {"CORE", "AMQP"})
    void removedPermissionAppliesToOpenProducersAndConsumersOfThatRoleOnly(Protocol protocol) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.apply(granting("shop", "leaver,stayer"));
            ConnectionFactory factory = protocol == Protocol.CORE
                    ? new ActiveMQConnectionFactory("tcp://127.0.0.1:" + engine.port())
                    : new JmsConnectionFactory("amqp://127.0.0.1:" + engine.port());
            var shop = login(engine, "shop");
            var leaver = login(engine, "leaver");
            var stayer = login(engine, "stayer");
            try (var sending = factory.createConnection(shop.secretId(), shop.secretKey());
                    var leaving = factory.createConnection(leaver.secretId(), leaver.secretKey());
                    var staying = factory.createConnection(stayer.secretId(), stayer.secretKey())) {
                var session = sending.createSession(Session.AUTO_ACKNOWLEDGE);
                var orders = session.createQueue("orders");
                var producer = session.createProducer(orders);
                var isClosed = new CountDownLatch(1);
                leaving.setExceptionListener(failure -> isClosed.countDown());
                leaving.start();
                leaving.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(orders);
                producer.send(session.createTextMessage("prefetched by the leaver"));
                await().until(() -> engine.gate().getDeliveringCount() == 1);
                staying.start();
                var consumer = staying.createSession(Session.AUTO_ACKNOWLEDGE).createConsumer(orders);

                engine.apply(granting("nobody", "stayer"));

                assertThat(isClosed.await(20, TimeUnit.SECONDS)).isTrue();
                assertThat(((TextMessage) consumer.receive(20_000)).getText()).isEqualTo("prefetched by the leaver");
                assertThatThrownBy(() -> producer.send(session.createTextMessage("denied")))
                        .isInstanceOf(JMSException.class);
            }
        }
    }

    @Test
    void changedPermissionsEndWaitingReceives() throws Exception {
        try (var engine = TestEngine.withBrokerXml(home, with("", "orders"))) {
            var waiting = engine.broker().receive(engine.orders(), 1, Duration.ofMinutes(5));

            engine.apply(xml -> xml.replace(
                    "<addresses>", "<security-settings><security-setting match='#'/></security-settings><addresses>"));

            assertThat(now(waiting)).isEmpty();
            assertThat(engine.preview(xml -> xml).risks())
                    .containsExactly("all security settings are removed, so only built-in roles grant access");
        }
    }

    @Test
    void tenantsAndTopicSubscriptionsKeepWhatTheyAdded() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            now(engine.broker().tenants().orElseThrow().create(new Tenant(new TenantName("acme"), Map.of())));
            engine.create(QueueAttributes.DEFAULT);
            var topics = new TestTopics(engine);
            topics.create("news");
            topics.subscribe("news", "all", "orders");

            engine.apply(xml -> withSetting(
                    xml,
                    "<max-delivery-attempts>3</max-delivery-attempts>"
                            + "<send-to-dla-on-no-route>true</send-to-dla-on-no-route>"));

            var ofTenant = engine.server().getAddressSettingsRepository().getMatch("acme.orders");
            assertThat(ofTenant.getMaxDeliveryAttempts()).isEqualTo(3);
            assertThat(ofTenant.getDeadLetterAddress().toString()).isEqualTo("acme.DLQ");
            topics.publish("news", "published");
            assertThat(engine.take("orders", 1)).containsExactly("published");
            assertThat(engine.gate("DLQ").getMessagesAdded()).isZero();
        }
    }

    @Test
    void divertIsAddedChangedAndRemoved() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.apply(with(DIVERT.formatted("first"), "orders", "first", "second"));
            engine.send("one");
            assertThat(engine.preview(with(DIVERT.formatted("second"), "orders", "first", "second"))
                            .faults())
                    .isEmpty();
            engine.apply(with(DIVERT.formatted("second"), "orders", "first", "second"));
            engine.send("two");
            engine.apply(with("", "orders", "first", "second"));
            engine.send("three");
            engine.restart();
            engine.send("four");

            assertThat(engine.take("orders", 4)).containsExactly("one", "two", "three", "four");
            assertThat(engine.take("first", 1)).containsExactly("one");
            assertThat(engine.take("second", 1)).containsExactly("two");
        }
    }

    @Test
    void divertThatWasRemovedWhileTheEngineWasStoppedDoesNotReturn() throws Exception {
        try (var engine = TestEngine.withBrokerXml(home, with(DIVERT.formatted("audit"), "orders", "audit"))) {
            engine.restartWithRevision(xml -> xml.replace("name='copy'", "name='renamed'"));
            engine.send("once");
            assertThat(engine.take("audit", 1)).containsExactly("once");

            engine.restartWithRevision(xml -> xml.replace(DIVERT.formatted("audit"), ""));

            var bindings = engine.server().getPostOffice();
            assertThat(bindings.getBinding(SimpleString.of("copy"))).isNull();
            assertThat(bindings.getBinding(SimpleString.of("renamed"))).isNull();
        }
    }

    @Test
    void bridgeIsStartedAndStopped(@TempDir Path farHome) throws Exception {
        try (var far = TestEngine.withBrokerXml(farHome, with("", "inbox"));
                var near = TestEngine.inMemory(home)) {
            var bridge = """
                    <connectors><connector name="far">tcp://127.0.0.1:%d</connector></connectors>
                    <bridges>
                      <bridge name="out">
                        <queue-name>outbox</queue-name>
                        <forwarding-address>inbox</forwarding-address>
                        <user>%s</user>
                        <password>%s</password>
                        <static-connectors><connector-ref>far</connector-ref></static-connectors>
                      </bridge>
                    </bridges>
                    """.formatted(far.port(), TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
            assertThat(near.preview(with(bridge)).faults())
                    .singleElement()
                    .asString()
                    .contains("queue outbox");

            near.apply(with(bridge, "outbox"));
            near.sendTo("outbox", "bridged", Duration.ZERO);
            assertThat(far.take("inbox", 1)).containsExactly("bridged");

            near.apply(with("", "outbox"));
            assertThat(near.server().getClusterManager().getBridges()).isEmpty();
            near.restart();
            assertThat(near.server().getClusterManager().getBridges()).isEmpty();
        }
    }

    @Test
    void queueIsDeletedOnlyByPolicyAndThePreviewSaysSo() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.create("ofClient", QueueAttributes.DEFAULT);
            engine.apply(with("", "orders"));
            engine.send("one", "two");
            await().until(() -> engine.gate().getMessageCount() == 2);

            var kept = engine.preview(xml -> xml);
            var deleted = engine.preview(xml -> withSetting(xml, FORCE));

            assertThat(kept.risks()).isEmpty();
            assertThat(kept.warnings()).singleElement().asString().startsWith("queue orders is no longer declared");
            assertThat(deleted.risks()).containsExactly("queue orders is deleted with all its messages (now 2)");
            assertThat(engine.gate()).isNotNull();

            engine.apply(xml -> withSetting(xml, FORCE));

            assertThat(engine.gate()).isNull();
            assertThat(engine.gate("ofClient")).isNotNull();
            assertThat(engine.engine().reloader().failures()).isEmpty();
        }
    }

    @Test
    void previewReportsALegacyDeclarationThatTheNextStartWouldDelete() throws Exception {
        var legacy = with("<queues><queue name='old'><address>old</address></queue></queues>");
        try (var engine = TestEngine.withBrokerXml(home, legacy)) {
            assertThat(engine.preview(xml -> xml).risks()).isEmpty();
            assertThat(engine.preview(xml -> withSetting(xml, FORCE)).risks())
                    .singleElement()
                    .asString()
                    .startsWith("queue old is deleted with all its messages at every failover");

            engine.restartWithRevision(xml -> withSetting(xml, FORCE));

            assertThat(engine.server().locateQueue(SimpleString.of("old"))).isNull();
        }
    }

    @Test
    void previewReportsSettingsThatDropMessagesAndDeclarationsThatConflict() throws Exception {
        try (var engine = TestEngine.withBrokerXml(home, with("", "orders"))) {
            var dropping = engine.preview(xml -> xml.replace(
                    "<queue name='orders'/>", "<queue name='orders' ring-size='5' purge-on-no-consumers='true'/>"));
            var moved = engine.preview(xml -> xml.replace("<address name='orders'>", "<address name='other'>"));
            var withoutDeadLetters =
                    engine.preview(xml -> withSetting(xml, FORCE).replace("<queue name=\"DLQ\"/>", ""));

            assertThat(dropping.risks())
                    .filteredOn(risk -> risk.startsWith("queue orders "))
                    .hasSize(2);
            assertThat(moved.faults()).singleElement().asString().contains("exists on address orders");
            assertThat(withoutDeadLetters.faults()).singleElement().asString().contains("dead-letter-address");
        }
    }
}
