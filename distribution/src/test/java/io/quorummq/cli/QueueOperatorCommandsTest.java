/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.json.Json;
import io.quorummq.queues.TestNode;
import jakarta.jms.JMSContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the CLI commands with which an operator inspects and repairs queues, against a real node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class QueueOperatorCommandsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String TRACEPARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    private TestNode node;
    private CliRunner shell;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = new TestNode(directory, xml -> xml);
        shell = new CliRunner(node);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void quarantineCommandsDestroyNothingByAccident(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("earlier"), "kept");

        assertThat(shell.runExpecting(1, "quarantine export DLQ 1", file.toString())
                        .err())
                .contains("already exists");
        assertThat(shell.runExpecting(1, "quarantine export DLQ 1", file + ".new")
                        .err())
                .contains("msgId=1");
        assertThat(directory.toFile().list()).containsExactly("earlier");
        assertThat(shell.runExpecting(2, "quarantine discard DLQ").err()).contains("--all");
        assertThat(shell.atTerminal(false)
                        .runExpecting(1, "quarantine discard DLQ --all")
                        .err())
                .contains("not confirmed");
        assertThat(shell.atTerminal(false).out("quarantine discard DLQ --all --yes --json"))
                .isEqualTo("{\"msgCount\":0,\"skipped\":0,\"problem\":\"\"}");
        assertThat(shell.runExpecting(1, "quarantine list acme.orders").err()).contains("--tenant");
    }

    @Test
    void terminalHasTheNamesOfTheRestApiAndScriptsKeepThoseOfCmq() {
        var terminal = shell.atTerminal(true);
        shell.out("queue create named retentionSeconds=1h");
        shell.out("topic create named-news");
        shell.out("subscription create named-news all named filterTag=a filterTags=b");

        assertThat(terminal.out("subscription show named-news all"))
                .contains("filterTags", "[a, b]", "retryPolicy")
                .doesNotContain("notify");
        assertThat(shell.out("subscription show named-news all")).contains("filterTag ", "notifyStrategy");
        assertThat(terminal.runExpecting(
                                1, "queue set named deadLetterPolicy.queue=DLQ deadLetterPolicy.maxAgeSeconds=2h")
                        .err())
                .contains("deadLetterPolicy.maxAgeSeconds=7200", "less than retentionSeconds");
        assertThat(terminal.runExpecting(1, "queue set named maxMsgSize=1").err())
                .contains("maxMsgSize=1");
        assertThat(shell.runExpecting(2, "queue set named size=1").err())
                .contains("maxMessageBytes", "deadLetterPolicy.queue", " maxReceiveCount")
                .doesNotContain("maxMsg");
    }

    @Test
    void listPrintsCountsOnTerminalAndNamesWhenPiped() {
        fill("listed.a", 1);
        fill("listed.b", 3);
        try (var cmq = node.cmq()) {
            cmq.call("DeclareQueue", Map.of("queueName", "listed.reader", "kind", "subscription", "address", "news"))
                    .join();
        }

        assertThat(shell.out("queue list listed")).isEqualTo("listed.a\nlisted.b");
        assertThat(shell.out("queue list listed --sort messages --limit 1")).isEqualTo("listed.b");
        assertThat(shell.atTerminal(true).out("queue list listed"))
                .startsWith("QUEUE")
                .containsPattern("listed.b +queue +3 +3 +0 +0 +0 +\\d+ ");
        assertThat(shell.rows("queue list listed.b").get(0).members())
                .containsKeys("queueId", "queueName")
                .containsEntry("messages", 3);
    }

    @Test
    void watchModePrintsRates() {
        fill("watched", 1);

        var busy = shell.onFirstWait(() -> fill("watched", 20))
                .rows("queue list watched --times 2 --interval 1")
                .get(0);

        assertThat(Double.valueOf(busy.text("addedPerSecond"))).isPositive();
        assertThat(busy.members()).containsEntry("acknowledgedPerSecond", 0.0);
        assertThat(shell.atTerminal(true).out("queue list watched --times 1"))
                .startsWith(Terminal.CLEAR_SCREEN)
                .contains("IN/S");
    }

    @Test
    void showSendClearAndDeleteWorkForExtendedNames() {
        fill("com.acme.orders", 1);

        shell.out("send com.acme.orders more");
        shell.out("send com.acme.orders later --delay 600");
        awaitBodies("com.acme.orders", "0", "more");
        assertThat(shell.out("queue show com.acme.orders"))
                .containsPattern("messages +3")
                .containsPattern("activeMsgNum +2");
        shell.out("queue clear com.acme.orders");
        awaitBodies("com.acme.orders");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(shell.out("queue show com.acme.orders"))
                        .containsPattern("balance.entered +3\\Rbalance.purged +3 purged .*\\Rbalance.held +0$"));
        assertThat(shell.out("queue show com.acme.orders --json")).contains("\"reason\":\"purged\"");
        shell.out("queue delete com.acme.orders");
        assertThat(shell.runExpecting(1, "queue show com.acme.orders").err())
                .contains("queue is not existed", "com.acme.orders");
    }

    @Test
    void showPrintsTheBalance() {
        shell.out("queue create Ledger");

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(shell.out("queue show Ledger")).contains("balance.held"));
        shell.out("queue delete Ledger");
    }

    @Test
    void showSendClearAndDeleteWorkForQueuesThatCmqActionsReject() {
        for (var name : List.of("quorummq.mine", "issue#7")) {
            try (var cmq = node.cmq()) {
                cmq.callAndWait("DeclareQueue", Map.of("queueName", name));
            }

            shell.out("send " + name + " hello");
            assertThat(shell.out("queue show " + name)).containsPattern("messages +1");
            shell.out("queue clear " + name);
            shell.out("queue delete " + name);
            shell.runExpecting(1, "queue show " + name);
        }
    }

    @Test
    void subscribersAppearInTopicQueueAndConnectionListings() {
        try (var jms = shell.jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            jms.createSharedDurableConsumer(jms.createTopic("acme.news"), "readers");
            jms.createProducer().send(jms.createTopic("acme.news"), "hello");

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(shell.out("topic list acme.news --table"))
                            .containsPattern("acme.news +1 +1 +1 "));
            assertThat(shell.out("queue show readers")).containsPattern("kind +subscription");
            assertThat(shell.out("queue consumers readers")).containsPattern("AKIDqueues +CORE");
            assertThat(shell.out("connections")).containsPattern("AKIDqueues +CORE");
            assertThat(shell.rows("connections nobody")).isEmpty();
        }
    }

    @Test
    void browsePagesThroughMessagesWithoutConsumingThem() {
        fill("browsed", 130);

        assertThat(bodies("browsed")).hasSize(130).doesNotHaveDuplicates();
        assertThat(shell.runExpecting(0, "queue browse browsed --offset 5 --limit 2")
                        .err())
                .contains("examined 7 of 130 messages", "--cursor ");
        assertThat(shell.out("queue browse browsed --selector", "n = 7"))
                .containsOnlyOnce("message ")
                .containsPattern("property +n=7")
                .containsPattern("receives +0");
    }

    @Test
    void escapesControlCharactersInClientSuppliedText() {
        var name = "odd\033[2J\nname";
        fill(name, 1);
        shell.out("send", name, "\033]0;title\007");

        assertThat(shell.out("queue list odd")).isEqualTo("odd\\u001b[2J\\nname");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(shell.out("queue list odd --table")
                                + shell.out("queue show", name)
                                + shell.out("queue browse", name))
                        .contains("title")
                        .doesNotContain("\033", "\007"));
    }

    @Test
    void sentFieldsAreBrowsedAndReceivedWithTheirTypes() {
        shell.out("queue create fields");
        var send = "send fields hello --correlation-id c7 --reply-to answers --reply-to-type topic --type order"
                + " --priority 7 --ttl 3600 --group g1 --content-type text/plain --tracestate a=b --traceparent "
                + TRACEPARENT + " --property url=a:b=c --property a:b:string=1 --property z:boolean=true"
                + " --property b:byte=-128 --property s:short=2 --property i:int=3 --property f:float=0.1"
                + " --property l:long=9007199254740993 --property d:double=2 --property raw:binary=AP8=";
        shell.out(send);
        shell.out(send);
        var shown = List.of(
                "correlationId=c7",
                "replyToType=topic",
                "msgType=order",
                "priority=7",
                "groupId=g1",
                "contentType=text/plain",
                "traceparent=" + TRACEPARENT,
                "tracestate=a=b",
                "url=a:b=c\n",
                "a:b=1\n",
                "z=true (boolean)",
                "b=-128 (byte)",
                "s=2 (short)",
                "i=3 (int)",
                "f=0.1 (float)",
                "l=9007199254740993 (long)",
                "d=2.0 (double)");

        awaitBodies("fields", "hello", "hello");
        assertThat(shell.out("queue browse fields")).contains(shown).contains("answers", "raw=00ff (binary)");
        assertThat(shell.out("receive fields --details --delete"))
                .contains(shown)
                .contains("replyTo=answers", "raw=AP8= (binary)", "expires");
        assertThat(shell.out("receive fields --json"))
                .startsWith("{\"msgId\":")
                .contains("\"correlationId\":\"c7\"", "\"l\":9007199254740993", "\"s\":\"short\"", "\"expireTime\":");
    }

    @Test
    void binaryBodyIsPublishedOnceAndWrittenUnchanged(@TempDir Path directory) throws IOException {
        var bytes = new byte[] {0, (byte) 0xff, '\r', '\n'};
        var source = Files.write(directory.resolve("source"), bytes);
        var copy = directory.resolve("copy");
        shell.out("queue create photos");
        shell.out("topic create camera");
        shell.out("subscription create camera all photos");
        var publish = "publish camera --deduplication-id p1 --type photo --binary " + source;
        shell.out(publish);
        shell.out(publish);
        shell.withInput(bytes).out("send photos --binary -");

        assertThat(shell.runExpecting(1, "receive photos --delete --visibility-timeout 1 --output " + directory)
                        .err())
                .contains(directory.toString());
        var piped = new ByteArrayOutputStream();
        shell.run(piped, "receive photos --wait 20 --delete --output -");
        shell.out("receive photos --wait 20 --delete --output " + copy);

        assertThat(piped.toByteArray()).isEqualTo(bytes);
        assertThat(copy).hasBinaryContent(bytes);
        assertThat(shell.runExpecting(1, "receive photos --output " + copy).err())
                .contains("no message");
    }

    @Test
    void leasedMessageIsExtendedReleasedDeadLetteredAndDeleted() {
        shell.out("queue create failed-jobs");
        shell.out("queue create jobs deadLetterQueueName=failed-jobs policy=0 maxReceiveCount=9");
        shell.out("send jobs work");

        var first = receive("jobs --visibility-timeout 600");
        var handle = first.text("receiptHandle");
        assertThat(first.number("nextVisibleTime") - first.number("firstDequeueTime"))
                .isBetween(599L, 601L);
        assertThat(Instant.parse(shell.out("message extend jobs " + handle + " --visibility-timeout 3600")))
                .isAfter(node.instant().plusSeconds(3000));
        shell.out("message release jobs " + handle);
        shell.runExpecting(1, "message delete jobs " + handle);
        shell.out("message dead-letter jobs " + receive("jobs").text("receiptHandle") + " --reason", "no stock");

        var dead = receive("failed-jobs");
        assertThat(dead.text("deadLetterReason")).contains("no stock");
        shell.out("message delete failed-jobs " + dead.text("receiptHandle"));
        shell.runExpecting(1, "message release failed-jobs " + dead.text("receiptHandle"));

        shell.out("send jobs later");
        shell.out("message release jobs " + receive("jobs").text("receiptHandle") + " --delay 600");
        assertThat(shell.out("receive jobs")).isEmpty();
    }

    private ResponseRow receive(String arguments) {
        return new ResponseRow(
                Json.parse(shell.out("receive --json --wait 20 " + arguments).getBytes(UTF_8)));
    }

    @Test
    void moveAndPurgeAffectOnlySelectedMessages() {
        fill("from", 6);
        shell.out("queue create to");
        var id = shell.rows("queue browse from").get(0).text("msgId");

        assertThat(shell.out("queue move from to --id " + id)).isEqualTo("1 moved, 0 stayed");
        assertThat(shell.runExpecting(1, "queue move from to --id " + id).err()).contains("could not be found");
        assertThat(shell.out("queue move from to --max 2 --json")).contains("\"moved\":2");
        assertThat(shell.out("queue purge from --selector", "n = 4")).isEqualTo("1 deleted, 0 stayed");
        shell.runExpecting(2, "queue purge from --selector", "");
        shell.runExpecting(2, "queue purge from --max 0");
        shell.atTerminal(false).runExpecting(1, "queue purge from");

        awaitBodies("to", "0", "1", "2");
        awaitBodies("from", "3", "5");
        assertThat(shell.atTerminal(false).out("queue purge from --yes")).isEqualTo("2 deleted");
    }

    @Test
    void redriveMovesDeadLettersAndReportsMissingSourceQueue() {
        shell.out("queue create dead");
        for (var queue : List.of("kept", "gone")) {
            shell.out("queue create " + queue + " deadLetterQueueName=dead policy=0 maxReceiveCount=1");
            shell.out("send", queue, "of-" + queue);
            try (var jms = shell.jms(JMSContext.SESSION_TRANSACTED)) {
                assertThat(jms.createConsumer(jms.createQueue(queue)).receive(PATIENCE.toMillis()))
                        .isNotNull();
                jms.rollback();
            }
        }
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(shell.out("queue dead-letters"))
                        .containsPattern("dead +kept +1 .* rolled-back=1")
                        .containsPattern("dead +gone +1 "));
        assertThat(shell.out("queue browse dead --source kept"))
                .contains("by kept")
                .doesNotContain("of-gone");
        shell.out("queue delete gone");

        var outcome = shell.runExpecting(1, "queue redrive dead");

        assertThat(outcome.out()).isEqualTo("1 moved, 1 stayed\n");
        assertThat(outcome.err()).contains("gone");
        awaitBodies("kept", "of-kept");
        awaitBodies("dead", "of-gone");
    }

    @Test
    void waitingMoveCommandReportsCancellation() {
        fill("slow", 300);
        shell.out("queue create slow-to");

        var outcome = shell.onFirstWait(() -> shell.out(
                        "queue cancel", shell.rows("queue moves slow").get(0).text("moveId")))
                .runExpecting(1, "queue move slow slow-to --rate 1");

        assertThat(outcome.err()).contains("was canceled");
        assertThat(shell.out("queue moves slow")).contains("cancelled");
    }

    @Test
    @Tag("slow")
    void moveInterruptedByLeaderChangeCompletesWhenRepeated() {
        fill("broken", 300);
        shell.out("queue create broken-to");

        var outcome = shell.onFirstWait(() -> node.restartAfter(Duration.ZERO))
                .runExpecting(1, "queue move broken broken-to --rate 1");
        shell.out("queue move broken broken-to");

        assertThat(outcome.err()).contains("interrupted by a leader change", "repeat the command");
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(bodies("broken-to")).hasSize(300).doesNotHaveDuplicates());
    }

    private void fill(String queue, int count) {
        try (var jms = shell.jms(JMSContext.SESSION_TRANSACTED)) {
            for (var n = 0; n < count; n++) {
                jms.createProducer().setProperty("n", n).send(jms.createQueue(queue), Integer.toString(n));
            }
            jms.commit();
        }
        await().atMost(PATIENCE).until(() -> bodies(queue).size() >= count);
    }

    private void awaitBodies(String queue, String... bodies) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(bodies(queue)).containsExactly(bodies));
    }

    private List<String> bodies(String queue) {
        return shell.rows("queue browse --limit 1000", queue).stream()
                .map(message -> message.text("body"))
                .toList();
    }
}
