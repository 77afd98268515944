/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.queues.TestNode;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows a lost message from a busy queue through the scrapes to the alert rule, as {@code promtool} evaluates it. */
@LongGroup.Limits
final class MissingMessageAlertIT {
    private static final List<String> QUEUES = List.of("journal", "paged");
    private static final String SERIES = "quorummq_unbalanced_queues{state=\"missing\"}";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** One more than the rule waits. */
    private static final int MINUTES = 11;

    private final AtomicLong received = new AtomicLong();
    private final List<String> scraped = new ArrayList<>();

    /** Gives the test the queues of the engine. */
    public static final class QueueCollector implements ActiveMQServerPlugin {
        static final Map<String, Queue> CREATED = new ConcurrentHashMap<>();

        @Override
        public void afterCreateQueue(Queue queue) {
            CREATED.put(queue.getName().toString(), queue);
        }
    }

    @Test
    void alertFiresForOneLostMessageUnderSteadyLoadAndNotBefore(@TempDir Path scratch) throws Exception {
        TestPrerequisites.programs("promtool");
        var plugin = "<broker-plugin class-name='" + QueueCollector.class.getName() + "'/>";
        var producers = Executors.newCachedThreadPool();
        try (var node = new TestNode(scratch, xml -> xml.replace("</broker-plugins>", plugin + "</broker-plugins>"));
                var cmq = node.cmq();
                var connection = new JmsConnectionFactory("amqp://127.0.0.1:" + node.port(Port.AMQP))
                        .createConnection(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey())) {
            cmq.createQueue("journal", Map.of()).join();
            cmq.createQueue("paged", Map.of("rewindSeconds", "3600")).join();
            for (var queue : QUEUES) {
                cmq.sendMessage(queue, "to be lost", Duration.ZERO).join();
                startLoad(connection, queue, producers);
            }

            scrapeEveryMinute(node);
            for (var queue : QUEUES) {
                loseMessage(gate(queue));
            }
            await().atMost(PATIENCE).until(() -> scrapeAfterAMinute(node).equals("2.0"));
            scrapeEveryMinute(node);

            QUEUES.forEach(queue -> gate(queue).ledger().left(MessageEnd.PURGED, 1, null));
            await().atMost(PATIENCE).until(() -> scrapeAfterAMinute(node).equals("0.0"));
        } finally {
            producers.shutdownNow();
            QueueCollector.CREATED.clear();
        }

        assertThat(scraped.subList(0, MINUTES)).containsOnly("0.0");
        assertAlertFiresOnlyAtTheEnd(scratch);
    }

    /** Sends and receives until the connection is closed, and leaves the other messages in the queue. */
    private void startLoad(Connection connection, String queue, ExecutorService threads) throws JMSException {
        var receiving = connection.createSession(Session.AUTO_ACKNOWLEDGE);
        receiving
                .createConsumer(receiving.createQueue(queue), "isLoad = TRUE")
                .setMessageListener(message -> received.incrementAndGet());
        connection.start();
        var sending = connection.createSession(Session.AUTO_ACKNOWLEDGE);
        var producer = sending.createProducer(sending.createQueue(queue));
        var message = sending.createMessage();
        message.setBooleanProperty("isLoad", true);
        var unused = threads.submit(() -> {
            while (true) {
                producer.send(message);
            }
        });
    }

    private static GateQueue gate(String queue) {
        return (GateQueue) QueueCollector.CREATED.get(queue);
    }

    private static void loseMessage(GateQueue queue) throws Exception {
        var lost = await().atMost(PATIENCE)
                .until(
                        () -> queue.take(ref -> !ref.getMessage().containsProperty("isLoad"), 1, false),
                        taken -> !taken.isEmpty());
        if (lost.get(0) instanceof PagedReference paged) {
            queue.getPageSubscription().ack(paged);
        }
    }

    private void scrapeEveryMinute(TestNode node) throws IOException {
        for (var minute = 0; minute < MINUTES; minute++) {
            scraped.add(scrapeAfterAMinute(node));
        }
    }

    /** Lets messages pass while the balances are sampled, and then skips a minute. */
    private String scrapeAfterAMinute(TestNode node) throws IOException {
        var before = received.get();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(1)).until(() -> {
            node.running().brokers().get(0).imbalances();
            return received.get() > before + 20;
        });
        node.running().advanceClock(Duration.ofMinutes(1));
        var url = URI.create("http://127.0.0.1:" + node.port(Port.ADMIN) + "/metrics");
        try (var page = url.toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(SERIES))
                    .map(line -> line.substring(SERIES.length() + 1))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void assertAlertFiresOnlyAtTheEnd(Path scratch) throws Exception {
        var cases = """
                rule_files: ['%s']
                tests:
                  - interval: 1m
                    input_series:
                      - {series: '%s', values: %s}
                    promql_expr_test:
                      - {expr: 'count(ALERTS{alertname="QuorumMQMessagesMissing"})', eval_time: %dm, exp_samples: []}
                      - expr: 'count(ALERTS{alertname="QuorumMQMessagesMissing", alertstate="firing"})'
                        eval_time: %dm
                        exp_samples: [{labels: '{}', value: 1}]
                """.formatted(
                        Path.of("src/dist/monitoring/prometheus-rules.yaml").toAbsolutePath(),
                        SERIES,
                        String.join(" ", scraped),
                        MINUTES - 1,
                        2 * MINUTES - 1);
        var file = Files.writeString(scratch.resolve("cases.yaml"), cases);

        var result = DistributionLauncher.run(
                new ProcessBuilder("promtool", "test", "rules", file.toString()), scratch, TestCluster.PATIENCE);

        assertThat(result.exitCode()).as(scraped + result.out() + result.err()).isZero();
    }
}
