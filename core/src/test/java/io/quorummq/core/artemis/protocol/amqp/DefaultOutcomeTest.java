/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.apache.qpid.proton.amqp.messaging.Modified;
import org.apache.qpid.proton.amqp.messaging.Outcome;
import org.apache.qpid.proton.amqp.messaging.Rejected;
import org.apache.qpid.proton.amqp.messaging.Released;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the {@code default-outcome} of a source applies (AMQP 1.0, 3.5.3). */
final class DefaultOutcomeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static TestEngine engine;

    @BeforeAll
    static void start(@TempDir Path home) {
        engine = TestEngine.inMemory(home);
    }

    @AfterAll
    static void stop() {
        engine.close();
    }

    enum Ending {
        SETTLE,
        CLOSE_LINK,
        DETACH,
        LOSE_CONNECTION
    }

    private static Outcome outcome(String name) {
        return switch (name) {
            case "accepted" -> Accepted.getInstance();
            case "rejected" -> new Rejected();
            case "released" -> Released.getInstance();
            default -> new Modified();
        };
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            accepted, SETTLE,          0, 0
            rejected, SETTLE,          0, 1
            released, SETTLE,          1, 0
            modified, SETTLE,          1, 0
            accepted, CLOSE_LINK,      1, 0
            rejected, CLOSE_LINK,      0, 1
            released, CLOSE_LINK,      1, 0
            accepted, DETACH,          1, 0
            accepted, LOSE_CONNECTION, 1, 0
            rejected, LOSE_CONNECTION, 1, 0
            """)
    void deliveryWithoutAnOutcomeGetsTheDefault(String outcome, Ending ending, long waiting, long deadLetters)
            throws Exception {
        var name = outcome + "-" + ending;
        var deadBefore = engine.gate("DLQ").getMessageCount();
        try (var connection = engine.core()) {
            var session = connection.createSession();
            session.createProducer(session.createQueue(name)).send(session.createTextMessage("work"));
        }
        var queue = engine.gate(name);

        var client = new RawAmqpClient(engine);
        try (client) {
            var receiver = client.openReceiver(name, source -> source.setDefaultOutcome(outcome(outcome)));
            var delivery = client.receive(receiver);
            switch (ending) {
                case SETTLE -> delivery.settle();
                case CLOSE_LINK -> receiver.close();
                case DETACH -> receiver.detach();
                case LOSE_CONNECTION -> client.close();
            }
            if (ending != Ending.LOSE_CONNECTION) {
                client.flush();
            }

            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(queue.getDeliveringCount()).isZero();
                assertThat(queue.getMessageCount()).isEqualTo(waiting);
                assertThat(engine.gate("DLQ").getMessageCount()).isEqualTo(deadBefore + deadLetters);
            });
        }
    }
}
