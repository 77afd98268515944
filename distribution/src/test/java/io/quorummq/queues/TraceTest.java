/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.trace.v1.Span;
import io.quorummq.cli.RootCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.queue.TraceCommand;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqReply;
import io.quorummq.config.Port;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.push.TestEndpoint;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests message tracing on a node, as seen by API callers, operators and a span collector. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TraceTest {
    private static final String USER = TestNode.CREDENTIAL.secretId();
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private TestEndpoint collector;
    private TestNode node;
    private CmqClient cmq;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        collector = new TestEndpoint(() -> 200);
        var plugin = """
    QueuePlugin"><property key="trace-otlp-endpoint" value="%s"/>
    <property key="trace-otlp-headers" value="Authorization=Bearer%%20a+b%%2C%%24c%%"/></broker-plugin>
    """.formatted(collector.address());
        node = new TestNode(
                directory,
                xml -> TestNode.withOpenWire(xml)
                        .replace("${quorummq.push.allowed.networks:}", "127.0.0.1")
                        .replace("QueuePlugin\"/>", plugin));
        cmq = node.cmq();
    }

    @AfterAll
    void stop() {
        cmq.close();
        node.close();
        collector.close();
    }

    @Test
    void messageIsTracedToItsDeadLetterQueue() {
        create("dead");
        call(
                "CreateQueue queueName=jobs trace=true visibilityTimeout=1 deadLetterQueueName=dead policy=0 maxReceiveCount=1");
        var id = send("jobs");
        cmq.receiveMessage("jobs", PATIENCE).join();
        send("jobs");
        take("dead");

        var events = awaitStages("queueName=jobs msgId=" + id, "produced stored delivered returned dead-lettered");
        assertThat(column(events, "detail"))
                .containsExactly(
                        "",
                        "",
                        "attempt 1",
                        "its lease ended",
                        "to dead: received 1 times; last failure: lease-expired (" + USER + " by CMQ)");
        assertThat(column(events, "client")).containsExactly(USER + " by CMQ", "", USER + " by CMQ", "", "");
        assertThat(awaitStages("queueName=dead msgId=" + id, "produced stored delivered deleted")
                        .get(0))
                .containsEntry("detail", "dead letter of jobs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CORE", "AMQP", "OPENWIRE"})
    void jmsMessagesAreFoundByIdAndOnlyCommittedOnesAreTraced(String protocol) throws JMSException {
        create(protocol);
        try (var connection = connect(protocol)) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            var queue = session.createQueue(protocol);
            session.createProducer(queue).send(session.createTextMessage("withdrawn"));
            session.rollback();
            var message = session.createTextMessage("meant");
            session.createProducer(queue).send(message);
            session.commit();
            try (var first = session.createConsumer(queue)) {
                assertThat(first.receive(PATIENCE.toMillis())).isNotNull();
            }
            session.rollback();
            assertThat(session.createConsumer(queue).receive(PATIENCE.toMillis()))
                    .isNotNull();
            session.commit();

            var events =
                    awaitStages("queueName=" + protocol, "produced stored (delivered returned )+delivered deleted");
            assertThat(events("queueName=" + protocol + " msgId=" + message.getJMSMessageID()))
                    .isEqualTo(events);
            assertThat(column(events, "client"))
                    .elements(0, 2, events.size() - 1)
                    .allMatch(client -> client.startsWith(USER + " by " + protocol + " from "));
        }
    }

    @Test
    void messageKeepsIdAndTraceAcrossLongDelayAndRestart() {
        create("later");
        var id = cmq.sendMessage("later", "x", Duration.ofMinutes(10)).join();
        awaitStages("queueName=later", "produced stored");
        node.restartAfter(Duration.ofMinutes(10));
        take("later");

        assertThat(column(awaitStages("queueName=later msgId=" + id, "produced stored delivered deleted"), "detail")
                        .get(1))
                .startsWith("due at 20");
    }

    @Test
    void expiredAndClearedMessagesAreDistinguished() {
        create("ends");
        send("ends");
        cmq.clearQueue("ends").join();
        assertThat(awaitStages("queueName=ends", "produced stored deleted").get(2))
                .containsEntry("detail", "cleared");
        call("SetQueueAttributes queueName=ends msgRetentionSeconds=30");
        var id = send("ends");
        awaitStages("queueName=ends msgId=" + id, "produced stored");
        node.restartAfter(Duration.ofSeconds(31));

        awaitStages("queueName=ends msgId=" + id, "produced stored expired");
    }

    @Test
    void rewindAppearsInTracesOfReplayedMessages() {
        call("CreateQueue queueName=again trace=1 rewindSeconds=600");
        var id = send("again");
        take("again");
        call("RewindQueue queueName=again startConsumeTime=" + (node.instant().getEpochSecond() - 300));
        take("again");
        var later = send("again");

        awaitStages("queueName=again msgId=" + id, "produced stored delivered deleted rewound delivered deleted");
        awaitStages("queueName=again msgId=" + later, "produced stored");
    }

    @Test
    void topicTraceCoversEachSubscription() throws IOException {
        var posts = new AtomicInteger();
        try (var endpoint = new TestEndpoint(() -> posts.incrementAndGet() == 1 ? 500 : 200)) {
            create("news");
            call("CreateTopic topicName=news");
            call("SetTopicAttributes topicName=news trace=1");
            call("SetTopicAttributes topicName=news maxMsgSize=2048");
            call("Subscribe topicName=news subscriptionName=copy protocol=queue endpoint=news");
            call("Subscribe topicName=news subscriptionName=hook protocol=http endpoint=" + endpoint.address());
            var id = call("PublishMessage topicName=news msgBody=x").text("msgId");

            var events = awaitStages("topicName=news", "produced stored stored delivered returned delivered pushed");
            assertThat(column(events, "subscriptionName"))
                    .startsWith("", "copy")
                    .endsWith("hook");
            assertThat(column(events, "msgId")).containsOnly(id);
            awaitStages("queueName=news msgId=" + id, "produced stored");
        }
    }

    @Test
    void commandReportsDisabledTraceAndShowsEnabledOne() {
        call("CreateQueue queueName=shown");
        send("shown");
        assertThat(runCommand("trace shown")).contains("quorummq queue set shown trace=1");

        call("SetQueueAttributes queueName=shown trace=1");
        var id = send("shown");
        awaitStages("queueName=shown", "produced stored");

        assertThat(runCommand("trace shown --from -5m").lines())
                .hasSize(2)
                .first()
                .asString()
                .matches("20\\S+Z  produced +" + id + "  " + USER + " by CMQ");
        assertThat(runCommand("trace shown --json " + id)).contains("\"stage\":\"stored\"");
        assertThat(runCommand("trace shown --to -5m")).isEqualToIgnoringNewLines("no events");
    }

    @Test
    void spansJoinProducersTrace() throws JMSException {
        var trace = "0af7651916cd43dd8448eb211c80319c";
        var sender = "b7ad6b7169203331";
        create("spans");
        try (var connection = connect("AMQP")) {
            var session = connection.createSession();
            var message = session.createTextMessage("x");
            message.setStringProperty("traceparent", "00-" + trace + "-" + sender + "-01");
            message.setStringProperty("tracestate", "shop=1,bank=2");
            session.createProducer(session.createQueue("spans")).send(message);
        }
        take("spans");

        var spans = await().atMost(PATIENCE).until(() -> spansOf(trace), all -> all.size() == 4);
        assertThat(spans)
                .extracting(Span::getName)
                .containsExactly("produced spans", "stored spans", "delivered spans", "deleted spans");
        assertThat(spans.get(0).getParentSpanId().toByteArray())
                .isEqualTo(HexFormat.of().parseHex(sender));
        assertThat(spans.subList(1, 4))
                .extracting(Span::getParentSpanId)
                .containsOnly(spans.get(0).getSpanId());
        assertThat(collector.posts.get(0).header("Authorization")).isEqualTo("Bearer a+b,$c%");
        assertThat(spans).extracting(Span::getTraceState).containsOnly("shop=1,bank=2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    QueryMessageTrace msgId=1                               | queueName
    QueryMessageTrace queueName=nowhere                     | (10100)
    QueryMessageTrace queueName=DLQ topicName=news          | either this parameter or queueName
    QueryMessageTrace queueName=DLQ limit=1001              | 1 to 1000
    QueryMessageTrace queueName=DLQ startTime=9 endTime=8   | endTime
    QueryMessageTrace queueName=DLQ startTime=1798160000000 | startTime
    QueryMessageTrace queueName=DLQ cursor=next             | the nextCursor of a previous response
    SetQueueAttributes queueName=DLQ trace=yes              | 1 or true, 0 or false
    """)
    void errorNamesInvalidParameter(String request, String refusal) {
        assertThatThrownBy(() -> call(request)).hasMessageContaining(refusal);
    }

    private List<Span> spansOf(String trace) throws IOException {
        var spans = new ArrayList<Span>();
        for (var post : collector.posts) {
            spans.addAll(ExportTraceServiceRequest.parseFrom(post.bytes())
                    .getResourceSpans(0)
                    .getScopeSpans(0)
                    .getSpansList());
        }
        spans.removeIf(
                span -> !trace.equals(HexFormat.of().formatHex(span.getTraceId().toByteArray())));
        return spans;
    }

    private Connection connect(String protocol) throws JMSException {
        var place = "://127.0.0.1:" + node.port(Port.CORE);
        ConnectionFactory factory = switch (protocol) {
            case "CORE" -> new ActiveMQConnectionFactory("tcp" + place);
            case "AMQP" -> new JmsConnectionFactory("amqp" + place);
            default -> ClassicClient.at("tcp" + place);
        };
        var connection = factory.createConnection(USER, TestNode.CREDENTIAL.secretKey());
        connection.start();
        return connection;
    }

    private String runCommand(String line) {
        var said = new StringWriter();
        var home = node.home().directory();
        var code = RootCommand.commandLine(new TraceCommand(new CmqCommandSupport(Map.of(), home, node, new Random())))
                .setOut(new PrintWriter(said))
                .setErr(new PrintWriter(said))
                .execute((line + " --home " + home).split(" "));
        assertThat(code).as(said::toString).isZero();
        return said.toString();
    }

    private List<Map<String, Object>> awaitStages(String query, String stages) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(String.join(" ", column(events(query), "stage")))
                        .matches(stages));
        return events(query);
    }

    /** Fetches the events in small pages, so that every test exercises pagination. */
    private List<Map<String, Object>> events(String query) {
        var events = new ArrayList<Map<String, Object>>();
        var cursor = "";
        do {
            var page = call("QueryMessageTrace limit=2 " + query + " cursor=" + cursor);
            events.addAll(page.objects("eventList"));
            cursor = page.text("nextCursor");
        } while (!cursor.isEmpty());
        return events;
    }

    private static List<String> column(List<Map<String, Object>> events, String member) {
        return events.stream().map(event -> (String) event.get(member)).toList();
    }

    private void create(String queue) {
        call("CreateQueue trace=1 queueName=" + queue);
    }

    private String send(String queue) {
        return cmq.sendMessage(queue, "x", Duration.ZERO).join();
    }

    private void take(String queue) {
        cmq.deleteMessage(
                        queue,
                        cmq.receiveMessage(queue, PATIENCE).join().orElseThrow().receiptHandle())
                .join();
    }

    private CmqReply call(String request) {
        return new RequestLine(request).sendWith(cmq);
    }
}
