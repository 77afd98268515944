/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.json.Json;
import io.quorummq.queues.TestNode;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the tails of queues and topics with the commands and the REST API, against a real node. */
@Isolated
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TailTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final StringWriter log = new StringWriter();
    private final WriterAppender appender =
            WriterAppender.newBuilder().setName("tails").setTarget(log).build();
    private final Logger audit = (Logger) LogManager.getLogger("io.quorummq.audit");
    private TestNode node;
    private CliRunner shell;
    private RestUser rest;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = new TestNode(directory, xml -> xml);
        shell = new CliRunner(node);
        rest = new RestUser(node.port(Port.CMQ), TestNode.CREDENTIAL);
        appender.start();
        audit.addAppender(appender);
        audit.setLevel(Level.INFO);
    }

    @AfterAll
    void stop() {
        audit.removeAppender(appender);
        node.close();
    }

    @Test
    void commandShowsNewMatchingMessagesWithoutConsumingThemAndIsAuditedOnce() {
        shell.out("queue create orders");
        shell.out("send orders old --property region=north");
        var tail = CompletableFuture.supplyAsync(
                () -> shell.out("queue tail orders --max 2 --selector", "region = 'north'"),
                Thread::startVirtualThread);
        await().atMost(PATIENCE).until(() -> log.toString().contains("queueName=orders"));

        assertThat(shell.rows("queue consumers orders")).isEmpty();
        shell.out("send orders first --property region=north");
        shell.out("send orders other --property region=south");
        shell.out("send orders second --property region=north --delay 1h");

        assertThat(tail)
                .succeedsWithin(PATIENCE)
                .asString()
                .containsSubsequence("body         first", "body         second")
                .doesNotContain("body         old", "body         other");
        assertThat(log.toString()).containsOnlyOnce("AKIDqueues: TailQueue queueName=orders selector=region = 'north'");

        assertThat(shell.out("receive orders --max 9").lines()).containsExactly("old", "first", "other");
    }

    @Test
    void topicTailIsNoSubscriber() {
        shell.out("topic create news");
        var tail = CompletableFuture.supplyAsync(
                () -> shell.out("topic tail news --max 1 --json"), Thread::startVirtualThread);

        try (var jms = shell.jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            await().atMost(PATIENCE).until(() -> {
                assertThat(shell.runExpecting(1, "publish news rejected").err()).contains("no subscription");
                jms.createProducer().send(jms.createTopic("news"), "unheard");
                return tail.isDone();
            });
        }

        assertThat(Json.parse(tail.join().getBytes(UTF_8)))
                .containsEntry("body", "unheard")
                .containsEntry("topic", "news");
    }

    @Test
    void onlyCommittedMessagesAppearAndALargeOneOutlastsItsFile() throws Exception {
        var tail = start("mixed") + "&selector=size%3D1";
        try (var jms = shell.jms(JMSContext.SESSION_TRANSACTED)) {
            var queue = jms.createQueue("mixed");
            var producer = jms.createProducer().setProperty("size", 1);
            producer.send(queue, "rolled back");
            jms.rollback();
            producer.send(queue, "committed").send(queue, new byte[300_000]);
            assertThat(rest.json(tail + "&waitSeconds=0").rows("messages")).isEmpty();
            jms.commit();
        }
        assertThat(shell.out("queue purge mixed --yes")).isEqualTo("2 deleted");

        assertThat(rest.json(tail).rows("messages"))
                .extracting(
                        message -> message.text("body"),
                        message -> message.members().get("bodyTruncated"))
                .containsExactly(tuple("committed", false), tuple("", true));
    }

    @Test
    void slowViewerIsToldHowManyItMissed() throws Exception {
        var tail = start("busy");
        // A message takes twice its size, and the buffers have 2% of the heap.
        var sent = Runtime.getRuntime().maxMemory() / 50 / 400_000 + 2;
        for (var i = 0; i < sent; i++) {
            rest.json("POST /queues/busy/messages " + i + "-" + "x".repeat(200_000));
        }

        var page = rest.json(tail + "&limit=1");

        assertThat(page.number("missed")).isPositive();
        assertThat(page.rows("messages").getFirst().text("body")).startsWith(page.number("missed") + "-");
    }

    @Test
    void newLeaderReportsTheGapAndContinues() throws Exception {
        var tail = start("moving");

        node.restartAfter(Duration.ZERO);
        var gap = rest.json(tail);
        shell.out("send moving after");
        var next = rest.json("GET /queues/moving/tail?cursor=" + gap.text("nextCursor"));

        assertThat(gap.members()).containsEntry("interrupted", true);
        assertThat(next.members()).containsEntry("interrupted", false);
        assertThat(next.rows("messages"))
                .extracting(message -> message.text("body"))
                .containsExactly("after");
    }

    @Test
    void commandOutlastsItsNode() {
        shell.out("queue create lasting");
        var tail = CompletableFuture.supplyAsync(
                () -> shell.runExpecting(0, "queue tail lasting --max 1"), Thread::startVirtualThread);
        await().atMost(PATIENCE).until(() -> log.toString().contains("queueName=lasting"));

        node.restartAfter(Duration.ZERO);
        await().atMost(PATIENCE).until(() -> log.toString().matches("(?s).*queueName=lasting.*queueName=lasting.*"));
        shell.out("send lasting after");

        assertThat(tail).succeedsWithin(PATIENCE);
        assertThat(tail.join().out()).contains("after");
        assertThat(tail.join().err()).contains("messages may be missing here");
    }

    @Test
    void invalidRequestsAndTooManyTailsAreRejected() throws Exception {
        assertThat(rest.status("GET /queues/missing/tail")).isEqualTo(404);
        assertThat(rest.status("GET /topics/missing/tail")).isEqualTo(404);
        assertThat(rest.status("GET /queues/DLQ/tail?cursor=17")).isEqualTo(400);
        assertThat(rest.status("GET /queues/DLQ/tail?selector=(")).isEqualTo(400);
        assertThat(rest.status("GET /queues/DLQ/tail?waitSeconds=31")).isEqualTo(400);

        await().atMost(PATIENCE).until(() -> rest.status("PUT /tenants/acme") == 201);
        for (var i = 0; i <= 32; i++) {
            rest.json("PUT /queues/q" + i + "?tenant=acme");
            assertThat(rest.call("GET /queues/q" + i + "/tail?tenant=acme").body())
                    .contains(i < 32 ? "nextCursor" : "at most 32");
        }
        assertThat(rest.status("GET /queues/DLQ/tail")).isEqualTo(200);
        node.restartAfter(Duration.ZERO); // Gives the other tests their memory back.
    }

    /** Creates a queue, starts its tail, and returns the next request. */
    private String start(String queue) throws Exception {
        shell.out("queue create " + queue);
        var path = "GET /queues/" + queue + "/tail";
        return path + "?cursor=" + rest.json(path).text("nextCursor");
    }
}
