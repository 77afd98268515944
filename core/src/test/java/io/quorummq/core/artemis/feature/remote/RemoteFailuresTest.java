/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import static io.quorummq.core.artemis.feature.remote.RemoteConsumersTest.eventually;
import static io.quorummq.core.artemis.feature.remote.RemoteConsumersTest.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.extension.InternalBranch;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.thread.FutureExecutor;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests remote consumers and their transactions while shards restart and requests between them are lost. */
final class RemoteFailuresTest {
    /** The position of a request's kind, and the kinds that belong to no link. */
    private static final int KIND = 1;

    private static final byte OPEN = 0;
    private static final byte INQUIRE = 5;
    private static final byte COMMIT = 6;

    private static final LinkedShards.Network WORKING = (from, to, request, deliver) -> deliver.get();
    private static final LinkedShards.Network WITHOUT_OUTCOMES = (from, to, request, deliver) ->
            request[KIND] == INQUIRE || request[KIND] == COMMIT ? lost() : deliver.get();

    private LinkedShards shards;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        shards = LinkedShards.start(directory, TestEngine::inMemory, "far");
        shards.shard(1).create("far", QueueAttributes.DEFAULT);
        shards.shard(0).create("near", QueueAttributes.DEFAULT);
    }

    @AfterEach
    void stop() {
        shards.close();
    }

    private static CompletableFuture<byte[]> lost() {
        return CompletableFuture.failedFuture(new IOException("the request was lost"));
    }

    @Test
    void restartOfTheOwnerClosesOnlyTheConnectionThatHoldsItsMessages() throws Exception {
        var failures = new ConcurrentHashMap<String, JMSException>();
        shards.shard(1).sendTo("far", "held", Duration.ZERO);
        try (var holding = shards.shard(0).amqp();
                var idle = shards.shard(0).amqp()) {
            holding.setExceptionListener(e -> failures.put("holding", e));
            idle.setExceptionListener(e -> failures.put("idle", e));
            var session = holding.createSession(Session.CLIENT_ACKNOWLEDGE);
            texts(session.createConsumer(session.createQueue("far")), 1);
            var other = idle.createSession();
            var waiting = other.createConsumer(other.createQueue("far"));

            shards.shard(1).restart();

            assertThat(texts(waiting, 1)).containsExactly("held");
            eventually(() -> assertThat(failures).containsOnlyKeys("holding"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messageForAMissingQualifiedQueueCreatesIt(boolean isCore) throws Exception {
        try (var connection = isCore ? shards.shard(0).core() : shards.shard(0).amqp()) {
            var session = connection.createSession();
            var queue = session.createQueue("far-address::far-queue");
            session.createProducer(queue).send(session.createTextMessage("kept"));

            eventually(() -> assertThat(shards.shard(1).server().locateQueue("far-queue"))
                    .isNotNull());
            assertThat(texts(session.createConsumer(queue), 1)).containsExactly("kept");
        }
    }

    @Test
    void amqpConsumerIsCreatedAsSoonAsItsOwnerIsBack() throws Exception {
        var attempts = new AtomicInteger();
        shards.network = (from, to, request, deliver) -> attempts.incrementAndGet() <= 5 ? lost() : deliver.get();
        shards.shard(1).sendTo("far", "waited for", Duration.ZERO);

        try (var connection = shards.shard(0).amqp()) {
            var session = connection.createSession();
            assertThat(texts(session.createConsumer(session.createQueue("far")), 1))
                    .containsExactly("waited for");
        }
    }

    @Test
    void coreConsumerIsRestoredWhileItsOwnerIsUnavailableAndOutlastsItsQueue() throws Exception {
        var factory = new ActiveMQConnectionFactory(
                "tcp://127.0.0.1:" + shards.shard(0).port() + "?reconnectAttempts=-1&retryInterval=50");
        try (var connection =
                factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey())) {
            connection.start();
            var session = connection.createSession();
            var far = session.createConsumer(session.createQueue("far"));
            var near = session.createConsumer(session.createQueue("near"));

            shards.network = (from, to, request, deliver) -> lost();
            shards.shard(0).restart();
            shards.shard(0).sendTo("near", "local", Duration.ZERO);
            assertThat(texts(near, 1)).containsExactly("local");
            shards.network = WORKING;
            shards.shard(1).sendTo("far", "restored", Duration.ZERO);
            assertThat(texts(far, 1)).containsExactly("restored");

            eventually(() -> assertThat(count(1, "far")).isZero());
            shards.shard(1).server().destroyQueue(SimpleString.of("far"), null, false, true);
            shards.shard(1).create("far", QueueAttributes.DEFAULT);
            shards.shard(1).sendTo("far", "recreated", Duration.ZERO);
            assertThat(texts(far, 1)).containsExactly("recreated");
        }
    }

    @Test
    void commitIsCompletedAfterBothShardsHaveRestarted() throws Exception {
        shards.network = WITHOUT_OUTCOMES;
        try (var connection = shards.shard(0).core()) {
            move(connection.createSession(Session.SESSION_TRANSACTED)).commit();
        }
        shards.shard(0).restart();
        shards.shard(1).restart();
        assertThat(shards.shard(1).receiveFrom("far", 1, Duration.ZERO)).isEmpty();

        shards.network = WORKING;

        assertMoved(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionIsRolledBackIfAVoteIsLost(boolean isPrepared) throws Exception {
        try (var connection = shards.shard(0).core()) {
            var session = move(connection.createSession(Session.SESSION_TRANSACTED));
            // The owner prepares its branch only if the requests of shard 0 still arrive.
            shards.network = (from, to, request, deliver) -> {
                var isHeartbeat = request.length < 16;
                return isHeartbeat || (isPrepared && from == 0) ? deliver.get() : lost();
            };

            assertThatThrownBy(session::commit).isInstanceOf(JMSException.class);
        }

        assertMoved(false);
    }

    @Test
    void messageOfRolledBackBranchIsDeliveredBeforeLaterOnes() throws Exception {
        try (var connection = shards.shard(0).core()) {
            var session = move(connection.createSession(Session.SESSION_TRANSACTED));
            shards.network = (from, to, request, deliver) ->
                    from == 0 || (request.length < 16 && request[KIND] != INQUIRE) ? deliver.get() : lost();
            assertThatThrownBy(session::commit).isInstanceOf(JMSException.class);
        }
        shards.shard(1).sendTo("far", "later", Duration.ZERO);
        shards.shard(0).restart();
        var isLinked = new AtomicBoolean();
        shards.network = (from, to, request, deliver) -> {
            isLinked.compareAndSet(false, request[KIND] == OPEN);
            return isLinked.get() ? deliver.get() : lost();
        };

        try (var connection = shards.shard(0).core()) {
            var session = connection.createSession();
            assertThat(texts(session.createConsumer(session.createQueue("far")), 2))
                    .last()
                    .isEqualTo("later");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void preparedXaTransactionIsOneResourceThatSurvivesRestarts(boolean commits) throws Exception {
        var xid = new XidImpl(new byte[] {1}, 1, new byte[] {2});
        try (var connection = shards.shard(0).xa()) {
            var session = connection.createXASession();
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            move(session);
            session.getXAResource().end(xid, XAResource.TMSUCCESS);
            assertThat(session.getXAResource().prepare(xid)).isEqualTo(XAResource.XA_OK);
        }
        shards.shard(1).restart();
        shards.shard(0).restart();
        var inquiries = new AtomicInteger();
        shards.network = (from, to, request, deliver) -> deliver.get()
                .whenComplete((response, failure) -> inquiries.addAndGet(request[KIND] == INQUIRE ? 1 : 0));
        eventually(() -> assertThat(inquiries).hasValueGreaterThan(1));
        assertThat(shards.shard(1).receiveFrom("far", 1, Duration.ZERO)).isEmpty();

        shards.network = WITHOUT_OUTCOMES;
        shards.shard(1)
                .credentials()
                .put(
                        "operator",
                        new Credential("operator", "key").withFullAccess().withNear("far"));
        try (var connection = shards.shard(0).xa();
                var ofOwner = new ActiveMQXAConnectionFactory(
                                "tcp://127.0.0.1:" + shards.shard(1).port())
                        .createXAConnection("operator", "key")) {
            assertThat(ofOwner.createXASession().getXAResource().recover(XAResource.TMSTARTRSCAN))
                    .isEmpty();
            var resource = connection.createXASession().getXAResource();
            assertThat(resource.recover(XAResource.TMSTARTRSCAN)).containsExactly(xid);
            if (commits) {
                resource.commit(xid, false);
            } else {
                resource.rollback(xid);
            }
        }
        shards.shard(0).restart();
        shards.network = WORKING;

        assertMoved(commits);
    }

    @Test
    void commitReportsAnOperatorsRollbackAfterRestartsUntilItIsForgotten() throws Exception {
        var xid = new XidImpl(new byte[] {1}, 1, new byte[] {2});
        try (var connection = shards.shard(0).xa()) {
            var session = connection.createXASession();
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            move(session);
            session.getXAResource().end(xid, XAResource.TMSUCCESS);
            session.getXAResource().prepare(xid);
        }
        var branch = InternalBranch.of(shards.shard(1)
                .server()
                .getResourceManager()
                .getPreparedTransactions()
                .get(0));
        TestEngine.now(shards.shard(1)
                .engine()
                .remote()
                .branches()
                .resolve(branch.orElseThrow().toString(), false));
        shards.shard(1).restart();
        shards.shard(0).restart();

        try (var connection = shards.shard(0).xa()) {
            var resource = connection.createXASession().getXAResource();
            assertThatThrownBy(() -> resource.commit(xid, false))
                    .hasFieldOrPropertyWithValue("errorCode", XAException.XA_HEURMIX);
            assertThatThrownBy(() -> resource.commit(xid, false))
                    .hasFieldOrPropertyWithValue("errorCode", XAException.XA_HEURMIX);
            resource.forget(xid);
            assertThat(resource.recover(XAResource.TMSTARTRSCAN)).isEmpty();
        }
        assertThat(List.of(shards.shard(0).take("near", 1), shards.shard(1).take("far", 1)))
                .containsOnly(List.of("moved"));
        eventually(
                () -> assertThat(shards.shard(1).server().getResourceManager().getHeuristicRolledbackTransactions())
                        .isEmpty());
    }

    @Test
    void backupPauseHoldsTheDecision() throws Exception {
        try (var connection = shards.shard(0).core()) {
            var session = move(connection.createSession(Session.SESSION_TRANSACTED));
            var pause = shards.shard(0).engine().outboxes().pause();
            var token = pause.begin();
            var inquiries = new AtomicInteger();
            shards.network = (from, to, request, deliver) -> deliver.get()
                    .whenComplete((response, failure) -> inquiries.addAndGet(request[KIND] == INQUIRE ? 1 : 0));
            var commit = new FutureExecutor(task -> new Thread(task).start()).call(() -> {
                session.commit();
                return true;
            });

            eventually(() -> assertThat(inquiries).hasPositiveValue());
            assertThat(commit).isNotDone();
            assertThat(count(0, "near")).isZero();
            pause.end(token);
            assertThat(commit).succeedsWithin(Duration.ofSeconds(20));
        }
        assertMoved(true);
    }

    /** Receives a message on shard 1 and sends it to shard 0, without ending the transaction. */
    private Session move(Session session) throws JMSException {
        shards.shard(1).sendTo("far", "moved", Duration.ZERO);
        ForwardingShards.send(session, "near", texts(session.createConsumer(session.createQueue("far")), 1));
        return session;
    }

    private void assertMoved(boolean isMoved) {
        eventually(
                () -> assertThat(shards.shard(1).server().getResourceManager().getPreparedTransactions())
                        .isEmpty());
        assertThat(shards.shard(isMoved ? 0 : 1).take(isMoved ? "near" : "far", 1))
                .containsExactly("moved");
        eventually(() -> assertThat(List.of(count(0, "near"), count(1, "far"))).containsOnly(0L));
    }

    private long count(int shard, String queue) {
        return shards.shard(shard).gate(queue).getMessageCount();
    }
}
