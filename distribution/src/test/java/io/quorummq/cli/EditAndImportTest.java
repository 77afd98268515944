/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.config.Port;
import io.quorummq.core.json.Json;
import io.quorummq.core.thread.Poller;
import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.MessageRejectedException;
import io.quorummq.queues.TestNode;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Edits, exports and imports messages as an operator does. The content search checks that all kinds of messages survive an export. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EditAndImportTest {
    private static final long PATIENCE_MILLIS = 60_000;
    private static final String LARGE = "0123456789".repeat(300_000);

    private static final String PAGING =
            "<address-setting match='paged.#'><max-size-bytes>1</max-size-bytes><page-size-bytes>4K</page-size-bytes>"
                    + "<max-read-page-messages>10</max-read-page-messages></address-setting>";

    private Path directory;
    private TestNode node;
    private CliRunner shell;

    /** Rejects the messages that have the property {@code invalid}. */
    public static final class Policy implements MessagePolicy {
        @Override
        public void check(IncomingMessage message) throws MessageRejectedException {
            if (message.properties().containsKey("invalid")) {
                throw new MessageRejectedException("the order is invalid");
            }
        }
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        node = new TestNode(
                directory,
                xml -> xml.replace("</address-settings>", PAGING + "</address-settings>")
                        .replace(
                                "</broker-plugins>",
                                "<broker-plugin class-name='" + Policy.class.getName() + "'/></broker-plugins>"));
        shell = new CliRunner(node);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({"core, 1", "amqp, 1", "core, 20000", "amqp, 20000"})
    void deadLetterIsCorrectedAndRedriven(String protocol, int repeats) throws Exception {
        var queue = "orders-" + protocol + repeats;
        shell.out("queue create " + queue);
        try (var jms = jms(protocol)) {
            jms.createProducer()
                    .setProperty("keep", 7L)
                    .setProperty("drop", true)
                    .setJMSCorrelationID("c")
                    .send(jms.createQueue(queue), (queue + " ").repeat(repeats));
            var received = receive(queue);
            shell.out("message dead-letter " + queue + " " + received.text("receiptHandle"));
            var redrive = "queue redrive DLQ --id=" + received.text("originId");

            assertThat(shell.runExpecting(1, redrive + " --property=invalid=1").err())
                    .contains("the order is invalid");
            shell.out(redrive + " --body=corrected --property=amount:int=5 --remove-property=drop");

            var browsed = await().until(() -> shell.rows("queue browse " + queue), rows -> !rows.isEmpty())
                    .getFirst();
            assertThat(browsed.members())
                    .containsEntry("editedBy", TestNode.CREDENTIAL.secretId())
                    .containsEntry("originId", received.text("originId"));
        }
        node.restartAfter(Duration.ZERO);
        try (var jms = jms(protocol)) {
            var message =
                    jms.createConsumer(jms.createQueue(queue), "amount = 5").receive(PATIENCE_MILLIS);
            assertThat(message.getBody(String.class)).isEqualTo("corrected");
            assertThat(message.getJMSCorrelationID()).isEqualTo("c");
            assertThat(message.getObjectProperty("keep")).isEqualTo(7L);
            assertThat(message.propertyExists("drop")).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void bodyOfAMapMessageIsNotReplaced(String protocol) throws Exception {
        var queue = "maps-" + protocol;
        try (var jms = jms(protocol)) {
            jms.createProducer().send(jms.createQueue(queue), Map.<String, Object>of("order", 4711));

            assertThat(shell.runExpecting(1, "queue move " + queue + " " + queue + " --body=x")
                            .err())
                    .contains("select the message");
            assertThat(shell.runExpecting(1, "queue move " + queue + " " + queue + " --body=x --max=1")
                            .err())
                    .contains("allowed: text or bytes");

            assertThat(jms.createConsumer(jms.createQueue(queue)).receiveBody(Object.class, PATIENCE_MILLIS))
                    .isEqualTo(Map.of("order", 4711));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void importAppliesTheChangesInTheFile(String protocol) throws Exception {
        var queue = "edited-" + protocol;
        shell.out("queue create " + queue + "-copy");
        try (var jms = jms(protocol)) {
            var producer = jms.createProducer()
                    .setProperty("id", Long.MAX_VALUE - 1)
                    .setProperty("price", 1.0)
                    .setProperty("region", "north");
            producer.send(jms.createQueue(queue), "order 4711").send(jms.createQueue(queue), LARGE);
            producer.setDeliveryDelay(86_400_000).send(jms.createQueue(queue), "tomorrow");
            var file = export(queue, 3);
            var due = shell.rows("queue browse " + queue + " --delayed")
                    .getFirst()
                    .number("dueMillis");
            // As a Windows editor saves it, and with the numbers that jq writes.
            var text = Files.readString(file)
                    .replace("4711", "4712")
                    .replace("north", "south")
                    .replace(":1.0", ":1")
                    .replace("\n", "\r\n");
            Files.writeString(file, text, StandardCharsets.UTF_16);

            assertThat(shell.out("queue import " + queue + "-copy " + file)).isEqualTo("3 imported");
            assertThat(shell.out("queue import " + queue + "-copy " + file)).startsWith("0 imported");

            var consumer = jms.createConsumer(jms.createQueue(queue + "-copy"));
            for (var body : List.of("order 4712", LARGE)) {
                var message = consumer.receive(PATIENCE_MILLIS);
                assertThat(body.equals(message.getBody(String.class))).isTrue();
                assertThat(List.of(
                                message.getObjectProperty("id"),
                                message.getObjectProperty("price"),
                                message.getObjectProperty("region")))
                        .containsExactly(Long.MAX_VALUE - 1, 1.0, "south");
            }
            assertThat(shell.rows("queue browse " + queue + "-copy --delayed"))
                    .extracting(row -> row.number("dueMillis"))
                    .containsExactly(due);
        }
    }

    @Test
    void messageThatAClientSendsOnHasAnOriginOfItsOwn() throws Exception {
        shell.out("queue create first");
        shell.out("queue create second");
        var origin = shell.out("send first x");
        shell.out("queue move first second --id=" + origin);
        try (var jms = jms("core")) {
            jms.createProducer()
                    .send(
                            jms.createQueue("third"),
                            jms.createConsumer(jms.createQueue("second")).receive(PATIENCE_MILLIS));
        }

        var forwarded = receive("third");
        assertThat(forwarded.text("originId")).isEqualTo(forwarded.text("msgId"));
    }

    @Test
    void deadLetterKeepsItsHistoryOverRest() throws Exception {
        var rest = new RestUser(node.port(Port.CMQ), TestNode.CREDENTIAL);
        shell.out("queue create source");
        shell.out("queue create archive");
        shell.out("send source letter");
        shell.out("message dead-letter source --reason=broken "
                + receive("source").text("receiptHandle"));
        var lines = await().until(
                        () -> rest.call("GET /queues/DLQ/export?sourceQueue=source")
                                .body(),
                        body -> !body.isEmpty());

        assertThat(rest.call("POST /queues/archive/import " + lines).body()).contains("\"imported\":1");

        var letter = shell.rows("queue browse DLQ --source=source").getFirst();
        assertThat(await().until(
                                () -> shell.rows("queue browse archive --source=source --reason=broken"),
                                rows -> !rows.isEmpty()))
                .singleElement()
                .satisfies(copy -> {
                    assertThat(copy.rows("history")).isEqualTo(letter.rows("history"));
                    assertThat(copy.text("originId")).isEqualTo(copy.text("msgId"));
                    assertThat(copy.members()).doesNotContainKey("editedBy");
                });
    }

    @Test
    void badLineIsNamedAndNothingOfItsRequestIsStored() throws Exception {
        shell.out("queue create strict");
        try (var jms = jms("amqp")) {
            jms.createProducer()
                    .setProperty("JMSXGroupID", "g")
                    .send(jms.createQueue("samples"), "small")
                    .send(jms.createQueue("samples"), LARGE);
        }
        var lines = Files.readAllLines(export("samples", 2));
        var small = lines.getFirst();
        var stored = Base64.getDecoder()
                .decode(Json.parse(small.getBytes(StandardCharsets.UTF_8))
                        .get("stored")
                        .toString());
        // The length of the message follows the export's header, the persister, the ID, the format and the address.
        ByteBuffer.wrap(stored).putInt(5 + 1 + 8 + 8 + 5 + 2 * "samples".length(), Integer.MAX_VALUE);
        var causes = Map.of(
                "{",
                "jq -c",
                "{\"bodi\":\"x\"}",
                "member=bodi",
                "{\"body\":\"x\",\"properties\":{\"invalid\":1}}",
                "the order is invalid",
                small.replace("\"properties\":{", "\"properties\":{\"invalid\":1"),
                "the order is invalid",
                small.replace("\"g\"", "\"h\""),
                "groupId=h",
                "{\"stored\":\"" + Base64.getEncoder().encodeToString(stored) + "\"}",
                "not a message",
                lines.get(1),
                "parts of a message",
                lines.get(2),
                "parts of a message");
        for (var bad : causes.entrySet()) {
            var file = Files.write(directory.resolve("bad.jsonl"), List.of(small, bad.getKey()));
            assertThat(shell.runExpecting(1, "queue import strict " + file).err())
                    .contains("line 2", bad.getValue());
        }
        assertThat(shell.out("queue purge strict --dry-run")).isEqualTo("0 selected");
    }

    @Test
    void otherFileWithTheSameFirstLineNeedsItsOwnId() throws Exception {
        shell.out("queue create twice");
        var file = directory.resolve("twice.jsonl");
        Files.writeString(file, "{\"body\":\"a\"}\n{\"body\":\"b\"}\n");
        shell.out("queue import twice " + file);
        for (var other : List.of("{\"body\":\"a\"}\n{\"body\":\"c\"}\n", "{\"body\":\"a\"}")) {
            Files.writeString(file, other);
            assertThat(shell.runExpecting(1, "queue import twice " + file).err())
                    .contains("import ID");
        }
        assertThat(shell.out("queue import twice --import-id=again " + file)).isEqualTo("1 imported");
    }

    @Test
    void largeMessageThatIsConsumedDuringAnExportIsLeftOut() throws Exception {
        var rest = new RestUser(node.port(Port.CMQ), TestNode.CREDENTIAL);
        shell.out("queue create leaving-copy");
        try (var jms = jms("amqp")) {
            jms.createProducer().send(jms.createQueue("leaving"), LARGE).send(jms.createQueue("leaving"), "stays");
        }
        var first = rest.call("GET /queues/leaving/export");
        shell.out("queue purge leaving --yes --max=1");
        var second = rest.call("GET /queues/leaving/export?cursor="
                + first.headers().firstValue("QMQ-Next-Cursor").orElseThrow());

        var file = Files.writeString(directory.resolve("leaving.jsonl"), first.body() + second.body());
        assertThat(shell.out("queue import leaving-copy " + file)).isEqualTo("1 imported");
    }

    @Test
    void editIntoTheSamePagingQueueDoesNotWaitForItself() throws Exception {
        shell.out("queue create paged.edits");
        fill("paged.edits", 200);

        assertThat(shell.out("queue move paged.edits paged.edits --rate=100000 --property=note=" + "x".repeat(1000)))
                .isEqualTo("200 moved, 0 stayed");
    }

    @Test
    void selectionReachesThePagesOfALastValueQueue() throws Exception {
        try (var cmq = node.cmq()) {
            cmq.callAndWait("DeclareQueue", Map.of("queueName", "paged.values", "lastValueKey", "n"));
        }
        fill("paged.values", 200);

        assertThat(Files.readAllLines(export("paged.values", 200))).hasSize(200);
        assertThat(shell.out("queue purge paged.values --yes --text=body19")).isEqualTo("11 deleted, 0 stayed");
        try (var jms = jms("core")) {
            var consumer = jms.createConsumer(jms.createQueue("paged.values"));
            assertThat(Stream.generate(() -> consumer.receiveBody(String.class, PATIENCE_MILLIS))
                            .limit(189))
                    .doesNotHaveDuplicates()
                    .noneMatch(body -> body.startsWith("body19"));
        }
        await().until(() -> shell.out("queue purge paged.values --dry-run").equals("0 selected"));
    }

    @Test
    void concurrentPurgesReachAllDelayedMessagesThatTheirQueuesShare() throws Exception {
        var queues = List.of("one", "other");
        try (var jms = shell.jms(JMSContext.SESSION_TRANSACTED)) {
            var topic = jms.createTopic("shared");
            queues.forEach(name -> jms.createSharedDurableConsumer(topic, name).close());
            var producer = jms.createProducer().setDeliveryDelay(3 * 86_400_000L);
            IntStream.range(0, 1500).forEach(_ -> producer.send(topic, "later"));
            jms.commit();
        }

        var purges = queues.stream()
                .map(queue -> CompletableFuture.supplyAsync(
                        () -> shell.out("queue purge --yes --state=delayed --rate=100000 " + queue)))
                .toList();

        assertThat(purges).extracting(CompletableFuture::join).containsOnly("1500 deleted, 0 stayed");
    }

    @Test
    void leasedMessageIsTakenWhenItsConsumerReleasesIt() throws Exception {
        shell.out("queue create held");
        shell.out("send held x");
        try (var jms = shell.jms(JMSContext.SESSION_TRANSACTED)) {
            assertThat(jms.createConsumer(jms.createQueue("held")).receive(PATIENCE_MILLIS))
                    .isNotNull();
            var waits = new AtomicInteger();
            var clock = new Poller(System::nanoTime, time -> {
                // The command has then waited for ten short periods, in which the move has seen the message.
                if (waits.incrementAndGet() == 11) {
                    jms.rollback();
                }
                Poller.SYSTEM.sleep(time);
            });
            var patient = new CliRunner(node, new Terminal(false, clock), shell.consent(), new byte[0]);

            assertThat(patient.out("queue purge held --yes --state=leased")).isEqualTo("1 deleted, 0 stayed");
        }
    }

    @ParameterizedTest
    @CsvSource({"groups, 1, false", "groups, 1, true", "paged.groups, 1, true", "paged.groups, 0, true"})
    void editedMessageStaysTheFirstOfItsGroup(String prefix, int isOrdered, boolean restarts) throws Exception {
        var queue = prefix + isOrdered + restarts;
        shell.out("queue create " + queue + " orderedGroups=" + isOrdered);
        var ids = Stream.of("created", "paid", "shipped")
                .map(body -> shell.out("send --group=g " + queue + " " + body))
                .toList();
        if (restarts) {
            receive(queue);
        }
        var edit = "queue move " + queue + " " + queue + " --body=corrected ";

        assertThat(shell.runExpecting(1, edit + "--id=" + ids.get(1)).err()).contains("lose its place");
        shell.out(edit + "--id=" + ids.get(0));
        if (restarts) {
            node.restartAfter(Duration.ZERO);
        }

        assertThat(Stream.generate(() -> shell.out("receive --wait=30 --delete " + queue))
                        .limit(3))
                .containsExactly("corrected", "paid", "shipped");
    }

    @Test
    void largeEditedMessageStaysTheFirstOfItsGroupWhileLeasedOverARestart() throws Exception {
        shell.out("queue create regrouped orderedGroups=1");
        var first = shell.out("send --group=g regrouped created");
        shell.out("send --group=g regrouped paid");
        var body = "x".repeat(700_000);

        shell.out("queue move regrouped regrouped --id=" + first + " --body=" + body);
        shell.out("queue set regrouped visibilityTimeout=600");
        var handle = receive("regrouped").text("receiptHandle");

        node.restartAfter(Duration.ZERO);
        shell.out("message release regrouped " + handle);

        assertThat(Stream.generate(() -> shell.out("receive --wait=30 --delete regrouped")
                                .length())
                        .limit(2))
                .containsExactly(body.length(), 4);
    }

    @Test
    void purgeDeletesAnEditedMessageThatAConsumerHolds() throws Exception {
        shell.out("queue create emptied");
        var id = shell.out("send --group=g emptied created");
        shell.out("queue move emptied emptied --body=corrected --id=" + id);
        try (var jms = jms("core");
                var transacted = jms.createContext(JMSContext.SESSION_TRANSACTED)) {
            var consumer = transacted.createConsumer(jms.createQueue("emptied"));
            assertThat(consumer.receiveBody(String.class, 30_000)).isEqualTo("corrected");

            shell.out("queue purge emptied --yes");
            transacted.rollback();
            shell.out("send --group=g emptied later");

            assertThat(consumer.receiveBody(String.class, 30_000)).isEqualTo("later");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "amqp"})
    void importIntoAnotherTenantNamesItsQueues(String protocol) throws Exception {
        var source = "asked-" + protocol;
        var other = " --tenant=of" + protocol;
        shell.out("tenant create of" + protocol);
        Stream.of(source + other, "archive" + other, source).forEach(queue -> shell.out("queue create " + queue));
        try (var jms = jms(protocol)) {
            jms.createProducer()
                    .setJMSReplyTo(jms.createQueue("temp-replies"))
                    .send(jms.createQueue(source), "question");
        }
        shell.out("message dead-letter " + source + " " + receive(source).text("receiptHandle"));
        await().until(() -> !shell.rows("queue browse DLQ --source=" + source).isEmpty());
        var there = directory.resolve(source + "-there");
        var back = directory.resolve(source + "-back");
        shell.out("queue export DLQ " + there + " --source=" + source);

        shell.out("queue import archive " + there + other);

        assertThat(shell.out("queue redrive archive" + other)).isEqualTo("1 moved, 0 stayed");
        assertThat(await().until(() -> shell.rows("queue browse " + source + other), rows -> !rows.isEmpty())
                        .getFirst()
                        .object("headers")
                        .get("replyTo"))
                .asString()
                .endsWith("of" + protocol + ".temp-replies");
        shell.out("queue export " + source + " " + back + other);
        shell.out("queue import " + source + " " + back);
        assertThat(receive(source).text("replyTo")).isEqualTo("temp-replies");
    }

    @Test
    void messageIsNotRescheduledBeyondItsExpiry() {
        shell.out("queue create expiring");
        var id = shell.out("send expiring x --delay=1h --ttl=2h");

        assertThat(shell.runExpecting(1, "message reschedule expiring --delay=3h " + id)
                        .err())
                .contains("before the message expires");

        shell.out("message cancel expiring " + id);
    }

    private void fill(String queue, int count) throws IOException {
        var lines = IntStream.range(0, count)
                .mapToObj("{\"body\":\"body%d\",\"properties\":{\"n\":\"%<d\"}}"::formatted)
                .toList();
        shell.out("queue import " + queue + " " + Files.write(directory.resolve(queue), lines));
    }

    private ResponseRow receive(String queue) {
        return new ResponseRow(
                Json.parse(shell.out("receive " + queue + " --wait=30 --json").getBytes(StandardCharsets.UTF_8)));
    }

    private Path export(String queue, int count) {
        await().until(() -> shell.out("queue purge " + queue + " --dry-run").equals(count + " selected"));
        var file = directory.resolve(queue + ".jsonl");
        shell.out("queue export " + queue + " " + file + " --state=all");
        return file;
    }

    private JMSContext jms(String protocol) {
        return protocol.equals("core")
                ? shell.jms(JMSContext.AUTO_ACKNOWLEDGE)
                : new JmsConnectionFactory("amqp://127.0.0.1:" + node.port(Port.AMQP))
                        .createContext(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey());
    }
}
