/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.message.Delivery;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs sends, receives, deletes, replays and restarts in random order, and compares the results with an in-memory
 * model.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
@LongGroup.Seeds
class RewindModelTest {
    private static final int STEPS = Integer.getInteger("quorummq.test.rewind.steps", 80);
    private static final Duration WINDOW = Duration.ofHours(10);

    /** A stopped clock, so that the time of every message is known. */
    private final SettableClock clock = SettableClock.stopped();

    private final TreeMap<Integer, Instant> produced = new TreeMap<>();
    private final TreeMap<Integer, Delivery> held = new TreeMap<>();
    private final TreeMap<Integer, Instant> ready = new TreeMap<>();
    private final List<String> steps = new ArrayList<>();
    private int last;

    @TempDir
    Path home;

    static LongStream seeds() {
        return new Random(TestSeed.get()).longs(3, 0, 1_000_000);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void deliveriesMatchModel(long seed) throws Exception {
        var random = new Random(seed);
        try (var engine =
                TestEngine.with(home, "<page-size-bytes>200K</page-size-bytes>", EngineSettings.DEFAULT, clock)) {
            engine.create(TestQueueAttributes.rewind(WINDOW));
            for (var step = 0; step < STEPS; step++) {
                clock.advance(Duration.ofSeconds(1 + random.nextInt(3)));
                switch (random.nextInt(10)) {
                    case 0, 1, 2 -> send(engine, random);
                    case 3 -> sendInTransaction(engine, random);
                    case 4, 5, 6 -> receive(engine, 1 + random.nextInt(16));
                    case 7 -> delete(engine, random);
                    case 8 -> rewind(engine, random);
                    default -> {
                        if (random.nextInt(4) == 0) {
                            steps.add("restart");
                            engine.restart();
                        } else {
                            delete(engine, random);
                        }
                    }
                }
            }
            while (!ready.isEmpty()) {
                receive(engine, 16);
            }
            assertThat(engine.receive(1, Duration.ofMillis(300)))
                    .describedAs("%s", this)
                    .isEmpty();
        }
    }

    private void send(TestEngine engine, Random random) {
        var count = 1 + random.nextInt(12);
        steps.add("send " + (last + 1) + " to " + (last + count));
        for (var n = 0; n < count; n++) {
            add(++last);
            engine.sendTo("orders", body(last, random), Duration.ZERO);
        }
    }

    private void sendInTransaction(TestEngine engine, Random random) throws JMSException {
        var count = 1 + random.nextInt(12);
        var isCommitted = random.nextInt(3) > 0;
        steps.add((isCommitted ? "commit " : "roll back ") + (last + 1) + " to " + (last + count));
        try (var connection = engine.core();
                var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                var producer = session.createProducer(session.createQueue("orders"))) {
            for (var n = 0; n < count; n++) {
                last++;
                if (isCommitted) {
                    add(last);
                }
                producer.send(session.createTextMessage(body(last, random)));
            }
            if (isCommitted) {
                session.commit();
            } else {
                session.rollback();
            }
        }
    }

    private void add(int number) {
        produced.put(number, clock.instant());
        ready.put(number, clock.instant());
    }

    private static String body(int number, Random random) {
        return number + " " + "x".repeat(random.nextInt(10) == 0 ? 150_000 : random.nextInt(20_000));
    }

    private void receive(TestEngine engine, int most) {
        var deliveries = engine.receive(most, ready.isEmpty() ? Duration.ZERO : Duration.ofSeconds(10));
        steps.add("receive " + deliveries.size());
        assertThat(deliveries.isEmpty()).describedAs("%s", this).isEqualTo(ready.isEmpty());
        for (var delivery : deliveries) {
            var number = Integer.parseInt(delivery.body().split(" ", 2)[0]);
            assertThat(number)
                    .describedAs("%s", this)
                    .isEqualTo(ready.pollFirstEntry().getKey());
            held.put(number, delivery);
        }
    }

    private void delete(TestEngine engine, Random random) {
        var some =
                held.keySet().stream().filter(number -> random.nextInt(3) > 0).toList();
        steps.add("delete " + some);
        for (var number : some) {
            var handle = Objects.requireNonNull(held.remove(number)).handle();
            assertThat(now(engine.broker().deleteLeased(engine.orders(), List.of(handle))))
                    .describedAs("rejected handles when deleting message %d %s", number, this)
                    .isEmpty();
        }
    }

    private void rewind(TestEngine engine, Random random) {
        if (last == 0) {
            return;
        }
        var number = 1 + random.nextInt(last);
        var since = produced.getOrDefault(number, clock.instant());
        steps.add("rewind to " + number);
        now(engine.broker().rewind(engine.orders(), since));
        produced.forEach((one, time) -> {
            if (!time.isBefore(since) && !held.containsKey(one)) {
                ready.put(one, time);
            }
        });
    }

    @Override
    public String toString() {
        return "after " + steps + ", ready " + ready.keySet() + ", held " + held.keySet();
    }
}
