/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.EmbeddedArtemis;
import io.quorummq.replication.leadership.HeldLog;
import io.quorummq.replication.leadership.LeaderFiles;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XASession;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a client that retries a request is never told an outcome that the Raft log has not committed yet. */
@Tag("slow")
final class RetriedRequestTest {
    private static final Duration STOP_MAX = Duration.ofSeconds(20);
    private static final Duration UNANSWERED = Duration.ofMillis(700);
    private static final String PLAIN = "plain";
    private static final XidImpl XID = new XidImpl("branch".getBytes(UTF_8), 1, "global".getBytes(UTF_8));

    @TempDir
    Path directory;

    private EngineWithHeldLog held;
    private HeldLog log;
    private LeaderFiles files;
    private EngineFixture fixture;
    private EmbeddedArtemis engine;

    @BeforeEach
    void open() throws Exception {
        held = EngineWithHeldLog.start(directory);
        log = held.log();
        files = held.files();
        fixture = held.fixture();
        engine = held.engine();
    }

    @AfterEach
    void close() {
        held.close();
    }

    @ParameterizedTest
    @CsvSource({"core, plain", "core, paged", "amqp, plain", "amqp, paged", "core, plain::plain", "amqp, plain::plain"})
    void retriedSendCompletesOnlyWhenFirstIsDurable(String protocol, String queue) throws Exception {
        try (var first = connect(protocol);
                var second = connect(protocol)) {
            send(first, queue, "before", "0");
            send(first, queue, "before too", "1");

            log.hold();
            var unanswered = async(() -> send(first, queue, "once", "2"));
            log.awaitHolding();
            var repeated = async(() -> send(second, queue, "once", "2"));
            assertStillPending(repeated);
            log.release();

            unanswered.get(10, TimeUnit.SECONDS);
            repeated.get(10, TimeUnit.SECONDS);
            assertThat(drain(queue)).containsExactly("before", "before too", "once");
        }
    }

    @Test
    void retryOfABridgeCompletesOnlyWhenFirstIsDurable() throws Exception {
        try (var first = fixture.core();
                var second = fixture.core()) {
            send(first, PLAIN, "before", "0");
            log.hold();
            var unanswered = async(() -> sendLikeABridge(first));
            log.awaitHolding();

            var repeated = async(() -> sendLikeABridge(second));

            assertStillPending(repeated);
            log.release();
            CompletableFuture.allOf(unanswered, repeated).get(30, TimeUnit.SECONDS);
            assertThat(drain(PLAIN)).containsExactly("before", "once");
        }
    }

