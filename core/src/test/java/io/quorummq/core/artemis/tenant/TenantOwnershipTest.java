/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.MisroutedException;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.TenantOwnership;
import io.quorummq.core.tenant.Tenants;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.BridgeConfiguration;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs the engines of shards 0 and 1 in one process. Tenant near lives on shard 0, and tenant far on shard 1. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TenantOwnershipTest {
    private static final TenantName NEAR = new TenantName("near");
    private static final TenantName FAR = new TenantName("far");
    private static final Credential OF_NEAR =
            new Credential("AKIDnear", "secret").withFullAccess().withTenant("near");
    private static final Credential OF_FAR =
            new Credential("AKIDfar", "secret").withFullAccess().withTenant("far");
    private static final String OPERATOR = TestEngine.CREDENTIAL.secretId();
    private static final String HINT =
            "address far.stray belongs to tenant far, which lives on another shard; log in with a"
                    + " credential of that tenant, or use one with --near far.stray";

    private static final String DECLARATIONS = """
            <jmx-management-enabled>true</jmx-management-enabled>
            <connectors><connector name="self">vm://8</connector></connectors>
            <queues>
              <queue name="far.legacy"><address>far.legacy</address></queue>
            </queues>
            <diverts>
              <divert name="of-default"><address>in</address><forwarding-address>DLQ</forwarding-address></divert>
              <divert name="of-far"><address>far.in</address><forwarding-address>far.out</forwarding-address></divert>
              <divert name="across"><address>far.in</address><forwarding-address>DLQ</forwarding-address></divert>
            </diverts>
            <bridges>
              <bridge name="far-bridge">
                <queue-name>outgoing</queue-name>
                <static-connectors><connector-ref>self</connector-ref></static-connectors>
              </bridge>
            </bridges>
            <addresses>
              <address name="far.out"><anycast><queue name="outgoing"/></anycast></address>
              <address name="near.declared"><anycast><queue name="near.declared"/></anycast></address>
            """;

    private TestEngine first;
    private TestEngine second;

    @BeforeAll
    void open(@TempDir Path firstHome, @TempDir Path secondHome) {
        first = TestEngine.inMemory(firstHome);
        second = TestEngine.inMemory(secondHome).asShard(1);
        now(tenants(first).create(new Tenant(NEAR, Map.of(Quota.QUEUES, 9L))));
        now(tenants(first).create(new Tenant(FAR, Map.of()).onShard(1)));
        now(ownership(second).adopt(tenants(first).get(FAR)));
        for (var engine : List.of(first, second)) {
            engine.credentials().put(OF_NEAR.secretId(), OF_NEAR);
            engine.credentials().put(OF_FAR.secretId(), OF_FAR);
            engine.restart(xml -> RawProducer.withProtocols(xml)
                    .replace("<addresses>", DECLARATIONS)
                    .replace("<acceptors>", "<acceptors><acceptor name='local'>vm://7</acceptor>"));
        }
    }

    @AfterAll
    void close() {
        second.close();
        first.close();
    }

    @Test
    void eachEngineDeploysOnlyTheDeclarationsOfItsOwnTenants() {
        assertThat(bindings(first))
                .contains("DLQ", "of-default", "near.declared", "near.DLQ")
                .doesNotContain("far.legacy", "outgoing", "of-far", "across", "far.DLQ");
        assertThat(bindings(second))
                .contains("far.legacy", "outgoing", "of-far", "far.DLQ")
                .doesNotContain("DLQ", "of-default", "across", "near.declared", "near.DLQ");
        assertThat(first.server().getConfiguration().getBridgeConfigurations()).isEmpty();
        assertThat(second.server().getConfiguration().getBridgeConfigurations())
                .extracting(BridgeConfiguration::getName)
                .containsExactly("far-bridge");
    }

    @Test
    void recordNamesItsOwnerUnlessThatIsShardZero() {
        var stored = first.server().getStorageManager().getPersistedKeyValuePairs(TenantRecords.KIND);

        assertThat(stored.get("near").getValue()).matches("1 created=\\d+ maxQueues=9");
        assertThat(stored.get("far").getValue()).matches("1 created=\\d+ shard=1");
        assertThat(TenantRecords.withOwner(stored.get("near").getValue(), 2))
                .isEqualTo(stored.get("near").getValue() + " shard=2");
    }

    @Test
    void statisticsCoverOnlyOwnedTenants() {
        assertThat(tenants(first).statistics(any -> true))
                .extracting(statistics -> statistics.tenant().name())
                .containsExactly(TenantName.DEFAULT, NEAR);
        assertThat(tenants(second).statistics(any -> true))
                .extracting(statistics -> statistics.tenant().name())
                .contains(FAR)
                .doesNotContain(TenantName.DEFAULT);
    }

    @Test
    void ownerServesQueuesDelaysAndTemporaryQueuesOfItsTenant() throws Exception {
        for (var factory : factories(second)) {
            try (var connection = logIn(factory, OF_FAR)) {
                var session = connection.createSession();
                for (var queue : List.of(session.createQueue("far.orders"), session.createTemporaryQueue())) {
                    var producer = session.createProducer(queue);
                    producer.send(session.createTextMessage("now"));
                    producer.setDeliveryDelay(Duration.ofDays(1).toMillis());
                    producer.send(session.createTextMessage("later"));

                    assertThat(session.createConsumer(queue).receive(10_000).getBody(String.class))
                            .isEqualTo("now");
                }
            }
        }
    }

    @Test
    void misroutedLoginLosesItsConnectionWithoutAnAuthenticationFailure() {
        var notYetKnown = new Credential("AKIDnew", "secret").withFullAccess();
        Map.of(first, List.of(OF_FAR), second, List.of(OF_NEAR, TestEngine.CREDENTIAL, notYetKnown))
                .forEach((engine, users) -> users.forEach(user -> factories(engine)
                        .forEach(factory -> assertThatThrownBy(() -> logIn(factory, user))
                                .isInstanceOf(JMSException.class)
                                .isNotInstanceOf(JMSSecurityException.class))));

        factories(second)
                .forEach(factory -> assertThatThrownBy(() -> logIn(factory, new Credential("AKIDfar", "wrong")))
                        .isInstanceOf(JMSSecurityException.class));
    }

    @Test
    void misroutedRequestFailsWithItsOwnException() {
        assertThatThrownBy(() -> queues(first).as(OF_FAR.secretId())).isInstanceOf(MisroutedException.class);
        assertThatThrownBy(() -> queues(first).as(OPERATOR, Optional.of(FAR))).isInstanceOf(MisroutedException.class);
        assertThatThrownBy(() -> queues(second).as(OF_NEAR.secretId())).isInstanceOf(MisroutedException.class);
        assertThatThrownBy(() -> queues(second).as(OPERATOR)).isInstanceOf(MisroutedException.class);
        assertThatThrownBy(() -> queues(second).as("AKIDnew")).isInstanceOf(MisroutedException.class);
        assertThatThrownBy(() -> now(tenants(first).change(FAR, known -> known)))
                .hasCauseInstanceOf(MisroutedException.class);
    }

    @Test
    void operatorActsForATenantOnADataShard() {
        var queues = queues(second).as(OPERATOR, Optional.of(FAR));

        now(queues.create(new QueueName("by-operator"), AttributeChanges.none()));

        assertThat(bindings(second)).contains("far.by-operator");
    }

    @Test
    void operatorIsToldHowToReachATenantOfAnotherShard() throws Exception {
        for (var factory : factories(first)) {
            try (var connection = logIn(factory, TestEngine.CREDENTIAL)) {
                var session = connection.createSession();

                assertThat(errorsOf(session, "far.stray")).allMatch(error -> error.contains(HINT));
                assertThatThrownBy(() -> session.createProducer(session.createQueue("far.stray")))
                        .isInstanceOf(InvalidDestinationException.class);
            }
        }
        for (var frame :
                List.of(RawProducer.stompSend("far.stray", "lost"), "SUBSCRIBE\nid:1\ndestination:far.stray\n\n\0")) {
            try (var client = RawProducer.stomp(first)) {
                client.write(frame);
                assertThat(client.readStompFrame()).startsWith("ERROR").contains(HINT);
            }
        }
        try (var client = new RawMqttClient(first, RawMqttClient.clean(MqttVersion.MQTT_5, "operator"))) {
            client.send(MqttMessageBuilders.subscribe()
                    .messageId(1)
                    .addSubscription(MqttQoS.AT_LEAST_ONCE, "far/stray")
                    .build());
            var ack = (MqttSubAckMessage) client.read();
            assertThat(ack.payload().reasonCodes()).containsExactly(0x87);
            assertThat(ack.idAndPropertiesVariableHeader().properties().listAll())
                    .singleElement()
                    .satisfies(reason -> assertThat(reason.value()).isEqualTo(HINT));

            client.send(RawMqttClient.message("far/stray", 1, "lost").build());
            assertThat(client.disconnectReason()).contains(HINT);
        }
    }

    @Test
    void otherUsersDoNotLearnThatATenantIsOnAnotherShard() throws Exception {
        var user = new Credential("AKIDplain", "secret");
        first.credentials().put(user.secretId(), user);
        for (var factory : factories(first)) {
            try (var connection = logIn(factory, user)) {
                var session = connection.createSession();

                assertThat(errorsOf(session, "far.stray"))
                        .map(error -> error.replace("far.stray", "near.stray"))
                        .isEqualTo(errorsOf(session, "near.stray"))
                        .noneMatch(error -> error.equals("null"));
            }
        }
    }

    @Test
    void sendToATenantOfAnotherShardFailsItsTransaction() throws Exception {
        try (var connection = first.amqp()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);

            assertThatThrownBy(() -> {
                        session.createProducer(null).send(session.createQueue("far.stray"), session.createMessage());
                        session.commit();
                    })
                    .isInstanceOf(JMSException.class)
                    .hasMessageContaining(HINT);
        }
    }

    /** A core client gets no response when it restores a consumer, and would otherwise wait forever. */
    @Test
    void restoredConsumerOfATenantThatHasLeftIsClosed() throws Exception {
        var leaving = new TenantName("leaving");
        now(tenants(first).create(new Tenant(leaving, Map.of())));
        var url = "tcp://127.0.0.1:" + first.port() + "?reconnectAttempts=-1&retryInterval=10";
        try (var connection = logIn(new ActiveMQConnectionFactory(url), TestEngine.CREDENTIAL)) {
            var session = ((ActiveMQSession) connection.createSession()).getCoreSession();
            session.createQueue(QueueConfiguration.of("leaving.orders").setDurable(false));
            var consumer = session.createConsumer("leaving.orders");

            now(ownership(first).assign(leaving, 2));
            first.restart();

            await().atMost(Duration.ofSeconds(60)).until(consumer::isClosed);
        }
    }

    @Test
    void nobodyCreatesAnAddressOfAnotherShard() throws Exception {
        var server = first.server();
        var stray = SimpleString.of("far.stray");
        var divert = new DivertConfiguration().setName("new").setAddress("in").setForwardingAddress("far.stray");

        assertThatThrownBy(() -> server.addAddressInfo(new AddressInfo(stray, RoutingType.ANYCAST)))
                .hasMessageContaining("far.stray belongs to a tenant on another shard");
        assertThatThrownBy(() -> server.deployDivert(divert)).hasMessageContaining("another shard");
        assertThatThrownBy(() -> second.server().createQueue(QueueAddress.queue(SimpleString.of("orders"))))
                .hasMessageContaining("another shard");
        assertThat(server.getAddressInfo(stray)).isNull();
    }

    @Test
    void adoptionKeepsChangedLimitsAndReportsAMove() {
        var tenant = new Tenant(new TenantName("moving"), Map.of(), 10, 1);
        now(ownership(second).adopt(tenant));
        now(tenants(second).change(tenant.name(), known -> known.with(Map.of(Quota.QUEUES, 3L))));
        now(ownership(second).assign(tenant.name(), 2));
        second.restart();

        assertThat(now(ownership(second).adopt(tenant)))
                .contains(new Tenant(tenant.name(), Map.of(Quota.QUEUES, 3L), 10, 2));
        assertThatThrownBy(() -> now(ownership(second).drop(tenant))).hasCauseInstanceOf(MisroutedException.class);
    }

    @Test
    void delayedCommandsNeitherResurrectATenantNorDropItsSuccessor() {
        var tenant = new Tenant(new TenantName("short"), Map.of(), 10, 1);
        var successor = new Tenant(tenant.name(), Map.of(), 20, 1);
        now(ownership(second).adopt(tenant));
        now(ownership(second).drop(tenant));
        second.restart();

        assertThat(now(ownership(second).adopt(tenant))).isEmpty();
        assertThat(bindings(second)).doesNotContain("short.DLQ");

        assertThat(now(ownership(second).adopt(successor))).contains(successor);
        now(ownership(second).drop(tenant));
        assertThat(now(ownership(second).adopt(tenant))).isEmpty();
        assertThat(ownership(second).find(tenant.name())).contains(successor);
    }

    @Test
    void tenantWithQueuesIsNotDropped() {
        assertThatThrownBy(() -> now(ownership(second).drop(tenants(first).get(FAR))))
                .hasMessageContaining("an empty tenant");
    }

    /** Returns the outcome of each way to use a destination. */
    private static List<String> errorsOf(Session session, String name) {
        return Stream.<ThrowingCallable>of(
                        () -> session.createProducer(session.createQueue(name)),
                        () -> session.createProducer(session.createTopic(name)),
                        () -> session.createProducer(null).send(session.createQueue(name), session.createMessage()),
                        () -> session.createConsumer(session.createQueue(name)),
                        () -> session.createConsumer(session.createTopic(name)))
                .map(use -> String.valueOf(catchThrowable(use)))
                .toList();
    }

    private static Tenants tenants(TestEngine engine) {
        return engine.broker().tenants().orElseThrow();
    }

    private static TenantOwnership ownership(TestEngine engine) {
        return tenants(engine).ownership();
    }

    private static CmqQueueService queues(TestEngine engine) {
        return new CmqQueueService(() -> Optional.of(engine.broker()), Limits.DEFAULT);
    }

    private static List<String> bindings(TestEngine engine) {
        return engine.server()
                .getPostOffice()
                .getAllBindings()
                .map(binding -> binding.getUniqueName().toString())
                .toList();
    }

    private static List<ConnectionFactory> factories(TestEngine engine) {
        return List.of(
                new ActiveMQConnectionFactory("tcp://127.0.0.1:" + engine.port()),
                new JmsConnectionFactory("amqp://127.0.0.1:" + engine.port()));
    }

    private static Connection logIn(ConnectionFactory factory, Credential user) throws JMSException {
        var connection = factory.createConnection(user.secretId(), user.secretKey());
        connection.start();
        return connection;
    }
}
