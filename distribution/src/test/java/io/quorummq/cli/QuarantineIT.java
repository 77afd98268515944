/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static io.quorummq.cli.ShardedCluster.OPERATOR;
import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.push.TestEndpoint;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows messages that cannot be decoded through a failover, a split and a restore, with an operator's commands. */
@LongGroup.Failover
final class QuarantineIT {
    private static final String[] NODES = {"n1", "n2", "n3"};
    private static final List<String> QUEUES = List.of("orders", "orders-paged");

    /** The split moves this queue with its topic, although the name stays on shard 0. */
    private static final String SUBSCRIPTION = "billing:global";

    /** Takes three chunks to export. */
    private static final String LARGE =
            IntStream.range(0, 120_000).mapToObj(Integer::toString).collect(Collectors.joining());

    private final StringWriter log = new StringWriter();
    private final WriterAppender appender =
            WriterAppender.newBuilder().setName("quarantine").setTarget(log).build();
    private final List<Logger> loggers = List.of(
            (Logger) LogManager.getLogger(UnreadableItems.class), (Logger) LogManager.getLogger("io.quorummq.audit"));

    /** The IDs in each quarantine: that of a small message, and in {@link #QUEUES} also that of a large one. */
    private final Map<String, List<String>> quarantined = new HashMap<>();

    @TempDir
    Path directory;

    @BeforeEach
    void captureLog() {
        appender.start();
        loggers.forEach(logger -> logger.addAppender(appender));
        loggers.forEach(logger -> logger.setLevel(Level.INFO));
    }

    @AfterEach
    void releaseLog() {
        loggers.forEach(logger -> logger.removeAppender(appender));
    }

    @Test
    void unreadableMessagesAffectNoOthersAndStayIntactUntilAnOperatorRemovesThem() throws Exception {
        var backup = directory.resolve("backup").toString();
        try (var endpoint = new TestEndpoint(() -> 503)) {
            try (var cluster = configured("first")) {
                cluster.start(NODES);
                sendMessages(cluster, endpoint);
                var leader = cluster.leaderOf(0);
                cluster.stop(leader);
                cluster.leaderOf(0);
                cluster.start(leader);
                otherMessagesArriveAndTheUnreadableAreReported(cluster);
                assertIntact(cluster);

                await().atMost(PATIENCE)
                        .untilAsserted(() -> cluster.command(
                                "shard", "split", "--tenant=default", "--prefix=o", "--spread", "--dry-run"));
                cluster.command("shard", "split", "--tenant=default", "--prefix=o", "--spread", "--yes");
                assertIntact(cluster);
                cluster.command("backup", backup);
            }
            try (var restored = configured("restored")) {
                assertThat(NODES)
                        .allSatisfy(node -> assertThat(restored.commandOn(node, "restore", backup))
                                .returns(0, InProcessCommand::exitCode));
                restored.start(NODES);
                restored.command("cluster", "resume");
                assertIntact(restored);
                retryAndDiscardSurviveAFailover(restored);
            }
        }
    }

    private ShardedCluster configured(String name) throws IOException {
        var cluster = new ShardedCluster(directory.resolve(name), NODES.length, 1);
        for (var node : NODES) {
            var xml = new BrokerXmlEditor(cluster.home(node).directory());
            xml.replace("</broker-plugins>", "<broker-plugin class-name='" + DamagingPlugin.class.getName() + "'/>$0");
            xml.replace(
                    "</address-settings>",
                    "<address-setting match='orders-paged'><max-size-bytes>0</max-size-bytes></address-setting>$0");
            xml.replace(Pattern.quote("${quorummq.push.allowed.networks:}"), "127.0.0.1");
        }
        return cluster;
    }

    private static void sendMessages(ShardedCluster cluster, TestEndpoint endpoint) throws JMSException {
        cluster.command("topic", "create", "offers");
        cluster.command(
                "subscription", "create", "offers", "hook", endpoint.address().toString());
        try (var connection = cluster.amqp("n1", OPERATOR)) {
            var session = connection.createSession();
            for (var name : QUEUES) {
                var queue = session.createQueue(name);
                send(session, queue, "first", "readable");
                send(session, queue, "small", DamagingPlugin.MARKER);
                send(session, queue, LARGE, DamagingPlugin.MARKER);
                send(session, queue, "last", "readable");
            }
            var topic = session.createTopic("offers");
            session.createSharedDurableConsumer(topic, "billing").close();
            send(session, topic, "small", DamagingPlugin.MARKER);
        }
    }