    private static void sendLikeABridge(Connection connection) throws JMSException {
        var session = connection.createSession();
        var message = session.createTextMessage("once");
        ((ActiveMQMessage) message).getCoreMessage().putBytesProperty(Message.HDR_BRIDGE_DUPLICATE_ID, new byte[24]);
        session.createProducer(session.createQueue(PLAIN)).send(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void retriedSendFailsWhenFirstIsLost(String protocol) throws Exception {
        try (var first = connect(protocol);
                var second = connect(protocol)) {
            send(first, PLAIN, "before", "0");

            log.hold();
            var unanswered = async(() -> send(first, PLAIN, "lost", "1"));
            log.awaitHolding();
            var repeated = async(() -> send(second, PLAIN, "lost", "1"));
            assertStillPending(repeated);
            files.fence("a new leader");
            engine.abandon(STOP_MAX);

            assertThatThrownBy(() -> unanswered.get(10, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);
            assertThatThrownBy(() -> repeated.get(10, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"core, plain", "core, paged", "amqp, plain", "amqp, paged"})
    void retriedTransactionIsNeitherStoredTwiceNorConfirmedEarly(String protocol, String queue) throws Exception {
        try (var first = connect(protocol);
                var second = connect(protocol)) {
            send(first, queue, "before", "0");
            send(first, queue, "before too", "1");

            try (var session = first.createSession(Session.SESSION_TRANSACTED);
                    var again = second.createSession(Session.SESSION_TRANSACTED)) {
                send(session, queue, "once", "2");
                log.hold();
                var unanswered = async(session::commit);
                log.awaitHolding();
                var repeated = async(() -> {
                    send(again, queue, "once", "2");
                    again.commit();
                });

                // The retry may be rejected immediately or remain pending, but it must not report "duplicate", which
                // means that the message is stored.
                await().during(UNANSWERED)
                        .atMost(UNANSWERED.multipliedBy(10))
                        .until(() -> !repeated.isDone() || isRejectedAsUncertain(repeated));
                log.release();
                unanswered.get(10, TimeUnit.SECONDS);
                assertThatThrownBy(() -> repeated.get(10, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);
            }
            assertThat(drain(queue)).containsExactly("before", "before too", "once");
        }
    }

    @ParameterizedTest
    @CsvSource({"core, plain", "amqp, plain", "core, plain::plain"})
    void firstCommitOfTwoTransactionsWithSameIdWins(String protocol, String queue) throws Exception {
        try (var connection = connect(protocol);
                var first = connection.createSession(Session.SESSION_TRANSACTED);
                var second = connection.createSession(Session.SESSION_TRANSACTED)) {
            send(first, queue, "once", "1");
            send(second, PLAIN, "once", "1");

            second.commit();
            assertThatThrownBy(first::commit).isInstanceOf(JMSException.class);

            assertThat(drain(PLAIN)).containsExactly("once");
        }
    }

    @Test
    void rejectedSendDoesNotConsumeDuplicateId() throws Exception {
        try (var connection = connect("amqp")) {
            send(connection, PLAIN, "before", "0");
            assertThatThrownBy(() -> {
                        try (var session = connection.createSession();
                                var producer = session.createProducer(session.createQueue(PLAIN))) {
                            var tooLarge = session.createTextMessage("refused");
                            tooLarge.setStringProperty("_AMQ_DUPL_ID", "1");
                            tooLarge.setStringProperty("large", "x".repeat(11 << 20));
                            producer.send(tooLarge);
                        }
                    })
                    .isInstanceOf(JMSException.class);

            send(connection, PLAIN, "stored", "1");

            assertThat(drain(PLAIN)).containsExactly("before", "stored");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void completingBranchStaysInDoubtUntilDurable(boolean isCommitted) throws Exception {
        try (var connection = fixture.xa();
                var other = fixture.xa();
                var session = connection.createXASession();
                var again = other.createXASession()) {
            var branch = session.getXAResource();
            sendInBranch(session);
            branch.prepare(XID);

            log.hold();
            var unanswered = async(() -> end(branch, isCommitted));
            log.awaitHolding();
            var recovered = again.getXAResource().recover(XAResource.TMSTARTRSCAN);
            var repeated = async(() -> end(again.getXAResource(), isCommitted));

            assertThat(recovered).containsExactly(XID);
            assertStillPending(repeated);
            log.release();
            unanswered.get(10, TimeUnit.SECONDS);
            assertThatThrownBy(() -> repeated.get(10, TimeUnit.SECONDS))
                    .rootCause()
                    .isInstanceOfSatisfying(
                            XAException.class, e -> assertThat(e.errorCode).isEqualTo(XAException.XAER_NOTA));
            assertThat(again.getXAResource().recover(XAResource.TMSTARTRSCAN)).isEmpty();
        }
        assertThat(drain(PLAIN)).hasSize(isCommitted ? 1 : 0);
    }

    @Test
    void retriedPrepareCompletesOnlyWhenFirstIsDurable() throws Exception {
        try (var connection = fixture.xa();
                var other = fixture.xa();
                var session = connection.createXASession();
                var again = other.createXASession()) {
            sendInBranch(session);

            log.hold();
            var unanswered = async(() -> session.getXAResource().prepare(XID));
            log.awaitHolding();
            var repeated = async(() -> again.getXAResource().prepare(XID));

            assertStillPending(repeated);
            log.release();
            unanswered.get(10, TimeUnit.SECONDS);
            repeated.get(10, TimeUnit.SECONDS);
        }
    }

    /** Simulates a transaction manager that has timed out waiting for the first response. */
    @Test
    void retriedPrepareCompletesDespiteConcurrentRollback() throws Exception {
        try (var connection = fixture.xa();
                var other = fixture.xa();
                var third = fixture.xa();
                var session = connection.createXASession();
                var again = other.createXASession();
                var last = third.createXASession()) {
            sendInBranch(session);

            log.hold();
            var forgotten = async(
                    // Artemis' journal forgets this request once another completion of the branch is written.
                    () -> session.getXAResource().prepare(XID));
            log.awaitHolding();
            var repeated = async(() -> again.getXAResource().prepare(XID));
            assertStillPending(repeated);
            var rolledBack = async(() -> last.getXAResource().rollback(XID));
            assertStillPending(rolledBack);
            log.release();

            rolledBack.get(10, TimeUnit.SECONDS);
            repeated.get(10, TimeUnit.SECONDS);
            fixture.endConnections(engine);
            await().until(forgotten::isDone);
        }
        assertThat(drain(PLAIN)).isEmpty();
    }

    /** Simulates a transaction manager that has lost its state. */
    @Test
    void branchCanBeCommittedAfterRejectedOnePhaseCommit() throws Exception {
        try (var connection = fixture.xa();
                var session = connection.createXASession()) {
            var branch = session.getXAResource();
            sendInBranch(session);
            branch.prepare(XID);

            assertThatThrownBy(() -> branch.commit(XID, true)).isInstanceOf(XAException.class);
            assertThat(branch.recover(XAResource.TMSTARTRSCAN)).containsExactly(XID);
            branch.commit(XID, false);
        }
        assertThat(drain(PLAIN)).containsExactly("in a branch");
    }

    @Test
    void duplicateIdOfPreparedBranchStaysReservedAfterRestart() throws Exception {
        try (var connection = fixture.xa();
                var session = connection.createXASession()) {
            session.getXAResource().start(XID, XAResource.TMNOFLAGS);
            send(session, PLAIN, "in a branch", "1");
            session.getXAResource().end(XID, XAResource.TMSUCCESS);
            session.getXAResource().prepare(XID);
        }
        engine.close();
        engine = fixture.engine(files);
        engine.start();

        try (var connection = fixture.core()) {
            assertThatThrownBy(() -> send(connection, PLAIN, "again", "1")).hasMessageContaining("not known yet");
        }
        try (var connection = fixture.xa();
                var session = connection.createXASession()) {
            session.getXAResource().commit(XID, false);
        }
        assertThat(drain(PLAIN)).containsExactly("in a branch");
    }

    private static void sendInBranch(XASession session) throws Exception {
        session.getXAResource().start(XID, XAResource.TMNOFLAGS);
        try (var producer = session.createProducer(session.createQueue(PLAIN))) {
            producer.send(session.createTextMessage("in a branch"));
        }
        session.getXAResource().end(XID, XAResource.TMSUCCESS);
    }

    private static void end(XAResource branch, boolean isCommitted) throws XAException {
        if (isCommitted) {
            branch.commit(XID, false);
        } else {
            branch.rollback(XID);
        }
    }

    private static boolean isRejectedAsUncertain(Future<?> repeated) {
        try {
            repeated.get(0, TimeUnit.SECONDS);
            return false;
        } catch (ExecutionException refused) {
            return String.valueOf(refused.getCause()).contains("not known yet");
        } catch (InterruptedException | TimeoutException e) {
            return false;
        }
    }

    private static void assertStillPending(Future<?> request) {
        await().during(UNANSWERED).atMost(UNANSWERED.multipliedBy(10)).until(() -> !request.isDone());
    }

    private Connection connect(String protocol) throws JMSException {
        return protocol.equals("core") ? fixture.core() : fixture.amqp();
    }

    private static void send(Connection connection, String queue, String text, String id) throws JMSException {
        try (var session = connection.createSession()) {
            send(session, queue, text, id);
        }
    }

    private static void send(Session session, String queue, String text, String id) throws JMSException {
        try (var producer = session.createProducer(session.createQueue(queue))) {
            var message = session.createTextMessage(text);
            message.setStringProperty("_AMQ_DUPL_ID", id);
            producer.send(message);
        }
    }

    private List<String> drain(String queue) throws JMSException {
        var texts = new ArrayList<String>();
        try (var connection = fixture.core();
                var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue(queue))) {
            for (var next = consumer.receive(5_000); next != null; next = consumer.receive(500)) {
                texts.add(((TextMessage) next).getText());
            }
        }
        return texts;
    }

    private interface Request {
        void run() throws Exception;
    }

    private static CompletableFuture<Void> async(Request request) {
        Callable<Void> call = () -> {
            request.run();
            return null;
        };
        return CompletableFuture.supplyAsync(() -> {
            try {
                return call.call();
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        });
    }
}
