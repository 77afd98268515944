/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.queues.TestNode;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests redelivery to the ActiveMQ Classic client, which with a {@code failover:} URL rejects message IDs that it has
 * already seen. Redelivered messages must still reach the application.
 */
final class DuplicateDetectionTest {
    private static final long PATIENCE = 20_000;
    private static final int INDIVIDUAL_ACKNOWLEDGE = 4;

    private static TestNode node;
    private static CmqClient cmq;
    private static Connection connection;

    private final Session session = connection.createSession();

    DuplicateDetectionTest() throws JMSException {}

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new TestNode(directory, TestNode::withOpenWire);
        cmq = CmqClient.blocking(
                URI.create("http://127.0.0.1:" + node.port(Port.CMQ)), TestNode.CREDENTIAL, node, new Random(1));
        connection = ClassicClient.at("failover:(tcp://127.0.0.1:" + node.port(Port.CORE)
                        + ")?useExponentialBackOff=false&jms.redeliveryPolicy.maximumRedeliveries=0")
                .createConnection(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey());
        connection.start();
    }

    @AfterEach
    void nothingWasDeadLettered() throws JMSException {
        try (session) {
            assertThat(session.createBrowser(session.createQueue("DLQ"))
                            .getEnumeration()
                            .hasMoreElements())
                    .isFalse();
        }
    }

    @AfterAll
    static void stop() throws JMSException {
        connection.close();
        cmq.close();
        node.close();
    }

    private MessageConsumer consumer(String queue) throws JMSException {
        return session.createConsumer(session.createQueue(queue));
    }

    /** Sends messages and returns their IDs. */
    private List<String> send(String queue, int count) throws JMSException {
        var ids = new ArrayList<String>();
        var producer = session.createProducer(session.createQueue(queue));
        while (ids.size() < count) {
            var message = session.createTextMessage("text");
            producer.send(message);
            ids.add(message.getJMSMessageID());
        }
        return ids;
    }

    private static List<String> ids(MessageConsumer consumer, int count) throws JMSException {
        var ids = new ArrayList<String>();
        while (ids.size() < count) {
            var message = consumer.receive(PATIENCE);
            assertThat(message).as("message " + ids.size()).isNotNull();
            assertThat(message.getJMSRedelivered()).isFalse();
            ids.add(message.getJMSMessageID());
        }
        return ids;
    }

    /** Waits until all previously sent acknowledgments are durable. */
    private void awaitAcknowledgements() throws JMSException {
        send("other", 1);
    }

    @Test
    void rewoundMessagesKeepIdsAndOrderAmongUnseenMessages() throws JMSException {
        cmq.createQueue("rewound", Map.of("rewindSeconds", "600")).join();
        var since = Long.toString(node.instant().getEpochSecond() - 1);
        var all = send("rewound", 5);
        try (var consumer = consumer("rewound")) {
            assertThat(ids(consumer, 5)).isEqualTo(all);
        }
        all.addAll(send("rewound", 5));

        for (var round = 0; round < 2; round++) {
            cmq.call("RewindQueue", Map.of("queueName", "rewound", "startConsumeTime", since))
                    .join();

            try (var consumer = consumer("rewound")) {
                assertThat(ids(consumer, 10)).isEqualTo(all);
            }
            awaitAcknowledgements();
        }
    }

    @Test
    void deliversAllTopicCopiesIncludingMovedOne() throws JMSException {
        cmq.call("CreateTopic", Map.of("topicName", "news")).join();
        for (var queue : List.of("copies", "parked")) {
            cmq.createQueue(queue, Map.of()).join();
        }
        Map.of("a", "copies", "b", "copies", "c", "parked")
                .forEach((name, queue) -> cmq.call(
                                "Subscribe",
                                Map.of(
                                        "topicName",
                                        "news",
                                        "subscriptionName",
                                        name,
                                        "protocol",
                                        "queue",
                                        "endpoint",
                                        queue))
                        .join());
        var consumer = consumer("copies");
        var published = session.createTextMessage("text");

        session.createProducer(session.createTopic("news")).send(published);
        assertThat(ids(consumer, 2)).containsOnly(published.getJMSMessageID());

        cmq.call("MoveMessages", Map.of("queueName", "parked", "targetQueue", "copies"))
                .join();
        var moved = consumer.receive(PATIENCE);
        assertThat(moved.getJMSMessageID()).isEqualTo(published.getJMSMessageID());
        assertThat(Collections.list((Enumeration<?>) moved.getPropertyNames()).toString())
                .doesNotContain("QMQ", "dlqDeliveryFailureCause");
    }

    @Test
    void deliversMovedCopyThroughAListWithANonDestructiveQueue() throws JMSException {
        cmq.call("DeclareQueue", Map.of("queueName", "kept", "nonDestructive", "1"))
                .join();
        cmq.call("CreateTopic", Map.of("topicName", "events")).join();
        for (var name : List.of("listed", "aside")) {
            cmq.createQueue(name, Map.of()).join();
            cmq.call(
                            "Subscribe",
                            Map.of(
                                    "topicName",
                                    "events",
                                    "subscriptionName",
                                    name,
                                    "protocol",
                                    "queue",
                                    "endpoint",
                                    name))
                    .join();
        }
        var consumer = consumer("kept,listed");
        var published = session.createTextMessage("text");
        session.createProducer(session.createTopic("events")).send(published);
        assertThat(ids(consumer, 1)).containsExactly(published.getJMSMessageID());
        // The connection remembers the ID, whereas the broker has no record of it for a new consumer.
        var next = consumer("kept,listed");
        consumer.close();

        cmq.call("MoveMessages", Map.of("queueName", "aside", "targetQueue", "listed"))
                .join();

        var moved = next.receive(PATIENCE);
        assertThat(moved).isNotNull();
        assertThat(moved.getJMSMessageID()).isEqualTo(published.getJMSMessageID());
    }

    /** The consumer holds a copy, many other messages and a second copy, and acknowledges the last message that it has received. */
    @ParameterizedTest
    @CsvSource({
        "range, tcp://%s, 2, 0",
        "individual, tcp://%s, 4, 101",
        "range-failover, failover:(tcp://%s), 2, 0",
        "individual-failover, failover:(tcp://%s), 4, 101"
    })
    void anAcknowledgementTellsTwoMessagesWithTheSameIdApart(String queue, String url, int mode, int left)
            throws JMSException {
        var topic = queue + "-topic";
        var parked = queue + "-parked";
        cmq.call("CreateTopic", Map.of("topicName", topic)).join();
        for (var name : List.of(queue, parked)) {
            cmq.createQueue(name, Map.of()).join();
            cmq.call(
                            "Subscribe",
                            Map.of("topicName", topic, "subscriptionName", name, "protocol", "queue", "endpoint", name))
                    .join();
        }
        var published = session.createTextMessage("text");
        session.createProducer(session.createTopic(topic)).send(published);
        var all = new ArrayList<>(List.of(published.getJMSMessageID()));
        all.addAll(send(queue, 100));

        try (var other = ClassicClient.at(url.formatted("127.0.0.1:" + node.port(Port.CORE)))
                .createConnection(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey())) {
            other.start();
            var holding = other.createSession(false, mode);
            var consumer = holding.createConsumer(holding.createQueue(queue));
            assertThat(ids(consumer, all.size())).isEqualTo(all);
            cmq.call("MoveMessages", Map.of("queueName", parked, "targetQueue", queue))
                    .join();
            var copy = consumer.receive(PATIENCE);
            assertThat(copy.getJMSMessageID()).isEqualTo(published.getJMSMessageID());

            copy.acknowledge();
        }

        var expected = new ArrayList<>(all.subList(0, left));
        expected.addAll(send(queue, 1));
        var consumer = consumer(queue);
        for (var id : expected) {
            assertThat(consumer.receive(PATIENCE).getJMSMessageID()).isEqualTo(id);
        }
    }

    @Test
    void redeliversUnacknowledgedMessageAfterRestart() throws JMSException {
        var sent = send("held", 3);
        try (var individual = connection.createSession(false, INDIVIDUAL_ACKNOWLEDGE)) {
            var consumer = individual.createConsumer(individual.createQueue("held"));
            assertThat(ids(consumer, 3)).isEqualTo(sent);

            node.restartAfter(Duration.ZERO);

            for (var id : sent) {
                var again = consumer.receive(PATIENCE);
                assertThat(again.getJMSMessageID()).isEqualTo(id);
                assertThat(again.getJMSRedelivered()).isTrue();
                again.acknowledge();
            }
        }
        var next = send("held", 1);
        assertThat(ids(consumer("held"), 1)).isEqualTo(next);
    }
}