    private void otherMessagesArriveAndTheUnreadableAreReported(ShardedCluster cluster) throws Exception {
        // This connection does not reconnect, so its last receive shows that it was never closed.
        try (var bystander = cluster.amqp("n2", OPERATOR)) {
            var session = bystander.createSession();
            var consumer = session.createConsumer(session.createQueue("bystander"));
            QUEUES.forEach(queue -> assertReceives(cluster, queue, "first", "last"));
            var push = await().atMost(PATIENCE)
                    .until(
                            () -> Pattern.compile("quorummq\\.push\\.\\S+").matcher(status(cluster)),
                            matcher -> matcher.find())
                    .group();
            for (var queue : List.of(QUEUES.get(0), QUEUES.get(1), SUBSCRIPTION, push)) {
                var ids = list(cluster, queue);
                assertThat(ids).hasSize(QUEUES.contains(queue) ? 2 : 1);
                quarantined.put(queue, ids);
                assertThat(log.toString()).contains("message " + ids.get(0) + " of queue " + queue + " (");
                assertThat(status(cluster)).contains(String.join(", ", ids) + " of queue " + queue + " (");
            }
            for (var queue : QUEUES) {
                var metric = "quorummq_queue_unreadable_items{id=\"%s\",kind=\"message\",queue=\"%s\"} 2"
                        .formatted(quarantined.get(queue).get(0), queue);
                await().atMost(PATIENCE)
                        .untilAsserted(() ->
                                assertThat(cluster.metrics(cluster.leaderOf(0))).contains(metric));
            }
            assertThat(cluster.metrics(cluster.leaderOf(0)))
                    .contains("{queue=\"orders\",state=\"paged\"} 0")
                    .containsPattern("queue=\"orders-paged\",state=\"paged\"} [1-4]");
            cluster.command("send", "bystander", "still connected");
            assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
        }
    }

    private void assertIntact(ShardedCluster cluster) {
        quarantined.forEach((queue, ids) -> {
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(list(cluster, queue)).as(queue).isEqualTo(ids));
            for (var node : NODES) {
                assertThat(export(cluster, node, queue, ids.get(0)))
                        .hasBinaryContent(DamagingPlugin.STORED.get(ids.get(0)));
                if (ids.size() > 1) {
                    assertThat(export(cluster, node, queue, ids.get(1)))
                            .content(ISO_8859_1)
                            .contains(DamagingPlugin.MARKER)
                            .endsWith(LARGE);
                }
            }
        });
    }

    private void retryAndDiscardSurviveAFailover(ShardedCluster cluster) {
        for (var queue : QUEUES) {
            var small = quarantined.get(queue).get(0);
            assertThat(cluster.command("quarantine", "list", queue, "--limit=1", "--json"))
                    .contains("--after " + small, "\"msgId\":\"" + small + "\",\"format\":\"amqp\"");
            var retry = cluster.commandOn("n2", "quarantine", "retry", queue, "--all");
            assertThat(retry.exitCode()).isOne();
            assertThat(retry.output()).contains("1 returned to the queue", "message " + small + " is still unreadable");
        }
        quarantined.forEach(
                (queue, ids) -> assertThat(cluster.command("quarantine", "discard", queue, ids.get(0), "--yes"))
                        .contains("1 deleted"));
        assertThat(log.toString())
                .contains(OPERATOR.secretId() + ": RetryQuarantined", OPERATOR.secretId() + ": DiscardQuarantined");

        cluster.stop(cluster.leaderOf(1));
        cluster.leaderOf(0);
        cluster.leaderOf(1);

        QUEUES.forEach(queue -> assertReceives(cluster, queue, LARGE));
        assertThat(quarantined.keySet()).allMatch(queue -> list(cluster, queue).isEmpty());
        assertThat(status(cluster)).doesNotContain("unreadable");
    }

    private Path export(ShardedCluster cluster, String node, String queue, String id) {
        var file = directory.resolve(UUID.randomUUID() + ".amqp");
        assertThat(cluster.commandOn(node, "quarantine", "export", queue, id, file.toString())
                        .output())
                .contains("bytes in format amqp exported");
        return file;
    }

    private static List<String> list(ShardedCluster cluster, String queue) {
        return cluster.command("quarantine", "list", queue)
                .lines()
                .skip(1)
                .map(row -> row.substring(0, row.indexOf(' ')))
                .toList();
    }

    private static String status(ShardedCluster cluster) {
        return cluster.commandOn(cluster.runningNodes().get(0), "cluster", "status")
                .output();
    }

    private static void send(Session session, Destination to, String body, String correlationId) throws JMSException {
        var message = session.createTextMessage(body);
        message.setJMSCorrelationID(correlationId);
        session.createProducer(to).send(message);
    }

    private static void assertReceives(ShardedCluster cluster, String queue, String... bodies) {
        try (var connection = cluster.amqp(cluster.runningNodes().get(0), OPERATOR)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(queue));
            for (var body : bodies) {
                assertThat(consumer.receive(PATIENCE.toMillis()).getBody(String.class))
                        .isEqualTo(body);
            }
            session.commit();
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }
}
