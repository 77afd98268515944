/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.node.restore.OldBrokerFiles;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that messages imported from an Artemis broker have the same guarantees as the cluster's own messages. */
@LongGroup.Recovery
final class ArtemisImportIT {
    private static final long RECEIVE_MILLIS = 60_000;
    /** The metric for delayed messages stored on disk. The old broker kept these messages in memory. */
    private static final String DELAYED_ON_DISK = "quorummq_delayed_messages{horizon=\"later\"}";

    @TempDir
    Path directory;

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void importedMessagesSurviveLeaderKillInOrder() throws Exception {
        var old = OldBrokerFiles.unpack(Files.createDirectory(directory.resolve("old")));
        TestCluster.in(directory).use(cluster -> {
            var first = cluster.nodes().get(0);
            var instances = String.valueOf(first.home().getParent());
            assertThat(first.command("import", old.toString(), "--home", instances))
                    .matches(NodeCommandResult::isSuccess);
            cluster.startAll();
            cluster.awaitHealthy(TestCluster.PATIENCE);
            var leader = cluster.awaitLeader(TestCluster.PATIENCE);
            assertThat(first.command("cluster", "verify")).matches(NodeCommandResult::isSuccess);
            await().atMost(TestCluster.PATIENCE).until(() -> leader.metric(DELAYED_ON_DISK) >= 50);
            leader.kill();
            cluster.awaitOtherLeader(leader, TestCluster.PATIENCE);

            try (var cmq = cluster.cmq(cluster.awaitLeader(TestCluster.PATIENCE));
                    var connection = connect(cluster)) {
                var oldest = cmq.receiveMessage("orders", Duration.ofSeconds(10))
                        .get()
                        .orElseThrow();
                assertThat(oldest.body()).isEqualTo("order 100");
                cmq.deleteMessage("orders", oldest.receiptHandle()).get();
                assertThat(numbers(connection, "orders", 204))
                        .containsExactlyElementsOf(Stream.concat(numbered(101, 300), numbered(0, 5))
                                .toList());
                assertThat(numbers(connection, "paged", 3000))
                        .containsExactlyElementsOf(numbered(0, 3000).toList());
                assertThat(numbers(connection, "amqp", 11))
                        .containsExactlyElementsOf(
                                Stream.concat(numbered(0, 10), numbered(0, 1)).toList());
            }
        });
    }

    private static Stream<Integer> numbered(int from, int to) {
        return IntStream.range(from, to).boxed();
    }

    private static Connection connect(LocalCluster cluster) throws JMSException {
        var access = cluster.access();
        var connection = new ActiveMQConnectionFactory(access.coreUri())
                .createConnection(
                        access.credential().secretId(), access.credential().secretKey());
        connection.start();
        return connection;
    }

    /** Receives the given number of messages and then any that remain, and returns their numbers. */
    private static List<Integer> numbers(Connection connection, String queue, int count) throws JMSException {
        try (var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue(queue))) {
            var numbers = new ArrayList<Integer>();
            Message message;
            while ((message = consumer.receive(numbers.size() < count ? RECEIVE_MILLIS : 100)) != null) {
                numbers.add(message.getIntProperty("n"));
            }
            session.commit();
            return numbers;
        }
    }
}
