/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.lease;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static io.quorummq.core.artemis.engine.TestQueueAttributes.visibility;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.Delivery;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the deletion of a leased message that a restarted engine reads from its page at the same time. */
class UnreadLeaseTest {
    private static final int RELEASED = 15;
    private static final String SMALL_READ_AHEAD = TestEngine.PAGING
            + "<max-read-page-messages>5</max-read-page-messages><prefetch-page-messages>5</prefetch-page-messages>";

    private final HookedClock clock = new HookedClock();

    @TempDir
    Path home;

    /** A deletion reads the clock before each lookup of the handle, so the clock can place the page read between them. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void handleStaysValidWhileItsMessageIsRead(int lookup) throws Exception {
        try (var engine = TestEngine.with(home, SMALL_READ_AHEAD, EngineSettings.DEFAULT, clock)) {
            var leased = leaseOneMessageBehindTheReadAhead(engine);
            var queue = engine.orders();
            var table = engine.gate().table();
            assertThat(table.leased()).isOne();
            assertThat(table.messages()).as("leased messages in memory").isEmpty();

            clock.runBeforeReading(lookup, () -> {
                engine.take("orders", RELEASED);
                await().until(() -> !table.messages().isEmpty());
            });
            var rejected = now(engine.broker().deleteLeased(queue, List.of(leased.handle())));
            clock.cancel();

            assertThat(rejected).isEmpty();
            assertThat(table.leased()).isZero();
            assertThat(table.messages()).isEmpty();
        }
    }

    private static Delivery leaseOneMessageBehindTheReadAhead(TestEngine engine) throws Exception {
        engine.create(visibility(600));
        engine.gate().getPagingStore().startPaging();
        engine.send(
                IntStream.rangeClosed(0, RELEASED).mapToObj(Integer::toString).toArray(String[]::new));
        var held = new ArrayList<Delivery>();
        await().until(() -> {
            held.addAll(engine.receive(16, Duration.ZERO));
            return held.size() > RELEASED;
        });
        var earlier = held.subList(0, RELEASED).stream().map(Delivery::handle).toList();
        now(engine.broker().leases(engine.orders()).release(earlier, Duration.ZERO));
        engine.restart();
        return held.get(RELEASED);
    }

    /** The system clock, which can run an action before one of a thread's next readings. */
    private static final class HookedClock implements InstantSource {
        private final ThreadLocal<Runnable> beforeNextReading = new ThreadLocal<>();

        void runBeforeReading(int number, Runnable action) {
            beforeNextReading.set(number == 1 ? action : () -> runBeforeReading(number - 1, action));
        }

        void cancel() {
            beforeNextReading.remove();
        }

        @Override
        public Instant instant() {
            var action = beforeNextReading.get();
            if (action != null) {
                cancel();
                action.run();
            }
            return Instant.now();
        }
    }
}
