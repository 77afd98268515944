/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueTags;
import io.quorummq.core.tenant.TenantName;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TimedDeduplicationTest {
    private static final QueueAttributes TIMED = QueueAttributes.UNSET.with(QueueAttribute.TIMED_DEDUPLICATION, 1);

    @Test
    void fullMemoryThrottlesNewKeysButForgetsNone(@TempDir Path home) {
        var now = new AtomicReference<>(Instant.now());
        try (var engine = TestEngine.inMemory(home)) {
            // A busy tenant has room for five requests with one key each.
            var recent = new TimedDeduplication(engine.server(), new MemoryBudget(10_000), now::get);
            IntFunction<Long> send = number -> recent.send(
                            new TenantName(number == 7 ? "quiet" : "busy"),
                            1,
                            List.of("key " + number % 100),
                            List.of(new MessageId(number)),
                            (_, _) -> CompletableFuture.completedFuture(true))
                    .join()
                    .getFirst()
                    .value();
            assertThat(IntStream.range(0, 5).mapToObj(send)).containsExactly(0L, 1L, 2L, 3L, 4L);

            assertThatThrownBy(() -> send.apply(5))
                    .hasMessageContaining("throttling")
                    .hasMessageContaining("1100 bytes");
            assertThat(send.apply(100)).isZero();
            assertThat(send.apply(7)).isEqualTo(7);

            now.set(now.get().plusSeconds(301));
            assertThat(send.apply(100)).isEqualTo(100);
            assertThat(send.apply(5)).isEqualTo(5);
        }
    }

    @Test
    void rejectedSendDoesNotUseUpItsKey(@TempDir Path home) {
        try (var engine = TestEngine.inMemory(home)) {
            var queue = engine.create(TIMED.with(QueueAttribute.MAX_MESSAGES, 1));
            Function<String, List<MessageId>> send = key -> engine.broker()
                    .sendDistinct(queue, List.of(new NewMessage(key, Duration.ZERO)), List.of(key))
                    .toCompletableFuture()
                    .join();
            var first = send.apply("first");

            assertThatThrownBy(() -> send.apply("second")).hasMessageContaining("at most 1");
            assertThat(send.apply("first")).isEqualTo(first);
            assertThat(engine.take("orders", 1)).containsExactly("first");

            assertThat(send.apply("second")).isNotEqualTo(first);
            assertThat(engine.take("orders", 1)).containsExactly("second");
        }
    }

    @Test
    void attributesWaitForTheirLevel(@TempDir Path home) {
        try (var engine = TestEngine.inMemory(home)) {
            engine.featureLevel(FeatureLevel.OLDEST);

            for (var attributes : List.of(
                    TIMED,
                    QueueAttributes.UNSET.withTags(QueueTags.of(Map.of("a", "b"))),
                    QueueAttributes.UNSET.with(QueueAttribute.VISIBILITY_TIMEOUT, 0))) {
                assertThatThrownBy(() -> engine.create(attributes))
                        .hasMessageContaining("until every node is upgraded");
            }
        }
    }
}
