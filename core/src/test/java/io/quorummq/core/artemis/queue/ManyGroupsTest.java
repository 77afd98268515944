/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static io.quorummq.core.artemis.engine.GroupedQueue.ordered;
import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.GroupedQueue;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.queue.QueueAttributes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the memory for ordered groups does not grow with the backlog. The properties {@code quorummq.test.groups}
 * and {@code quorummq.test.budget} (in MiB) scale the test up.
 */
@Tag("slow")
final class ManyGroupsTest {
    private static final int GROUPS = Integer.getInteger("quorummq.test.groups", 3000);
    private static final MemoryBudget BUDGET = new MemoryBudget(Long.getLong("quorummq.test.budget", 16) << 20);
    private static final int GROUPS_PER_TRANSACTION = 500;
    private static final int RECEIVERS = 16;

    @Test
    void onlyGroupsWithAMessageInMemoryHaveState(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.with(home, TestEngine.PAGING, EngineSettings.of(Map.of(), BUDGET))) {
            var queue = new GroupedQueue(engine, "orders", true, ordered(QueueAttributes.DEFAULT, true));
            for (var first = 0; first < GROUPS; first += GROUPS_PER_TRANSACTION) {
                queue.send(IntStream.range(first, Math.min(GROUPS, first + GROUPS_PER_TRANSACTION))
                        .boxed()
                        .flatMap(group -> Stream.of(group + "-1", group + "-2"))
                        .toArray(String[]::new));
            }

            var firstDeleted = new BitSet();
            var groupsMax = 0;
            for (var remaining = 2 * GROUPS; remaining > 0; ) {
                var deliveries = receive(engine, queue);
                groupsMax = Math.max(groupsMax, queue.gate().groups().groupCount());
                for (var delivery : deliveries) {
                    assertThat(firstDeleted.get(groupOf(delivery)))
                            .isEqualTo(delivery.body().endsWith("-2"));
                }
                var handles = deliveries.stream().map(Delivery::handle).toList();
                assertThat(now(engine.broker().deleteLeased(queue.record(), handles)))
                        .isEmpty();
                deliveries.forEach(delivery -> firstDeleted.set(groupOf(delivery)));
                remaining -= deliveries.size();
            }

            assertThat(groupsMax).isLessThan(GROUPS / 3);
            assertThat(queue.gate().groups().groupCount()).isZero();
        }
    }

    /** Receives at least one batch, with several competing requests. */
    private static List<Delivery> receive(TestEngine engine, GroupedQueue queue) {
        var requests = IntStream.range(0, RECEIVERS)
                .mapToObj(n -> engine.broker().receive(queue.record(), 16, Duration.ofMillis(n == 0 ? 15_000 : 5)))
                .toList();
        var deliveries =
                requests.stream().flatMap(request -> now(request).stream()).toList();
        assertThat(deliveries).isNotEmpty();
        return deliveries;
    }

    private static int groupOf(Delivery delivery) {
        return Integer.parseInt(delivery.body(), 0, delivery.body().indexOf('-'), 10);
    }
}
