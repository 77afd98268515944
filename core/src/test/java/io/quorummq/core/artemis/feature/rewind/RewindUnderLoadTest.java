/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.management.QueueBalance;
import io.quorummq.core.queue.MessageEnd;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rewind replays exactly the messages that it counts, although a consumer acknowledges others at the same time. */
@Tag("slow")
final class RewindUnderLoadTest {
    /** The messages that are older than the target of the rewinds. They share a page with the others. */
    private static final int OLDER = 100;

    private static final int ALL = 150;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final SettableClock clock = new SettableClock();
    private final AtomicIntegerArray receipts = new AtomicIntegerArray(ALL);
    private final AtomicLong received = new AtomicLong();
    private final AtomicBoolean isFinished = new AtomicBoolean();

    @ParameterizedTest
    @ValueSource(strings = {"core", "core transacted", "amqp", "amqp transacted", "http"})
    void rewindNeitherLosesNorRepeatsAMessageThatIsBeingAcknowledged(String client, @TempDir Path home)
            throws Exception {
        var thread = Executors.newSingleThreadExecutor();
        try (var engine = TestEngine.withClock(clock, home)) {
            engine.create(TestQueueAttributes.rewind(Duration.ofHours(1)));
            var start = clock.instant();
            send(engine, 0, OLDER);
            clock.advance(Duration.ofSeconds(10));
            var target = clock.instant();
            send(engine, OLDER, ALL);

            var consumer = thread.submit(() -> consume(engine, client));
            while (received.get() < 2 * ALL && !consumer.isDone()) {
                var before = received.get();
                await().atMost(PATIENCE).pollInterval(Duration.ofMillis(2)).until(() -> {
                    now(engine.broker().rewind(engine.orders(), target));
                    return received.get() > before || consumer.isDone();
                });
            }
            // The count of held messages can miss one that is on its way to the consumer.
            await().atMost(PATIENCE).until(() -> {
                var balance = balance(engine);
                return (balance.held() <= 0 && received.get() >= balance.entered()) || consumer.isDone();
            });
            isFinished.set(true);
            consumer.get();

            assertThat(IntStream.range(0, OLDER).filter(number -> receipts.get(number) != 1))
                    .as("older messages that were not received once")
                    .isEmpty();
            assertThat(IntStream.range(OLDER, ALL).map(receipts::get)).doesNotContain(0);
            await().untilAsserted(() -> {
                var balance = balance(engine);
                assertThat(balance.held()).isZero();
                assertThat(balance.entered()).isEqualTo(received.get());
                assertThat(balance.left().get(MessageEnd.ACKNOWLEDGED)).isEqualTo(received.get());
            });

            // A stored acknowledgement that the rewinds had forgotten would hide its message from the next leader.
            now(engine.broker().rewind(engine.orders(), start));
            engine.restart();
            await().untilAsserted(
                            () -> assertThat(engine.counts("orders").active()).isEqualTo(ALL));
        } finally {
            isFinished.set(true);
            thread.shutdown();
        }
    }

    private static void send(TestEngine engine, int from, int until) throws JMSException {
        try (var connection = engine.core()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue("orders"));
            for (var number = from; number < until; number++) {
                producer.send(session.createTextMessage(Integer.toString(number)));
            }
            session.commit();
        }
    }

    private Void consume(TestEngine engine, String client) throws JMSException {
        if (client.equals("http")) {
            while (!isFinished.get()) {
                for (var delivery : engine.receive(16, Duration.ofMillis(50))) {
                    count(delivery.body());
                    engine.delete("orders", delivery);
                }
            }
            return null;
        }
        try (var connection = client.startsWith("core") ? engine.core() : engine.amqp()) {
            var isTransacted = client.endsWith("transacted");
            var session = connection.createSession(isTransacted, Session.AUTO_ACKNOWLEDGE);
            var consumer = session.createConsumer(session.createQueue("orders"));
            while (!isFinished.get()) {
                var message = consumer.receive(50);
                if (message != null) {
                    count(message.getBody(String.class));
                    if (isTransacted) {
                        session.commit();
                    }
                }
            }
        }
        return null;
    }

    private void count(String body) {
        receipts.incrementAndGet(Integer.parseInt(body));
        received.incrementAndGet();
    }

    private static QueueBalance balance(TestEngine engine) {
        return engine.broker()
                .inventory(TestEngine.CREDENTIAL.secretId())
                .balance("orders")
                .orElseThrow();
    }
}
