/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.OPERATOR;
import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.localcluster.BrokerXmlEditor;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class AutoSplitTest {
    private static final String[] NODES = {"n1", "n2", "n3"};

    /** The split moves the second half of the names, although one login consumes queues of both halves. */
    private static final List<String> CONSUMED = List.of("q10", "q49");

    @Test
    void aShardWithTooManyQueuesIsSplitOnceATenantIsSpreadAndAnOperatorKeepsAllQueues(@TempDir Path directory)
            throws Exception {
        try (var cluster = new ShardedCluster(directory, NODES.length, 1)) {
            for (var node : NODES) {
                new BrokerXmlEditor(cluster.home(node).directory())
                        .replace(
                                "ReplicationPlugin\">",
                                "$0<property key='split-queues' value='40'/><property key='split-check-seconds' value='1'/>");
            }
            cluster.start(NODES);
            assertThat(cluster.command("cluster", "plan")).contains("automatic splits: on");
            cluster.command("cluster", "maintenance", "1h");
            createUnusedTenant(cluster);
            send(cluster, IntStream.range(10, 50).mapToObj(n -> "q" + n).toList());
            receive(cluster, CONSUMED);
            send(cluster, CONSUMED);
            awaitPlan(cluster, "nothing is split while the cluster is in maintenance");
            assertThat(cluster.metrics(cluster.leaderOf(0))).contains("quorummq_auto_split_obstacles 1.0");
            cluster.command("cluster", "maintenance", "off");

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.command("cluster", "status"))
                            .contains("quorummq tenant set default spread=1"));
            assertThat(cluster.status().shards()).hasSize(1);
            var coordinator = cluster.leaderOf(0);
            cluster.command("tenant", "set", "default", "spread=1");
            await().atMost(PATIENCE)
                    .until(() -> cluster.commandOn("n1", "shard", "list", "--json")
                            .output()
                            .contains("\"finished\""));

            receive(cluster, CONSUMED);
            send(cluster, List.of("acme.q0"));
            assertThat(cluster.command("queue", "show", "q10")).containsPattern("(?m)^shard +0$");
            assertThat(cluster.command("queue", "show", "q49")).containsPattern("(?m)^shard +1$");
            assertThat(cluster.metrics(coordinator)).contains("quorummq_auto_splits_total{cause=\"queue_count\"} 1.0");

            send(cluster, IntStream.range(10, 50).mapToObj(n -> "r" + n).toList());
            awaitPlan(cluster, "Automatic splits pause for another");
            cluster.stop(NODES);
            cluster.start(NODES);
            assertThat(awaitPlan(cluster, "Automatic splits pause for another"))
                    .contains("planned: split tenant default (names from r");

            cluster.command("cluster", "auto-split", "off");
            assertThat(cluster.command("cluster", "plan")).endsWith("automatic splits: off\n");
            assertThat(cluster.status().shards()).hasSize(2);
        }
    }

    /** Creates a tenant that is large enough to move, and that no operator has used over a messaging protocol. */
    private static void createUnusedTenant(ShardedCluster cluster) {
        cluster.command("tenant", "create", "acme");
        IntStream.range(0, 6).forEach(n -> cluster.command("queue", "create", "q" + n, "--tenant", "acme"));
    }

    private static String awaitPlan(ShardedCluster cluster, String expected) {
        return await().atMost(PATIENCE)
                .until(() -> cluster.commandOn("n1", "cluster", "plan").output(), plan -> plan.contains(expected));
    }

    private static void send(ShardedCluster cluster, List<String> queues) throws JMSException {
        try (var connection = cluster.amqp("n1", OPERATOR)) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            for (var queue : queues) {
                session.createProducer(session.createQueue(queue)).send(session.createTextMessage(queue));
            }
        }
    }

    private static void receive(ShardedCluster cluster, List<String> queues) throws JMSException {
        try (var connection = cluster.amqp("n1", OPERATOR)) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            for (var queue : queues) {
                var message = session.createConsumer(session.createQueue(queue)).receive(PATIENCE.toMillis());
                assertThat(message.getBody(String.class)).isEqualTo(queue);
            }
        }
    }
}
