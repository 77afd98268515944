/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.tenant.TestRanges;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.JmsTemporaryQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the clients of shard 0 are told about the names with the prefix {@code orders}, which are on shard 1. */
final class RemoteNamesTest {
    private static final String HINT =
            "orders is on shard 1, and this login is served by shard 0: use a credential with --near orders";
    private static final TenantName ACME = new TenantName("acme");
    private static final Credential APP =
            new Credential("app", "key").withFullAccess().withTenant("acme");

    private static TestEngine engine;

    @BeforeAll
    static void start(@TempDir Path home) {
        engine = TestEngine.withBrokerXml(home, RawProducer::withProtocols);
        engine.credentials().put(APP.secretId(), APP);
        move(new Tenant(ACME, Map.of(), 1, 0), "orders");
        move(tenants().get(TenantName.DEFAULT), "orders");
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    private static Tenants tenants() {
        return engine.broker().tenants().orElseThrow();
    }

    private static void move(Tenant tenant, String prefix) {
        TestRanges.store(tenants(), TestRanges.withPrefix(tenant, prefix, 1));
    }

    private static Connection connect(String scheme, Credential login) throws JMSException {
        var url = scheme + "://127.0.0.1:" + engine.port();
        ConnectionFactory factory =
                scheme.equals("amqp") ? new JmsConnectionFactory(url) : new ActiveMQConnectionFactory(url);
        var connection = factory.createConnection(login.secretId(), login.secretKey());
        connection.start();
        return connection;
    }

    @ParameterizedTest
    @CsvSource({"tcp, false", "amqp, false", "tcp, true", "amqp, true"})
    void replyReachesOnlyATemporaryQueueOfThisShard(String scheme, boolean isOfTenant) throws JMSException {
        try (var connection = connect(scheme, isOfTenant ? APP : TestEngine.CREDENTIAL)) {
            var session = connection.createSession();
            var local = session.createTemporaryQueue();
            var name = UUID.randomUUID().toString();
            var elsewhere = scheme.equals("amqp") ? new JmsTemporaryQueue(name) : session.createQueue(name);

            session.createProducer(local).send(session.createMessage());

            assertThat(session.createConsumer(local).receive(30_000)).isNotNull();
            assertThatThrownBy(() -> session.createProducer(elsewhere).send(session.createMessage()))
                    .isInstanceOf(InvalidDestinationException.class)
                    .hasMessageContaining("no such temporary queue on shard 0: across shards use a named reply queue");
        }
    }

    @Test
    void remoteQueueCannotBeCreatedOrDeleted() throws Exception {
        try (var connection = engine.core()) {
            var session = ((ActiveMQSession) connection.createSession()).getCoreSession();

            assertThatThrownBy(() -> session.createQueue(QueueConfiguration.of("orders")))
                    .hasMessageContaining(HINT);
            assertThatThrownBy(() -> session.deleteQueue("orders")).hasMessageContaining(HINT);
        }
    }

    @Test
    void remoteNameOfAnotherTenantAppearsNotToExist() throws JMSException {
        try (var connection = connect("tcp", APP)) {
            var session = ((ActiveMQSession) connection.createSession()).getCoreSession();

            assertThatThrownBy(() -> session.createQueue(QueueConfiguration.of("orders")))
                    .hasMessageContaining("there is no address orders");
        }
    }

    @Test
    void loginIsServedOnlyWhileItsTargetIsOnThisShard() throws JMSException {
        var mover = new Credential("mover", "key").withFullAccess().withTenant("acme");
        engine.credentials().put("mover", mover);
        var failures = new CopyOnWriteArrayList<JMSException>();
        try (var connection = connect("amqp", mover)) {
            connection.setExceptionListener(failures::add);
            engine.credentials().put("mover", mover.withNear("invoices"));
            engine.engine().closeConnectionsOf("mover");
            connection.createSession().createTemporaryQueue();
            assertThat(failures).isEmpty();

            engine.credentials().put("mover", mover.withNear("orders"));
            engine.engine().closeConnectionsOf("mover");

            await().atMost(Duration.ofSeconds(30)).until(() -> !failures.isEmpty());
        }
        assertThatThrownBy(() -> connect("amqp", mover))
                .isInstanceOf(JMSException.class)
                .isNotInstanceOf(JMSSecurityException.class);
    }
}
