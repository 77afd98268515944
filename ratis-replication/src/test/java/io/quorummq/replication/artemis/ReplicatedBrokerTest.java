/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.BrokerGroup;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that messages acknowledged to clients are available on whichever node becomes the leader next. */
@Tag("slow")
final class ReplicatedBrokerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final XidImpl XID = new XidImpl("branch".getBytes(UTF_8), 1, "global".getBytes(UTF_8));

    @TempDir
    Path directory;

    @Test
    void acknowledgedMessagesSurviveFailover() throws Exception {
        try (var group = new BrokerGroup(directory, 3)) {
            var first = group.leader();
            var sent = sendOfEachKind(first.clients());

            group.isolate(first);
            var second = group.leaderOtherThan(first);

            assertAllPresent(second.clients(), sent);
            await().atMost(PATIENCE).until(() -> first.engine().isEmpty());
        }
    }

    @Test
    void messagesSurviveLeadershipTransferAndTransferBack() throws Exception {
        try (var group = new BrokerGroup(directory, 3)) {
            var first = group.leader();
            var sent = sendOfEachKind(first.clients());
            var second = group.follower();

            group.transferLeadership(first, second);
            assertThat(group.leader()).isSameAs(second);
            assertThat(first.engine()).isEmpty();
            group.transferLeadership(second, first);

            assertThat(group.leader()).isSameAs(first);
            assertAllPresent(first.clients(), sent);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void singleNodeKeepsAllMessagesAfterRestart(boolean orderly) throws Exception {
        try (var group = new BrokerGroup(directory, 1)) {
            var sent = sendOfEachKind(group.leader().clients());
            if (orderly) {
                group.resign(group.leader());
            }

            group.restart();

            assertAllPresent(group.leader().clients(), sent);
        }
    }

    @Test
    void losingLeadershipUnderLoadLosesNoAcknowledgedMessage() throws Exception {
        var acknowledged = ConcurrentHashMap.<String>newKeySet();
        var executor = Executors.newCachedThreadPool();
        try (var group = new BrokerGroup(directory, 3)) {
            var first = group.leader();
            var senders = new ArrayList<Future<Integer>>();
            var connections = new ArrayList<Connection>();
            for (var i = 0; i < 4; i++) {
                var name = "sender " + i;
                var queue = i < 2 ? "plain" : EngineFixture.PAGED;
                var connection =
                        i % 2 == 0 ? first.clients().core() : first.clients().amqp();
                connections.add(connection);
                senders.add(executor.submit(() -> sendUntilRejected(connection, queue, name, acknowledged)));
            }
            await().atMost(PATIENCE).until(() -> acknowledged.size() > 500);

            group.isolate(first);

            for (var sender : senders) {
                assertThat(sender.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isPositive();
            }
            var second = group.leaderOtherThan(first);
            var there = new HashSet<String>();
            try (var connection = second.clients().core()) {
                there.addAll(drain(connection, "plain", 0));
                there.addAll(drain(connection, EngineFixture.PAGED, 0));
            }
            assertThat(there).containsAll(acknowledged);

            group.heal();
            await().atMost(PATIENCE).until(() -> first.engine().isEmpty());
            // The Artemis client waits for its call timeout if a connection fails while it is being closed.
            for (var connection : connections) {
                connection.close();
            }
        } finally {
            executor.shutdownNow();
        }
    }

    private static int sendUntilRejected(Connection connection, String queue, String name, Set<String> acknowledged) {
        var count = 0;
        try {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue(queue));
            while (true) {
                var text = name + " message " + count;
                producer.send(session.createTextMessage(text));
                acknowledged.add(text);
                count++;
            }
        } catch (JMSException refused) {
            return count;
        }
    }

    /**
     * Sends messages of every kind and returns the acknowledged ones by queue. One further message is left in a
     * prepared transaction.
     */
    private static List<Sent> sendOfEachKind(EngineFixture clients) throws Exception {
        var sent = new ArrayList<Sent>();
        try (var core = clients.core();
                var amqp = clients.amqp()) {
            for (var connection : List.of(core, amqp)) {
                var name = connection == core ? "core " : "amqp ";
                try (var session = connection.createSession()) {
                    sent.add(send(session, "plain", 50, i -> name + i, 0));
                    sent.add(send(session, EngineFixture.PAGED, 300, i -> name + i + " " + "x".repeat(2_000), 0));
                    sent.add(send(session, "large", 3, i -> name + i + " " + "y".repeat(300_000), 0));
                    sent.add(send(session, "later", 3, i -> name + i, 2_000));
                }
                try (var session = connection.createSession(Session.SESSION_TRANSACTED)) {
                    sent.add(send(session, "plain", 20, i -> name + "in a transaction " + i, 0));
                    session.commit();
                    send(session, "plain", 20, i -> name + "rolled back " + i, 0);
                    session.rollback();
                }
            }
            try (var session = core.createSession();
                    var producer = session.createProducer(session.createQueue("plain"))) {
                for (var i = 0; i < 2; i++) {
                    var once = session.createTextMessage("once");
                    once.setStringProperty("_AMQ_DUPL_ID", "once");
                    producer.send(once);
                }
                sent.add(new Sent("plain", List.of("once")));
            }
        }
        try (var xa = clients.xa();
                var session = xa.createXASession();
                var producer = session.createProducer(session.createQueue("plain"))) {
            session.getXAResource().start(XID, XAResource.TMNOFLAGS);
            producer.send(session.createTextMessage("prepared"));
            session.getXAResource().end(XID, XAResource.TMSUCCESS);
            session.getXAResource().prepare(XID);
        }
        return sent;
    }

    private record Sent(String queue, List<String> texts) {}

    private interface Text {
        String number(int i);
    }

    private static Sent send(Session session, String queue, int count, Text text, long delayMillis)
            throws JMSException {
        var texts = new ArrayList<String>();
        try (var producer = session.createProducer(session.createQueue(queue))) {
            producer.setDeliveryDelay(delayMillis);
            for (var i = 0; i < count; i++) {
                producer.send(session.createTextMessage(text.number(i)));
                texts.add(text.number(i));
            }
        }
        return new Sent(queue, texts);
    }

    private static void assertAllPresent(EngineFixture clients, List<Sent> sent) throws Exception {
        try (var xa = clients.xa();
                var session = xa.createXASession()) {
            session.getXAResource().commit(XID, false);
        }
        try (var connection = clients.core()) {
            for (var queue : List.of("plain", EngineFixture.PAGED, "large", "later")) {
                var expected = new ArrayList<String>();
                sent.stream().filter(some -> some.queue().equals(queue)).forEach(some -> expected.addAll(some.texts()));
                if (queue.equals("plain")) {
                    expected.add("prepared");
                }
                assertThat(drain(connection, queue, expected.size()))
                        .as(queue)
                        .containsExactlyInAnyOrderElementsOf(expected);
            }
            try (var session = connection.createSession();
                    var producer = session.createProducer(session.createQueue("plain"))) {
                var again = session.createTextMessage("once");
                again.setStringProperty("_AMQ_DUPL_ID", "once");
                producer.send(again);
            }
            assertThat(drain(connection, "plain", 0)).isEmpty();
        }
    }

    /**
     * Waits for the given number of messages, which may be delayed, and then receives any others without waiting. For
     * those, the client queries the server.
     */
    private static List<String> drain(Connection connection, String queue, int atLeast) throws JMSException {
        var texts = new ArrayList<String>();
        try (var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue(queue))) {
            while ((texts.size() < atLeast ? consumer.receive(PATIENCE.toMillis()) : consumer.receiveNoWait())
                    instanceof TextMessage message) {
                texts.add(message.getText());
            }
        }
        return texts;
    }
}
