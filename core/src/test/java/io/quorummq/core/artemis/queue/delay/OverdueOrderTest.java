/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.NewMessage;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the order of overdue messages that do not fit into the memory for delays. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class OverdueOrderTest {
    private static final String ORDERS = "orders";
    private static final String PADDING = " ".repeat(8000);
    private static final long SEED = 7;

    private final SettableClock clock = new SettableClock();

    @TempDir
    Path home;

    private TestEngine engine() {
        var engine = TestEngine.with(
                home, "", EngineSettings.of(Map.of("delayed-bytes-max", Integer.toString(4 << 20))), clock);
        engine.create();
        clock.advance(Duration.ofDays(1)
                .minusMillis(clock.millis() % Duration.ofDays(1).toMillis()));
        return engine;
    }

    /** The delays lie in one bucket of each ring, in random order or all the same. */
    @ParameterizedTest
    @CsvSource({"PT10M, PT50S", "PT10M, PT0S", "PT3H, PT50M", "P3D, PT3H"})
    void bucketThatExceedsTheMemoryIsDeliveredInOrder(Duration least, Duration spread) {
        var random = new Random(SEED);
        var messages = IntStream.range(0, 1200)
                .mapToObj(i -> new NewMessage(
                        i + PADDING, least.plus(spread.dividedBy(5).multipliedBy(random.nextInt(5)))))
                .toList();
        try (var engine = engine()) {
            send(engine, messages);

            engine.restart(() -> clock.advance(least.plus(spread).plusMinutes(1)));

            assertThat(receive(engine, messages.size()))
                    .as("seed %d", SEED)
                    .containsExactlyElementsOf(messages.stream()
                            .sorted(Comparator.comparing(NewMessage::delay))
                            .map(message -> message.body().strip())
                            .toList());
        }
    }

    @Test
    void shortDelayThatFoundTheMemoryFullIsNotOvertakenByThoseInMemory() {
        try (var engine = engine()) {
            send(engine, Collections.nCopies(400, new NewMessage("later" + PADDING, Duration.ofSeconds(110))));
            engine.sendTo(ORDERS, "earlier", Duration.ofSeconds(70));

            engine.restart(() -> clock.advance(Duration.ofMinutes(5)));

            assertThat(receive(engine, 401)).hasSize(401).startsWith("earlier");
        }
    }

    @Test
    void nonDestructiveQueueKeepsOneCopyOfAMessageThatWaitedForTheBuckets() throws Exception {
        try (var engine = TestEngine.with(home, "", EngineSettings.DEFAULT, clock)) {
            engine.server()
                    .createQueue(QueueConfiguration.of(ORDERS)
                            .setRoutingType(RoutingType.ANYCAST)
                            .setNonDestructive(true));
            try (var clients = new ProtocolTestClients(engine);
                    var session = clients.session(ProtocolTestClients.Protocol.CORE, Session.AUTO_ACKNOWLEDGE);
                    var producer = session.createProducer(session.createQueue(ORDERS))) {
                for (var delay : List.of(Duration.ofSeconds(70), Duration.ofMinutes(3))) {
                    producer.setDeliveryDelay(delay.toMillis());
                    producer.send(session.createTextMessage("after " + delay));
                }
            }

            engine.restart(() -> clock.advance(Duration.ofMinutes(5)));
            assertThat(countWhenAllAreDue(engine)).isEqualTo(2);
            engine.restart();
            assertThat(countWhenAllAreDue(engine)).isEqualTo(2);
        }
    }

    private static long countWhenAllAreDue(TestEngine engine) {
        var queue = engine.server().locateQueue(ORDERS);
        return await().until(queue::getMessageCount, count -> count >= 2 && queue.getScheduledCount() == 0);
    }

    private static void send(TestEngine engine, List<NewMessage> messages) {
        for (var from = 0; from < messages.size(); from += 20) {
            TestEngine.now(engine.broker().send(engine.orders(), messages.subList(from, from + 20)));
        }
    }

    private static List<String> receive(TestEngine engine, int count) {
        var bodies = new ArrayList<String>();
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(1)).until(() -> {
            engine.receive(16, Duration.ofSeconds(1)).forEach(delivery -> {
                bodies.add(delivery.body().strip());
                engine.delete(ORDERS, delivery);
            });
            return bodies.size() >= count;
        });
        return bodies;
    }
}
