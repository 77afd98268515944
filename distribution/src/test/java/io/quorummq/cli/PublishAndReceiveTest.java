/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.json.Json;
import io.quorummq.queues.TestNode;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests what HTTP consumers see of a published message, and the limits of REST and the commands, against a real node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PublishAndReceiveTest {
    private TestNode node;
    private CliRunner shell;
    private RestUser rest;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = new TestNode(directory, xml -> xml);
        shell = new CliRunner(node);
        rest = new RestUser(node.port(Port.CMQ), TestNode.CREDENTIAL);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void consumersSeeTopicRoutingKeyAndTagsAlsoInADeadLetter() throws Exception {
        subscribe("seen", "filterType=routingKey", "bindingKeys=order.#");
        shell.out("queue create seen-dead");
        shell.out("queue set seen-copies deadLetterPolicy.queue=seen-dead maxReceiveCount=9");
        shell.out("publish seen 1 2 3 --routing-key order.canceled --tag eu,ü --property size=2");
        var expected = Map.of("topic", "seen", "routingKey", "order.canceled", "tags", List.of("eu", "ü"));

        assertThat(first("GET /queues/seen-copies/messages").members()).containsAllEntriesOf(expected);
        var received = first("POST /queues/seen-copies/receive");
        assertThat(received.members()).containsAllEntriesOf(expected);
        assertThat(received.object("properties")).containsOnlyKeys("size");
        assertThat(rest.call("POST /queues/seen-copies/receive-raw").headers().map())
                .containsEntry("QMQ-Topic", List.of("seen"))
                .containsEntry("QMQ-Routing-Key", List.of("order.canceled"))
                .containsEntry("QMQ-Tags", List.of("eu,%C3%BC"));
        assertThat(shell.out("receive seen-copies --details"))
                .contains("topic        seen", "routing key  order.canceled", "tag          eu");

        rest.json("POST /queues/seen-copies/leases/" + received.text("receiptHandle") + "/dead-letter");
        assertThat(Json.parse(shell.out("receive seen-dead --json --wait 20").getBytes(UTF_8)))
                .containsAllEntriesOf(expected);
    }

    @Test
    void messageThatAJmsConsumerSendsOnHasNoTopic() throws Exception {
        subscribe("relayed", "filterType=tags", "");
        shell.out("queue create relay-target");
        try (var jms = shell.jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            jms.createProducer().send(jms.createTopic("relayed"), "x");
            assertThat(first("GET /queues/relayed-copies/messages").text("topic"))
                    .isEqualTo("relayed");

            var copy = jms.createConsumer(jms.createQueue("relayed-copies")).receive(20_000);
            jms.createProducer().send(jms.createQueue("relay-target"), copy);
        }

        assertThat(first("POST /queues/relay-target/receive").members()).doesNotContainKey("topic");
    }

    @Test
    void deadLetterOfAJmsSubscriptionHasItsTopic() throws Exception {
        shell.out("topic create prices");
        try (var jms = shell.jms(JMSContext.AUTO_ACKNOWLEDGE)) {
            jms.createSharedDurableConsumer(jms.createTopic("prices"), "reader").close();
            jms.createProducer().send(jms.createTopic("prices"), "16");
        }
        shell.out("publish prices 17");
        node.restartAfter(Duration.ZERO);
        assertThat(rest.json("GET /queues/reader/messages").rows("messages"))
                .extracting(message -> message.text("topic"))
                .containsExactly("prices", "prices");

        try (var jms = shell.jms(JMSContext.SESSION_TRANSACTED)) {
            var consumer = jms.createSharedDurableConsumer(jms.createTopic("prices"), "reader");
            for (var attempt = 0; attempt < 10; attempt++) {
                assertThat(consumer.receive(20_000)).isNotNull();
                jms.rollback();
            }
        }

        assertThat(first("POST /queues/DLQ/receive?waitSeconds=20").text("topic"))
                .isEqualTo("prices");
    }

    @Test
    void consumersListTheUserAndHostOfEachLease() throws Exception {
        shell.out("queue create held");
        shell.out("credential add worker --secret-key keyOfTheTestUser --consume held");
        rest.json("POST /queues/held/batch-send " + batch(3, ""));
        var worker = new RestUser(rest.port(), new Credential("worker", "keyOfTheTestUser"));

        worker.json("POST /queues/held/receive");
        worker.json("POST /queues/held/receive");
        shell.out("receive held");

        assertThat(shell.rows("queue consumers held"))
                .extracting(row -> row.text("user"), row -> row.text("remoteAddress"), row -> row.number("held"))
                .containsExactly(
                        tuple(TestNode.CREDENTIAL.secretId(), "127.0.0.1", 1L), tuple("worker", "127.0.0.1", 2L));
    }

    @Test
    void restHasBatchesOfAThousand() throws Exception {
        shell.out("queue create bulk");
        assertThat(rest.call("POST /queues/bulk/batch-send " + batch(1001, "").replace('\'', '"'))
                        .body())
                .contains("messages=1001", "at most 1000");
        rest.json("POST /queues/bulk/batch-send " + batch(1000, ""));

        var handles = leaseThousand();
        assertThat(rest.json("POST /queues/bulk/batch-extend " + handles).rows("failed"))
                .isEmpty();
        assertThat(rest.json("POST /queues/bulk/batch-release " + handles).rows("failed"))
                .isEmpty();
        assertThat(rest.json("POST /queues/bulk/batch-delete " + leaseThousand())
                        .rows("failed"))
                .isEmpty();

        assertThat(shell.rows("queue list bulk").getFirst().number("messages")).isZero();
        try (var cmq = node.cmq()) {
            assertThatThrownBy(
                            () -> cmq.callAndWait("BatchReceiveMessage", Map.of("queueName", "bulk", "numOfMsg", "17")))
                    .hasMessageContaining("1 to 16");
        }
    }

    /** A receive returns what the queue delivers in one round, which can be less on a busy machine. */
    private String leaseThousand() throws Exception {
        var handles = new ArrayList<String>();
        while (handles.size() < 1000) {
            var messages = rest.json("POST /queues/bulk/receive?maxMessages=1000&visibilityTimeout=600&waitSeconds=20")
                    .rows("messages");
            assertThat(messages).isNotEmpty();
            messages.forEach(message -> handles.add(message.text("receiptHandle")));
        }
        return "{'receiptHandles': ['" + String.join("','", handles) + "']}";
    }

    @Test
    void commandsHaveBatchesOfAThousand() {
        subscribe("many", "filterType=tags", "");

        shell.out("publish many " + joined(1000, " ", Integer::toString));

        assertThat(shell.out("receive many-copies --max 1000 --batch 1000 --delete")
                        .lines())
                .hasSize(1000);
        assertThat(shell.runExpecting(1, "publish many " + joined(1001, " ", Integer::toString))
                        .err())
                .contains("1 to 1000");
    }

    @Test
    void responseOfALargeBatchIsLimitedInBytes() throws Exception {
        shell.out("queue create heavy");
        for (var i = 0; i < 4; i++) {
            rest.json("POST /queues/heavy/batch-send " + batch(3, "x".repeat(300_000)));
        }
        try (var jms = shell.jms(JMSContext.SESSION_TRANSACTED)) {
            for (var i = 0; i < 80; i++) {
                jms.createProducer().send(jms.createQueue("heavy"), new byte[70_000]);
            }
            jms.commit();
        }

        assertThat(rest.json("POST /queues/heavy/receive?maxMessages=1000").rows("messages"))
                .hasSizeBetween(1, 90);
    }

    @Test
    void publishedBatchIsLimitedInItsCopies() throws Exception {
        subscribe("wide", "filterType=tags", "");
        for (var i = 0; i < 20; i++) {
            rest.json("PUT /topics/wide/subscriptions/s" + i + " {'protocol': 'queue', 'endpoint': 'wide-copies'}");
        }

        assertThat(rest.call("POST /topics/wide/batch-publish "
                                + batch(1000, "").replace('\'', '"'))
                        .body())
                .contains("1 to 952", "20000 copies");
    }

    @Test
    void largestFiltersMatchAfterARestart() throws Exception {
        IntFunction<String> key = i -> "%03d".formatted(i) + ".é".repeat(31) + "é".repeat(79) + "x";
        var keys = joined(64, " ", i -> "bindingKeys=" + key.apply(i));
        var tags = joined(64, ",", i -> "t" + i);
        subscribe("keyed", "filterType=routingKey", keys);
        subscribe("tagged", "filterType=tags", joined(64, " ", i -> "filterTags=t" + i));

        node.restartAfter(Duration.ZERO);
        shell.out("publish keyed x --routing-key " + key.apply(63));
        shell.out("publish tagged y --tag " + tags);

        assertThat(shell.out("receive keyed-copies") + shell.out("receive tagged-copies"))
                .isEqualTo("xy");
        assertThat(shell.runExpecting(1, "publish keyed x --routing-key x" + key.apply(0))
                        .err())
                .contains("at most 255 bytes");
        assertThat(shell.runExpecting(1, "publish tagged x --tag more," + tags).err())
                .contains("at most 64");
        assertThat(shell.runExpecting(1, "subscription set keyed all bindingKeys=more " + keys)
                        .err())
                .contains("at most 64");
    }

    @Test
    void delayedPublishIsDeliveredWhenItIsDue() throws Exception {
        subscribe("later", "filterType=tags", "");

        shell.out("publish later 1 --delay 2h");
        rest.json("POST /topics/later/messages?delaySeconds=7200 2");

        assertThat(shell.out("receive later-copies")).isEmpty();
        assertThat(rest.status("POST /topics/later/messages?delaySeconds=999999999 3"))
                .isEqualTo(400);
        node.restartAfter(Duration.ofHours(3));
        assertThat(first("POST /queues/later-copies/receive?waitSeconds=30").text("topic"))
                .isEqualTo("later");
        assertThat(shell.out("receive later-copies --wait 30")).isEqualTo("2");
    }

    private void subscribe(String topic, String attribute, String filter) {
        shell.out("topic create " + topic + " " + attribute);
        shell.out("queue create " + topic + "-copies");
        shell.out("subscription create %s all %<s-copies %s"
                .formatted(topic, filter)
                .strip());
    }

    private ResponseRow first(String request) throws Exception {
        return rest.json(request).rows("messages").getFirst();
    }

    private static String batch(int messages, String padding) {
        return "{'messages': [" + joined(messages, ",", i -> "{'body': '" + i + padding + "'}") + "]}";
    }

    private static String joined(int count, String separator, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(separator));
    }
}
