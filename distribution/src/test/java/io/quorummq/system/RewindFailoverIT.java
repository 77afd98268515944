/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqReply;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.config.Port;
import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests that rewinds redeliver exactly the right messages when leaders fail between and during them, and that the
 * message trace survives these failures.
 */
@LongGroup.Failover
final class RewindFailoverIT {
    private static final Logger LOG = LoggerFactory.getLogger(RewindFailoverIT.class);
    private static final String QUEUE = "orders";
    private static final Xid PREPARED = new XidImpl(new byte[] {1}, 1, new byte[] {2});

    /** This number of messages of the size below fills more than one page. */
    private static final int MESSAGES = 300;

    private static final int SIZE = 20_000;
    private static final int LARGE = 300_000;

    private final List<String> expected = new ArrayList<>();
    private LocalCluster cluster;
    private long since;

    @Test
    void rewindsAreExactAcrossLeaderFailures(@TempDir Path directory) throws Exception {
        var seed = TestSeed.get();
        var random = new Random(seed);
        TestCluster.in(directory).use(made -> {
            cluster = made;
            heal();
            call(cmq -> cmq.createQueue(
                    QUEUE,
                    Map.of(
                            "rewindSeconds",
                            "3600",
                            "visibilityTimeout",
                            "3600",
                            "maxMsgSize",
                            "1048576",
                            "trace",
                            "1")));
            var early = send("early", Duration.ZERO);
            assertThat(consumeOverCmq()).containsExactly("early");
            since = Instant.now().getEpochSecond() + 2;
            await().until(() -> Instant.now().getEpochSecond() > since);
            send("leased", Duration.ZERO);
            var leased = call(cmq -> cmq.receiveMessage(QUEUE, Duration.ofSeconds(30)))
                    .orElseThrow();
            fillAndKill();
            consumeExpected(new ActiveMQConnectionFactory(leader("tcp")));

            call(this::rewind);
            killLeader();
            consumeExpected(new JmsConnectionFactory(leader("amqp")));

            killDuringRewind(Duration.ofMillis(random.nextInt(300)));
            consumeExpected(ClassicClient.at(leader("tcp")));

            call(cmq -> cmq.deleteMessage(QUEUE, leased.receiptHandle()));
            commitPrepared();
            assertThat(consumeOverCmq()).containsExactly("prepared");
            expected.addAll(0, List.of("leased", "prepared"));
            killDuringRewind(Duration.ofMillis(random.nextInt(30)));
            assertThat(consumeOverCmq()).isEqualTo(expected);

            assertThat(call(cmq -> cmq.call("QueryMessageTrace", Map.of("queueName", QUEUE, "msgId", early)))
                            .objects("eventList"))
                    .extracting(event -> event.get("stage"))
                    .containsExactly("produced", "stored", "delivered", "deleted");
        });
    }

    /**
     * Fills the queue with prepared, committed and rolled-back transactions, then kills the leader while the last
     * transaction is open.
     */
    private void fillAndKill() throws Exception {
        prepare();
        try (var connection = connect(new ActiveMQConnectionFactory(leader("tcp")))) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue(QUEUE));
            for (var n = 1; n <= MESSAGES; n++) {
                producer.send(session.createTextMessage(n + " ".repeat(n % 100 == 0 ? LARGE : SIZE)));
                expected.add(Integer.toString(n));
                if (n % 50 == 0) {
                    session.commit();
                    producer.send(session.createTextMessage("rolled back"));
                    session.rollback();
                }
            }
            producer.send(session.createTextMessage("cut off"));
            send("delayed", Duration.ofSeconds(1));
            expected.add("delayed");
            killLeader();
        }
    }

    private void prepare() throws Exception {
        try (var connection = xa()) {
            var session = connection.createXASession();
            session.getXAResource().start(PREPARED, XAResource.TMNOFLAGS);
            session.createProducer(session.createQueue(QUEUE)).send(session.createTextMessage("prepared"));
            session.getXAResource().end(PREPARED, XAResource.TMSUCCESS);
            session.getXAResource().prepare(PREPARED);
        }
    }

    private void commitPrepared() throws Exception {
        try (var connection = xa()) {
            connection.createXASession().getXAResource().commit(PREPARED, false);
        }
    }

    /** Kills the leader during a rewind, and repeats the request if it got no response. */
    private void killDuringRewind(Duration after) throws Exception {
        var leader = cluster.awaitLeader(TestCluster.PATIENCE);
        try (var cmq = cluster.cmq(leader)) {
            cmq.queueAttributes(QUEUE).join();
            var answered = rewind(cmq).handle((reply, failure) -> failure == null);
            Poller.SYSTEM.sleep(after);
            leader.kill();
            heal();
            LOG.error("killed {} after asking for a rewind; answered: {}", after, answered.join());
            if (!answered.join()) {
                call(this::rewind);
            }
        }
    }

    private CompletableFuture<CmqReply> rewind(CmqClient cmq) {
        return cmq.call("RewindQueue", Map.of("queueName", QUEUE, "startConsumeTime", Long.toString(since)));
    }

    private void consumeExpected(ConnectionFactory factory) throws JMSException {
        try (var connection = connect(factory)) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(QUEUE));
            for (var name : expected) {
                var message = consumer.receive(TestCluster.PATIENCE.toMillis());
                assertThat(message).as(name).isNotNull();
                var body = message.getBody(String.class);
                assertThat(body.strip()).isEqualTo(name);
                assertThat(body.length() - name.length()).isIn(0, SIZE, LARGE);
                session.commit();
            }
            assertThat(consumer.receive(1000)).isNull();
        }
    }

    private List<String> consumeOverCmq() throws Exception {
        var names = new ArrayList<String>();
        try (var cmq = cluster.cmq(cluster.awaitLeader(TestCluster.PATIENCE))) {
            while (true) {
                var batch = cmq.batchReceiveMessage(QUEUE, 16, Duration.ofSeconds(names.isEmpty() ? 30 : 3))
                        .join();
                if (batch.isEmpty()) {
                    return names;
                }
                batch.forEach(message -> names.add(message.body().strip()));
                cmq.batchDeleteMessage(
                                QUEUE,
                                batch.stream()
                                        .map(ReceivedMessage::receiptHandle)
                                        .toList())
                        .join();
            }
        }
    }

    private String send(String body, Duration delay) throws Exception {
        return call(cmq -> cmq.sendMessage(QUEUE, body, delay));
    }

    private <T> T call(Function<CmqClient, CompletableFuture<T>> request) throws Exception {
        try (var cmq = cluster.cmq(cluster.awaitLeader(TestCluster.PATIENCE))) {
            return request.apply(cmq).join();
        }
    }

    private Connection connect(ConnectionFactory factory) throws JMSException {
        var credential = cluster.access().credential();
        var connection = factory.createConnection(credential.secretId(), credential.secretKey());
        connection.start();
        return connection;
    }

    private XAConnection xa() throws Exception {
        var credential = cluster.access().credential();
        return new ActiveMQXAConnectionFactory(leader("tcp"))
                .createXAConnection(credential.secretId(), credential.secretKey());
    }

    private String leader(String scheme) throws InterruptedException {
        return scheme + "://" + cluster.awaitLeader(TestCluster.PATIENCE).at(Port.CORE);
    }

    private void killLeader() throws Exception {
        cluster.awaitLeader(TestCluster.PATIENCE).kill();
        heal();
    }

    private void heal() throws Exception {
        cluster.startAll();
        cluster.awaitHealthy(TestCluster.PATIENCE);
    }
}
