/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.limit.ResourceLimit;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the limits on the number and the memory usage of open transactions. */
@Timeout(120)
final class TransactionLimitsTest {
    @TempDir
    Path home;

    @ParameterizedTest
    @CsvSource({"CORE", "AMQP"})
    void oversizedTransactionIsRolledBackBeforeClientEndsIt(Protocol protocol) throws Exception {
        try (var engine = TestEngine.withLimits(home, "transaction-bytes-max=100000");
                var clients = new ProtocolTestClients(engine)) {
            engine.create();
            var session = clients.session(protocol, Session.SESSION_TRANSACTED);
            send(session, 2, 1000);
            await().until(() -> engine.gate().getPagingStore().getAddressSize() > 0);

            send(session, 300, 1000);
            send(session, 1, 300_000);

            await().until(() -> engine.gate().getPagingStore().getAddressSize() == 0);
            assertThat(engine.used(ResourceLimit.BROKER_TRANSACTION_BYTES)).isZero();
            assertThatThrownBy(session::commit).hasMessageContaining("(transaction-bytes-max=100000");
            await().until(() -> engine.largeBodies().isEmpty());
            send(session, 1, 10);
            session.commit();
            assertThat(engine.take("orders", 1)).containsExactly("x".repeat(10));
        }
    }

    @Test
    void transactionIsPagedSoItCanExceedItsMemoryLimit() throws Exception {
        try (var engine = TestEngine.withLimits(home, "transaction-bytes-max=200000");
                var clients = new ProtocolTestClients(engine)) {
            engine.create();
            var session = clients.session(Protocol.AMQP, Session.SESSION_TRANSACTED);

            send(session, 100, 10_000);
            session.commit();

            assertThat(engine.take("orders", 100)).hasSize(100);
        }
    }

    @ParameterizedTest
    @CsvSource({"CORE", "AMQP"})
    void tooManyAcknowledgementsAreRolledBackAndRedelivered(Protocol protocol) throws Exception {
        var bodies = IntStream.range(0, 60).mapToObj(String::valueOf).toArray(String[]::new);
        try (var engine = TestEngine.withLimits(home, "transaction-bytes-max=10000")) {
            engine.create();
            engine.send(bodies);
            try (var clients = new ProtocolTestClients(engine)) {
                var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue("orders"));
                for (var i = 0; i < bodies.length; i++) {
                    assertThat(consumer.receive(10_000)).isNotNull();
                }

                assertThatThrownBy(session::commit).hasMessageContaining("(transaction-bytes-max=10000");
                assertThat(consumer.receive(10_000)).isNotNull();
            }
            engine.restart();

            assertThat(engine.take("orders", bodies.length)).containsExactlyInAnyOrder(bodies);
        }
    }

    @Test
    void largestTransactionFailsWhenMemoryIsExhausted() throws Exception {
        try (var engine = TestEngine.withLimits(
                        home, "broker-transaction-bytes-max=100000", "transaction-bytes-max=100000");
                var clients = new ProtocolTestClients(engine)) {
            engine.create();
            var large = clients.session(Protocol.AMQP, Session.SESSION_TRANSACTED);
            var small = clients.session(Protocol.CORE, Session.SESSION_TRANSACTED);
            send(large, 1, 60_000);
            await().untilAsserted(() -> assertThat(engine.used(ResourceLimit.BROKER_TRANSACTION_BYTES))
                    .isGreaterThan(60_000));

            send(small, 80, 10);
            small.commit();

            assertThatThrownBy(large::commit).hasMessageContaining("broker-transaction-bytes-max=100000");
            assertThat(engine.take("orders", 80)).containsOnly("x".repeat(10));
        }
    }

    @ParameterizedTest
    @CsvSource({"CORE", "AMQP"})
    void transactionBeyondCountLimitFails(Protocol protocol) throws Exception {
        try (var engine = TestEngine.withLimits(home, "transactions-max=1", "connection-transactions-max=9");
                var clients = new ProtocolTestClients(engine)) {
            var first = clients.session(Protocol.CORE, Session.SESSION_TRANSACTED);
            send(first, 1, 10);
            await().until(() -> engine.used(ResourceLimit.TRANSACTIONS) == 1);
            var second = clients.session(protocol, Session.SESSION_TRANSACTED);

            send(second, 1, 20);

            assertThatThrownBy(second::commit).hasMessageContaining("(transactions-max=1");
            first.commit();
            assertThat(engine.take("orders", 1)).containsExactly("x".repeat(10));
        }
    }

    @Test
    void preparedBranchCountsAfterRestartAndIsNeverRolledBack() throws Exception {
        try (var engine = TestEngine.withLimits(
                home, "broker-transaction-bytes-max=100000", "transactions-max=2", "connection-transactions-max=9")) {
            engine.create();
            try (var connection = engine.xa()) {
                branch(connection.createXASession(), "prepared", 1, 30_000).prepare(xid("prepared"));
            }
            engine.restart();
            assertThat(engine.used(ResourceLimit.BROKER_TRANSACTION_BYTES)).isGreaterThan(30_000);

            try (var connection = engine.xa()) {
                var session = connection.createXASession();
                var resource = branch(session, "two phases", 200, 10);
                assertThatThrownBy(() -> resource.prepare(xid("two phases")))
                        .isInstanceOfSatisfying(
                                XAException.class, e -> assertThat(e.errorCode).isEqualTo(XAException.XA_RBROLLBACK));
                resource.rollback(xid("two phases"));
                branch(session, "one phase", 200, 10);
                assertThatThrownBy(() -> resource.commit(xid("one phase"), true))
                        .isInstanceOfSatisfying(
                                XAException.class, e -> assertThat(e.errorCode).isEqualTo(XAException.XA_RBROLLBACK));
                try (var closed = connection.createXASession()) {
                    branch(closed, "outlives its session", 1, 10);
                }
                assertThatThrownBy(() -> resource.start(xid("third"), XAResource.TMNOFLAGS))
                        .hasStackTraceContaining("(transactions-max=2");

                resource.rollback(xid("outlives its session"));
                resource.commit(xid("prepared"), false);
            }

            assertThat(engine.used(ResourceLimit.TRANSACTIONS)).isZero();
            assertThat(engine.used(ResourceLimit.BROKER_TRANSACTION_BYTES)).isZero();
            assertThat(engine.take("orders", 1)).containsExactly("x".repeat(30_000));
        }
    }

    private static XAResource branch(XASession session, String name, int messages, int length) throws Exception {
        var resource = session.getXAResource();
        resource.start(xid(name), XAResource.TMNOFLAGS);
        send(session, messages, length);
        resource.end(xid(name), XAResource.TMSUCCESS);
        return resource;
    }

    private static Xid xid(String name) {
        return new XidImpl(new byte[] {1}, 1, name.getBytes(StandardCharsets.UTF_8));
    }

    private static void send(Session session, int messages, int length) throws JMSException {
        try (var producer = session.createProducer(session.createQueue("orders"))) {
            for (var i = 0; i < messages; i++) {
                producer.send(session.createTextMessage("x".repeat(length)));
            }
        }
    }
}
