/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.recovery;

import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import jakarta.jms.JMSException;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Uses the queues of a {@link ShardedCluster} through one of its nodes. */
record Queues(ShardedCluster cluster, String node, Credential login) {
    /** Creates the client of the operator, on n1. */
    Queues(ShardedCluster cluster) {
        this(cluster, "n1", ShardedCluster.OPERATOR);
    }

    static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
    }

    CmqClient client() {
        var endpoint = URI.create("http://127.0.0.1:" + cluster.port(node, Port.CMQ));
        return CmqClient.blocking(endpoint, login, InstantSource.system(), new SecureRandom());
    }

    Queues on(ShardedCluster other, String label) {
        return new Queues(other, label, login);
    }

    void create(String... queues) {
        try (var client = client()) {
            Stream.of(queues)
                    .forEach(queue -> client.createQueue(queue, Map.of()).join());
        }
    }

    /** Sends over HTTP, and returns the IDs of the messages. */
    List<String> send(String queue, List<String> bodies) {
        try (var client = client()) {
            return bodies.stream()
                    .map(body -> client.sendMessage(queue, body, Duration.ZERO).join())
                    .toList();
        }
    }

    /** Sends over AMQP, so that a message for another shard passes through an outbox. */
    void forward(String queue, List<String> bodies) throws JMSException {
        try (var connection = cluster.amqp(node, login)) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue(queue));
            for (var body : bodies) {
                producer.send(session.createTextMessage(body));
            }
        }
    }

    /** Consumes a message over AMQP, and returns its redelivered flag. */
    boolean isNextFlagged(String queue) throws JMSException {
        count(queue);
        try (var connection = cluster.amqp(node, login)) {
            connection.start();
            var session = connection.createSession();
            return session.createConsumer(session.createQueue(queue))
                    .receive(ShardedCluster.PATIENCE.toMillis())
                    .getJMSRedelivered();
        }
    }

    /** Waits until the queue responds, and returns its number of visible messages. */
    long count(String queue) {
        try (var client = client()) {
            return await().atMost(ShardedCluster.PATIENCE)
                    .ignoreExceptions()
                    .until(
                            () -> client.answer("GetQueueAttributes", Map.of("queueName", queue))
                                    .number("activeMsgNum"),
                            count -> true);
        }
    }

    /** Waits for the given number of messages, and then receives and deletes all that are visible. */
    List<String> drain(String queue, int expected) {
        await().atMost(ShardedCluster.PATIENCE).until(() -> count(queue), count -> count >= expected);
        var bodies = new ArrayList<String>();
        try (var client = client()) {
            for (var received = receive(client, queue); !received.isEmpty(); received = receive(client, queue)) {
                received.forEach(message -> bodies.add(message.body()));
                client.batchDeleteMessage(
                                queue,
                                received.stream()
                                        .map(ReceivedMessage::receiptHandle)
                                        .toList())
                        .join();
            }
        }
        return bodies;
    }

    static List<ReceivedMessage> receive(CmqClient client, String queue) {
        return client.batchReceiveMessage(queue, 16, Duration.ZERO).join();
    }
}
