/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.rest.json.JsonValues;
import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.qpid.protonj2.client.Client;
import org.apache.qpid.protonj2.client.Connection;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.apache.qpid.protonj2.client.DeliveryState;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that third-party clients share queues with CMQ users on a real node: javax.jms applications, Spring Boot
 * applications and a non-JMS AMQP client.
 */
@Timeout(120)
@LongGroup.Clients
final class ThirdPartyClientsIT {
    private static final int MESSAGES = 20;
    private static final long SOON = 20;

    private static Path directory;
    private static SingleNodeCluster node;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        node = SingleNodeCluster.in(directory).start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({"qpid, amqp://127.0.0.1:, AMQP", "artemis, tcp://127.0.0.1:, CORE"})
    void javaxJmsApplicationRepliesToMessagesSentOverHttp(String client, String url, Port port) throws Exception {
        var program = ExternalClientProgram.compiled("javax-jms", directory);
        try (var cmq = node.cmq()) {
            var requests = client + "-requests";
            var replies = client + "-replies";
            sendRequests(cmq, requests);

            var outcome = program.run(
                    List.of(),
                    "JavaxEcho",
                    client,
                    url + node.port(port),
                    node.credential().secretId(),
                    node.credential().secretKey(),
                    requests,
                    replies,
                    Integer.toString(MESSAGES));

            assertThat(outcome.exitCode()).as(outcome.err()).isZero();
            assertThat(received(cmq, replies, MESSAGES)).containsExactlyElementsOf(echoes());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void springBootApplicationRepliesToMessagesSentOverHttp(boolean byAdapter) throws Exception {
        var program = ExternalClientProgram.springBoot(directory);
        try (var cmq = node.cmq()) {
            var requests = "spring-requests-" + byAdapter;
            var replies = "spring-replies-" + byAdapter;
            sendRequests(cmq, requests);
            var arguments = new ArrayList<String>(
                    List.of("--messages=" + MESSAGES, "--requests=" + requests, "--replies=" + replies));
            arguments.addAll(byAdapter ? adapterProperties() : artemisProperties());

            var outcome = program.run(List.of(), "example.SpringEcho", arguments.toArray(String[]::new));

            assertThat(outcome.exitCode()).as(outcome.out() + outcome.err()).isZero();
            assertThat(outcome.out())
                    .contains("all echoed")
                    .contains(byAdapter ? "QuorumMqConnectionFactory" : "ActiveMQConnectionFactory");
            assertThat(received(cmq, replies, MESSAGES)).containsExactlyInAnyOrderElementsOf(echoes());
        }
    }

    @Test
    void springListenerAnswersCurlByReplyToAndCorrelationId() throws Exception {
        TestPrerequisites.programs("curl");
        var program = ExternalClientProgram.springBoot(directory);
        curl("com.acme.orders", "-X", "PUT");
        curl("com.acme.replies", "-X", "PUT");
        var replyTo = "-HQMQ-Reply-To: com.acme.replies";
        var quantity = "-HQMQ-Properties: {\"quantity\":3}";
        curl("com.acme.orders/messages", "-d", "bolts", replyTo, quantity, "-HQMQ-Correlation-Id: 4711");
        var withoutCorrelationId = curl("com.acme.orders/messages", "-d", "nuts", replyTo, quantity);
        var arguments = new ArrayList<>(artemisProperties());
        arguments.add("--messages=2");

        var outcome = program.run(List.of(), "com.acme.OrderService", arguments.toArray(String[]::new));

        assertThat(outcome.out()).as(outcome.err()).contains("all answered");
        var replies = JsonValues.objects(
                curl("com.acme.replies/receive?maxMessages=2&waitSeconds=" + SOON, "-X", "POST"), "messages");
        assertThat(replies)
                .extracting("body", "correlationId")
                .containsExactly(tuple("ordered bolts", "4711"), tuple("ordered nuts", withoutCorrelationId.get("id")));
        assertThat(replies.get(0))
                .extracting("properties.cents", "propertyTypes.cents")
                .containsExactly(750, "long");
    }

    @Test
    void springBootApplicationReceivesLargeMessagesWithJmsTemplate() throws Exception {
        var program = ExternalClientProgram.springBoot(directory);
        var arguments = artemisProperties().toArray(String[]::new);

        var outcome = program.run(List.of(), "example.SpringLarge", arguments);

        assertThat(outcome.exitCode()).as(outcome.out() + outcome.err()).isZero();
        assertThat(outcome.out()).contains("read 200000", "read 2000000", "read 7900000");
    }

    /**
     * AMQP messages are stored durably even if the sender does not request it. Otherwise, an accepted message could be
     * lost in the next crash.
     */
    @Test
    void acceptedAmqpMessagesSurviveKill() throws Exception {
        try (var client = Client.create();
                var connection = connect(client);
                var sender = connection.openSender("amqp-default")) {
            for (var text : texts()) {
                var message = Message.create(text);
                assertThat(message.durable()).isFalse();
                var outcome = sender.send(message).awaitSettlement(SOON, TimeUnit.SECONDS);
                assertThat(outcome.remoteState().getType()).isEqualTo(DeliveryState.Type.ACCEPTED);
            }
            node.kill();
        } finally {
            node.start();
        }

        try (var client = Client.create();
                var connection = connect(client);
                var receiver = connection.openReceiver("amqp-default", new ReceiverOptions().creditWindow(MESSAGES))) {
            for (var text : texts()) {
                var delivery = receiver.receive(SOON, TimeUnit.SECONDS);
                assertThat(delivery.message().body()).isEqualTo(text);
                assertThat(delivery.message().durable()).isFalse();
                delivery.accept();
            }
        }
        try (var cmq = node.cmq()) {
            assertThat(received(cmq, "amqp-default", 0)).isEmpty();
        }
    }

    private static Connection connect(Client client) throws Exception {
        var options = new ConnectionOptions()
                .user(node.credential().secretId())
                .password(node.credential().secretKey());
        return client.connect("127.0.0.1", node.port(Port.AMQP), options);
    }

    /** Calls the REST API at a path below {@code /queues}, and returns the members of the response. */
    private static Map<String, Object> curl(String path, String... options) throws Exception {
        var login = node.credential().secretId() + ":" + node.credential().secretKey();
        var url = "http://" + node.at(Port.CMQ) + "/api/v1/queues/" + path;
        var words = new ArrayList<>(List.of("curl", "-sS", "--fail-with-body", "--noproxy", "*", "-u", login, url));
        words.addAll(List.of(options));
        var outcome = DistributionLauncher.run(new ProcessBuilder(words), directory, Duration.ofSeconds(2 * SOON));
        assertThat(outcome.exitCode()).as(outcome.out() + outcome.err()).isZero();
        return outcome.out().isEmpty()
                ? Map.of()
                : JsonValues.parse(outcome.out().getBytes(UTF_8));
    }

    private static List<String> artemisProperties() {
        return List.of(
                "--spring.artemis.mode=native",
                "--spring.artemis.broker-url=tcp://127.0.0.1:" + node.port(Port.CORE),
                "--spring.artemis.user=" + node.credential().secretId(),
                "--spring.artemis.password=" + node.credential().secretKey());
    }

    private static List<String> adapterProperties() {
        return List.of(
                "--quorummq.uri=quorummq://127.0.0.1:" + node.port(Port.AMQP),
                "--quorummq.user=" + node.credential().secretId(),
                "--quorummq.password=" + node.credential().secretKey());
    }

    private static void sendRequests(CmqClient cmq, String queue) throws Exception {
        cmq.createQueue(queue, Map.of()).get(SOON, TimeUnit.SECONDS);
        for (var text : texts()) {
            cmq.sendMessage(queue, text, Duration.ZERO).get(SOON, TimeUnit.SECONDS);
        }
    }

    /** Receives and deletes the given number of messages, and asserts that no more are available. */
    private static List<String> received(CmqClient cmq, String queue, int messages) throws Exception {
        var bodies = new ArrayList<String>();
        while (bodies.size() < messages) {
            var message = cmq.receiveMessage(queue, Duration.ofSeconds(5))
                    .get(SOON, TimeUnit.SECONDS)
                    .orElseThrow();
            cmq.deleteMessage(queue, message.receiptHandle()).get(SOON, TimeUnit.SECONDS);
            bodies.add(message.body());
        }
        assertThat(cmq.receiveMessage(queue, Duration.ZERO).get(SOON, TimeUnit.SECONDS))
                .isEmpty();
        return bodies;
    }

    private static List<String> texts() {
        return IntStream.range(0, MESSAGES).mapToObj(i -> "request " + i).toList();
    }

    private static List<String> echoes() {
        return texts().stream().map(text -> "echo of " + text).toList();
    }
}
