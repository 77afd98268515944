/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ReceivedMessage;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that everything that becomes due is available as soon as the clock has been advanced. No receive in this class
 * waits.
 */
final class ClockTest {
    @RegisterExtension
    static final QuorumMqBroker broker = new QuorumMqBroker();

    private static final Duration HOUR = Duration.ofHours(1);

    private final CmqClient cmq = broker.cmq();

    @BeforeAll
    static void leaveTheClientsClocksFarBehind() {
        broker.advance(Duration.ofDays(400));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT100S", "PT30M", "PT5H", "P300D"})
    void aDelayEndsWhenTheClockPassesIt(Duration delay) {
        var queue = queue("delay-" + delay, Map.of());
        cmq.sendMessage(queue, "later", delay).join();

        broker.advance(delay.minusMinutes(1));
        assertThat(receive(queue)).isEmpty();
        broker.advance(Duration.ofMinutes(1));
        assertThat(receive(queue)).containsExactly("later");
    }

    @Test
    void oneStepEndsDelaysOfEveryLength() {
        var queue = queue("many", Map.of());
        var minutes = List.of(1, 5, 10, 15, 20, 25, 30, 100, 200, 2000, 4000);
        minutes.forEach(delay ->
                cmq.sendMessage(queue, "later", Duration.ofMinutes(delay)).join());

        broker.advance(Duration.ofDays(3));

        assertThat(receive(queue)).hasSameSizeAs(minutes);
    }

    @ParameterizedTest
    @EnumSource
    void aDelayByTheMachinesClockKeepsItsLength(JmsLibrary library) throws JMSException {
        var queue = library.name();
        library.send(broker, queue, "later", HOUR);

        broker.advance(Duration.ofMinutes(55));
        assertThat(receive(queue)).isEmpty();
        broker.advance(Duration.ofMinutes(5));
        assertThat(receive(queue)).containsExactly("later");
    }

    @Test
    void aForwardedMessageIsNotDelayedAgain() throws JMSException {
        JmsLibrary.CORE.send(broker, "delayed", "later", HOUR);
        broker.advance(HOUR);

        try (var connection = JmsLibrary.CORE.factory(broker).createConnection(broker.secretId(), broker.secretKey())) {
            connection.start();
            var session = connection.createSession();
            var message = session.createConsumer(session.createQueue("delayed")).receive(HOUR.toMillis() / 60);
            session.createProducer(session.createQueue("forwarded")).send(message);
        }

        assertThat(receive("forwarded")).containsExactly("later");
    }

    @Test
    void aLeaseEnds() {
        var queue = queue("leased", Map.of("visibilityTimeout", "3600"));
        cmq.sendMessage(queue, "again", Duration.ZERO).join();
        assertThat(receive(queue)).containsExactly("again");
        assertThat(receive(queue)).isEmpty();

        broker.advance(HOUR);

        assertThat(receive(queue)).containsExactly("again");
    }

    @Test
    void retentionEndsForOldMessagesAlone() throws JMSException {
        var queue = queue("kept", Map.of("msgRetentionSeconds", "7200"));
        for (var batch = 0; batch < 70; batch++) {
            cmq.batchSendMessage(queue, Collections.nCopies(16, "old"), Duration.ZERO)
                    .join();
        }
        broker.advance(HOUR);
        JmsLibrary.CORE.send(broker, queue, "young", Duration.ZERO);

        broker.advance(HOUR);

        assertThat(cmq.queueAttributes(queue).join().activeMessages()).isOne();
        assertThat(receive(queue)).containsExactly("young");
    }

    @ParameterizedTest
    @EnumSource
    void aMessageIsEnqueuedAtTheBrokersTime(JmsLibrary library) throws JMSException {
        var queue = "stamped-" + library;
        library.send(broker, queue, "now", Duration.ZERO);

        var message = cmq.receiveMessage(queue, Duration.ZERO).join().orElseThrow();

        assertThat(Duration.between(message.enqueued(), broker.clock().instant())
                        .abs())
                .isLessThan(HOUR);
    }

    @Test
    void pushesAreRetriedAndSignedByTheMachinesClock() throws IOException {
        var posts = new LinkedBlockingQueue<Headers>();
        var endpoint = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        endpoint.createContext("/", exchange -> {
            exchange.sendResponseHeaders(500, -1);
            exchange.close();
            posts.add(exchange.getRequestHeaders());
        });
        endpoint.start();
        try (var jms = broker.connectionFactory().createContext()) {
            var url = "http://127.0.0.1:" + endpoint.getAddress().getPort();
            cmq.call("CreateTopic", Map.of("topicName", "news")).join();
            cmq.call(
                            "Subscribe",
                            Map.of(
                                    "topicName",
                                    "news",
                                    "subscriptionName",
                                    "hook",
                                    "protocol",
                                    "http",
                                    "endpoint",
                                    url,
                                    "signatureKey",
                                    "my-key"))
                    .join();
            jms.createProducer().send(jms.createTopic("news"), "hello");

            // In real time, the tenth attempt would take more than eight minutes.
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                broker.advance(Duration.ofMinutes(1));
                return posts.size() >= 10;
            });
            cmq.call("Unsubscribe", Map.of("topicName", "news", "subscriptionName", "hook"))
                    .join();
        } finally {
            endpoint.stop(0);
        }

        var signed = Instant.ofEpochSecond(Long.parseLong(posts.element().getFirst("webhook-timestamp")));
        assertThat(Duration.between(signed, Instant.now()).abs()).isLessThan(HOUR);
    }

    @Test
    void messagesPortsAndTimeOutliveARestart() throws JMSException {
        var queue = queue("restarted", Map.of());
        JmsLibrary.ADAPTER.send(broker, queue, "first", HOUR);
        JmsLibrary.ADAPTER.send(broker, queue, "second", HOUR.multipliedBy(2));

        broker.stop();
        assertThatThrownBy(() -> receive(queue)).hasRootCauseInstanceOf(IOException.class);
        broker.advance(HOUR);
        broker.restart();

        assertThat(receive(queue)).containsExactly("first");
        broker.advance(HOUR);
        assertThat(receive(queue)).contains("second");
    }

    @Test
    void theClockDoesNotGoBack() {
        assertThatThrownBy(() -> broker.advance(HOUR.negated())).hasMessage("time is PT-1H; allowed: 0 to 36500 days");
    }

    private String queue(String name, Map<String, String> attributes) {
        cmq.createQueue(name, attributes).join();
        return name;
    }

    private List<String> receive(String queue) {
        return cmq.batchReceiveMessage(queue, 16, Duration.ZERO).join().stream()
                .map(ReceivedMessage::body)
                .toList();
    }
}
