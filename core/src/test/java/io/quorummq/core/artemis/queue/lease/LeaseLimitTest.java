/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.lease;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.NewMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no lease is granted beyond the per-queue or broker-wide limits. */
class LeaseLimitTest {
    private static final long MANY = 1000;
    private static final int BOUND = 5;
    private static final String REFUSAL = "too many unacked";

    @TempDir
    Path home;

    private static EngineSettings limits(long queueMessages, long queueBytes, long messages, long bytes) {
        return EngineSettings.of(Map.of(
                "leased-messages-max",
                Long.toString(queueMessages),
                "leased-bytes-max",
                Long.toString(queueBytes),
                "broker-leased-messages-max",
                Long.toString(messages),
                "broker-leased-bytes-max",
                Long.toString(bytes)));
    }

    private TestEngine engine(EngineSettings bounds) {
        return TestEngine.with(home, "", bounds);
    }

    @Test
    void receiveIsTruncatedAtQueueLimit() {
        try (var engine = engine(limits(BOUND, MANY << 20, MANY, MANY << 20))) {
            engine.create(TestQueueAttributes.visibility(600));
            send(engine, "orders", 10);

            var received = receiveAll(engine, "orders");

            assertThat(received).hasSize(BOUND);
            assertRejected(engine, "orders");
            engine.delete("orders", received.get(0));
            assertThat(engine.receive(16)).hasSize(1);
            assertRejected(engine, "orders");
            assertThat(engine.counts("orders").active()).isEqualTo(4);
        }
    }

    @Test
    void allQueuesShareBrokerLimit() {
        try (var engine = engine(limits(MANY, MANY << 20, BOUND, MANY << 20))) {
            for (var queue : List.of("one", "other")) {
                engine.create(queue, TestQueueAttributes.visibility(600));
                send(engine, queue, 10);
            }
            var first = engine.receiveFrom("one", 1, Duration.ofSeconds(5)).get(0);

            assertThat(receiveAll(engine, "other")).hasSize(BOUND - 1);

            assertRejected(engine, "one");
            assertRejected(engine, "other");
            engine.delete("one", first);
            now(engine.broker().delete(engine.find("other")));
            await().untilAsserted(() ->
                    assertThat(receiveAll(engine, "one")).as("room again").isNotEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messageThatReachesByteLimitIsLastOneLeased(boolean ofBroker) {
        var bounds = ofBroker ? limits(MANY, MANY << 20, MANY, 1) : limits(MANY, 1, MANY, MANY << 20);
        try (var engine = engine(bounds)) {
            engine.create(TestQueueAttributes.visibility(600));
            send(engine, "orders", 3);

            assertThat(engine.receive(16)).hasSize(1);
            assertRejected(engine, "orders");
        }
    }

    @Test
    void longPollingReceivesRespectLimit() {
        try (var engine = engine(limits(BOUND, MANY << 20, MANY, MANY << 20))) {
            engine.create(TestQueueAttributes.visibility(600));
            var waiting = IntStream.range(0, 4)
                    .mapToObj(i -> engine.broker().receive(engine.orders(), 16, Duration.ofSeconds(2)))
                    .toList();

            send(engine, "orders", 16);
            send(engine, "orders", 16);

            var received =
                    waiting.stream().mapToInt(LeaseLimitTest::receivedCount).sum();
            assertThat(received).isBetween(1, BOUND);
            assertThat(engine.gate().table().leased()).isEqualTo(received);
            // A rejected receive completes before its messages have returned to the queue.
            await().untilAsserted(
                            () -> assertThat(engine.counts("orders").active()).isEqualTo(32 - received));
        }
    }

    private static int receivedCount(CompletableFuture<List<Delivery>> receive) {
        return receive.handle((deliveries, failure) -> {
                    if (failure != null) {
                        assertThat(failure).hasMessageContaining(REFUSAL);
                    }
                    return failure == null ? deliveries.size() : 0;
                })
                .join();
    }

    @Test
    void leaseLoadedFromJournalCountsBeforeItsMessageIsRead() throws Exception {
        try (var engine = TestEngine.with(home, TestEngine.PAGING, limits(BOUND, MANY << 20, MANY, MANY << 20))) {
            engine.create(TestQueueAttributes.visibility(3));
            send(engine, "orders", 10);
            var received = receiveAll(engine, "orders");
            assertThat(received).hasSize(BOUND);

            engine.restart();

            assertRejected(engine, "orders");
            assertThat(engine.counts("orders").leased()).isEqualTo(BOUND);
            await().atMost(Duration.ofSeconds(10))
                    .until(() -> engine.gate().table().leased() == 0);
            assertThat(receiveAll(engine, "orders")).hasSize(BOUND);
        }
    }

    private static void send(TestEngine engine, String queue, int messages) {
        now(engine.broker()
                .send(engine.find(queue), Collections.nCopies(messages, new NewMessage("m", Duration.ZERO))));
    }

    /** Receives messages until the lease limit is reached. */
    private static List<Delivery> receiveAll(TestEngine engine, String queue) {
        var all = new ArrayList<Delivery>();
        while (true) {
            try {
                all.addAll(engine.receiveFrom(queue, 16, Duration.ofSeconds(5)));
            } catch (RuntimeException refused) {
                assertThat(refused).hasMessageContaining(REFUSAL);
                return all;
            }
        }
    }

    private static void assertRejected(TestEngine engine, String queue) {
        assertThatThrownBy(() -> engine.receiveFrom(queue, 1, Duration.ZERO)).hasMessageContaining(REFUSAL);
    }
}
