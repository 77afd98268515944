/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Precondition;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.feature.outbox.ShardTransport;
import io.quorummq.core.tenant.DeletionStage;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerAddressPlugin;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an operator's sends during the deletion of a tenant whose names with the prefix "far" are on shard 1. */
final class TenantAdmissionsTest {
    private static final Tenant ACME =
            TestRanges.withPrefix(new Tenant(new TenantName("acme"), Map.of(), 5, 0), "far", 1);
    private static final DeletionStage CLOSED = DeletionStage.NONE.nextAttempt();

    @TempDir
    private Path directory;

    private TestEngine engine;

    @BeforeEach
    void start() throws Exception {
        engine = TestEngine.inMemory(Files.createDirectory(directory.resolve("home")));
        TestRanges.store(tenants(), ACME);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void closedTenantRejectsSendsAfterAFailoverUntilItIsReopened() throws Exception {
        now(tenants().ownership().advanceDeletion(ACME, CLOSED));
        engine.restart();

        try (var core = engine.core();
                var amqp = engine.amqp()) {
            for (var queue : new String[] {"acme.new", "acme.DLQ", "acme.far"}) {
                assertThatThrownBy(() -> send(core, queue), queue).isInstanceOf(JMSException.class);
                assertThatThrownBy(() -> send(amqp, queue), queue).isInstanceOf(JMSException.class);
            }
            tenants().requireDeletable(ACME.name());

            now(tenants().ownership().advanceDeletion(ACME, CLOSED.reopened()));
            send(core, "acme.new");
        }
    }

    @Test
    void delayedCommandsOfACanceledDeletionAreRejected() {
        now(tenants().ownership().advanceDeletion(ACME, CLOSED.reopened()));

        assertThatThrownBy(() -> now(tenants().ownership().advanceDeletion(ACME, CLOSED)))
                .hasMessageContaining("canceled");
        assertThatThrownBy(() -> now(tenants().ownership().dropClosed(ACME, CLOSED)))
                .hasMessageContaining("canceled");
    }

    @Test
    void splitKeepsATenantClosed() {
        assertThat(TenantRecords.withOwner("1 created=5 deletion=3", NameRange.ofPrefix("m"), 2))
                .endsWith(" deletion=3");
    }

    @Test
    void queueCannotBeCreatedAfterTheCheckForEmptiness() {
        var rejections = new AtomicInteger();
        engine.server().registerBrokerPlugin(new ActiveMQServerAddressPlugin() {
            @Override
            public void beforeRemoveAddress(SimpleString address) {
                try {
                    engine.server().createQueue(QueueAddress.queue(SimpleString.of("acme.late")), true);
                } catch (Exception e) {
                    rejections.addAndGet(e instanceof ActiveMQException ? 1 : 0);
                }
            }
        });

        now(tenants().delete(ACME.name(), Precondition.NONE));

        assertThat(engine.server().locateQueue("acme.late")).isNull();
        assertThat(rejections).hasPositiveValue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"acme.DLQ", "acme.far"})
    void openTransactionPreventsTheDeletion(String queue) throws Exception {
        try (var connection = engine.core()) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            session.createProducer(session.createQueue(queue)).send(session.createMessage());
            session.createConsumer(session.createQueue("barrier")); // Its response follows the send.

            assertThatThrownBy(() -> now(tenants().delete(ACME.name(), Precondition.NONE)))
                    .hasMessageContaining("unfinished");

            session.rollback();
            await().ignoreExceptions().untilAsserted(() -> now(tenants().delete(ACME.name(), Precondition.NONE)));
        }
    }

    @ParameterizedTest
    @CsvSource({"acme.DLQ, false", "acme.DLQ, true", "acme.far, false"})
    void recoveredTransactionPreventsTheDeletion(String queue, boolean isPaged) throws Exception {
        if (isPaged) {
            engine.server().locateQueue(queue).getPagingStore().startPaging();
        }
        var xid = new XidImpl(new byte[] {1}, 1, new byte[] {1});
        try (var connection = engine.xa()) {
            var session = connection.createXASession();
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            session.createProducer(session.createQueue(queue)).send(session.createMessage());
            session.getXAResource().end(xid, XAResource.TMSUCCESS);
            session.getXAResource().prepare(xid);
        }
        engine.restart();

        assertThatThrownBy(() -> now(tenants().delete(ACME.name(), Precondition.NONE)))
                .hasMessageContaining("unfinished");

        try (var connection = engine.xa()) {
            connection.createXASession().getXAResource().rollback(xid);
        }
        await().ignoreExceptions().untilAsserted(() -> now(tenants().delete(ACME.name(), Precondition.NONE)));
    }

    @Test
    void messageForAClosedShardWaitsInItsOutboxAndPreventsTheDeletion() throws Exception {
        try (var far = TestEngine.inMemory(Files.createDirectory(directory.resolve("far")))
                .asShard(1)) {
            var ownership = far.broker().tenants().orElseThrow().ownership();
            now(ownership.restorePart(ACME));
            now(ownership.advanceDeletion(ACME, CLOSED));
            var attempts = new AtomicInteger();
            engine.running().outboxes().connect(new ShardTransport() {
                @Override
                public int shardOf(TenantName name, String address) {
                    return 1;
                }

                @Override
                public CompletableFuture<byte[]> send(int to, byte[] batch) {
                    return far.running()
                            .outboxes()
                            .receive(batch)
                            .whenComplete((any, failure) -> attempts.incrementAndGet());
                }
            });

            try (var connection = engine.core()) {
                send(connection, "acme.far");
            }
            await().until(() -> attempts.get() > 0);

            assertThatThrownBy(() -> now(tenants().ownership().advanceDeletion(ACME, CLOSED)))
                    .hasMessageContaining("1 messages");
            now(ownership.advanceDeletion(ACME, CLOSED.reopened()));
            await().ignoreExceptions()
                    .until(() -> far.server().locateQueue("acme.far").getMessageCount() == 1);
        }
    }

    private Tenants tenants() {
        return engine.broker().tenants().orElseThrow();
    }

    private static void send(Connection connection, String queue) throws JMSException {
        try (var session = connection.createSession()) {
            session.createProducer(session.createQueue(queue)).send(session.createMessage());
        }
    }
}
