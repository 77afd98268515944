/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a send is never confirmed if its queue was deleted before the commit. */
class DeletedQueueSendGuardTest {
    private static final Duration SOON = Duration.ofMillis(300);
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String OTHER = "other";

    @TempDir
    Path home;

    private static void delete(TestEngine engine) {
        now(engine.broker().delete(engine.orders()));
    }

    /**
     * Waits until the broker has routed the message, because clients do not wait for a response to a transactional
     * send.
     */
    private static void awaitSent(TestEngine engine) {
        await().atMost(PATIENCE)
                .until(() -> engine.server()
                                .getAddressInfo(SimpleString.of("orders"))
                                .getRoutedMessageCount()
                        == 1);
    }

    private static List<String> bodies(TestEngine engine, String queue, Duration wait) {
        return engine.receiveFrom(queue, 16, wait).stream().map(Delivery::body).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "CORE, false, 0",
        "CORE, true, 0",
        "CORE, true, 60000",
        "AMQP, false, 0",
        "AMQP, true, 0",
        "AMQP, true, 60000"
    })
    void transactionThatSentToDeletedQueueStoresNothing(Protocol protocol, boolean made, long delayMillis)
            throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var clients = new ProtocolTestClients(engine);
                var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                var producer = session.createProducer(null)) {
            engine.create();
            engine.create(OTHER, QueueAttributes.DEFAULT);
            producer.send(session.createQueue(OTHER), session.createTextMessage("with it"));
            producer.setDeliveryDelay(delayMillis);
            producer.send(session.createQueue("orders"), session.createTextMessage("lost"));
            awaitSent(engine);

            delete(engine);
            if (made) {
                engine.create();
            }

            assertThatThrownBy(session::commit)
                    .isInstanceOf(JMSException.class)
                    .hasMessageContaining("queue orders was deleted");
            assertThat(bodies(engine, OTHER, SOON)).isEmpty();

            producer.setDeliveryDelay(0);
            producer.send(session.createQueue(OTHER), session.createTextMessage("next"));
            session.commit();
            assertThat(bodies(engine, OTHER, PATIENCE)).containsExactly("next");
            if (made) {
                assertThat(engine.counts("orders").delayed()).isZero();
            }
        }
    }

    @Test
    void transactionWithDelayedMessageToClearedQueueStoresNothing() throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = engine.core();
                var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                var producer = session.createProducer(session.createQueue("orders"))) {
            producer.setDeliveryDelay(60_000);
            producer.send(session.createTextMessage("lost"));
            awaitSent(engine);

            now(engine.broker().clear(engine.orders()));

            assertThatThrownBy(session::commit).hasMessageContaining("queue orders was cleared");
            producer.send(session.createTextMessage("again"));
            session.commit();
            assertThat(engine.counts("orders").delayed()).isEqualTo(1);
        }
    }

    private static Xid send(XASession session, String name) throws Exception {
        var xid = new XidImpl(name.getBytes(StandardCharsets.UTF_8), 1, "global".getBytes(StandardCharsets.UTF_8));
        session.getXAResource().start(xid, XAResource.TMNOFLAGS);
        try (var producer = session.createProducer(null)) {
            producer.send(session.createQueue(OTHER), session.createTextMessage(name));
            producer.send(session.createQueue("orders"), session.createTextMessage(name));
        }
        session.getXAResource().end(xid, XAResource.TMSUCCESS);
        return xid;
    }

    @Test
    void xaBranchThatSentToDeletedQueueCannotPrepareOrCommit() throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var connection = engine.xa();
                var session = connection.createXASession()) {
            engine.create();
            engine.create(OTHER, QueueAttributes.DEFAULT);
            var prepared = send(session, "prepared before");
            session.getXAResource().prepare(prepared);
            var toPrepare = send(session, "to prepare");
            var toCommit = send(session, "to commit");

            delete(engine);
            engine.create();

            assertRolledBack(() -> session.getXAResource().prepare(toPrepare));
            assertRolledBack(() -> session.getXAResource().commit(toCommit, true));
            assertThat(bodies(engine, OTHER, SOON)).isEmpty();
            session.getXAResource().commit(prepared, false);
            assertThat(bodies(engine, OTHER, PATIENCE)).containsExactly("prepared before");
            assertThat(bodies(engine, "orders", SOON)).isEmpty();
            assertThat(session.getXAResource().recover(XAResource.TMSTARTRSCAN)).isEmpty();
        }
    }

    private static void assertRolledBack(ThrowingCallable ending) {
        assertThatThrownBy(ending)
                .isInstanceOfSatisfying(
                        XAException.class,
                        refused -> assertThat(refused.errorCode).isEqualTo(XAException.XA_RBROLLBACK));
    }
}
