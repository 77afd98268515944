/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.artemis.EngineFixture;
import io.quorummq.replication.leadership.HeldLog;
import io.quorummq.replication.leadership.LogWriterLimits;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests deleting a queue while many producers send to it: the queue is removed, its producers receive errors, and other
 * queues are not affected.
 */
@Tag("slow")
final class DeletionUnderLoadTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int CMQ_SENDERS = 300;
    private static final String BODY = "x".repeat(1000);
    private static final QueueName ORDERS = new QueueName(EngineFixture.PAGED_AND_DECLARED);
    private static final QueueName BYSTANDER = new QueueName("bystander");

    @TempDir
    Path home;

    private final ExecutorService senders = Executors.newCachedThreadPool();
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private EngineFixture fixture;
    private HeldLog log;
    private EmbeddedArtemis engine;

    @BeforeEach
    void open() throws Exception {
        fixture = new EngineFixture(home);
        log = new HeldLog(
                home.resolve("files"),
                new LogWriterLimits(
                        256 << 10, 1 << 20, 4, 64L << 20, TimeUnit.SECONDS.toNanos(60), TimeUnit.SECONDS.toNanos(60)));
        engine = fixture.engine(log.files());
        engine.start();
    }

    @AfterEach
    void close() throws Exception {
        senders.shutdownNow();
        engine.close();
        log.close();
    }

    @Test
    void queueIsDeletedPromptlyDespiteManyProducers() throws Exception {
        var bystander = create(BYSTANDER);
        send(bystander, "stays");
        var orders = create(ORDERS);
        try (var core = fixture.core();
                var amqp = fixture.amqp()) {
            for (var i = 0; i < CMQ_SENDERS; i++) {
                senders.execute(() -> sendUntilRejected(orders));
            }
            senders.execute(() -> sendUntilRejected(core));
            senders.execute(() -> sendUntilRejected(amqp));
            await().atMost(PATIENCE).until(() -> sent.get() > 2000);

            now(engine.broker().delete(orders));

            await().atMost(PATIENCE).untilAsserted(() -> assertThat(refused).hasValue(CMQ_SENDERS + 2));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(pagedAddresses())
                            .doesNotContain(orders.name().value()));
        }

        assertThat(received(bystander)).containsExactly("stays");
        var anew = create(ORDERS);
        send(anew, "afterwards");
        assertThat(received(anew)).containsExactly("afterwards");
    }

    private QueueRecord create(QueueName name) throws Exception {
        return now(engine.broker().create(name, QueueAttributes.DEFAULT));
    }

    private void send(QueueRecord queue, String body) throws Exception {
        now(engine.broker().send(queue, List.of(new NewMessage(body, Duration.ZERO))));
    }

    private List<String> received(QueueRecord queue) throws Exception {
        return now(engine.broker().receive(queue, 16, Duration.ofSeconds(5))).stream()
                .map(Delivery::body)
                .toList();
    }

    private static <T> T now(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** Sends repeatedly until a send is rejected. */
    private void sendUntilRejected(QueueRecord queue) {
        CompletableFuture<?> answer;
        try {
            answer = engine.broker()
                    .send(queue, List.of(new NewMessage(BODY, Duration.ZERO)))
                    .toCompletableFuture();
        } catch (CmqException refusal) {
            assertThat(refusal.error()).isEqualTo(CmqError.QUEUE_NOT_FOUND);
            refused.incrementAndGet();
            return;
        }
        BackgroundTasks.whenDone(answer, (ids, failure) -> {
            if (failure == null) {
                sent.incrementAndGet();
                senders.execute(() -> sendUntilRejected(queue));
            } else {
                refused.incrementAndGet();
            }
        });
    }

    private void sendUntilRejected(Connection connection) {
        try (var session = connection.createSession();
                var producer = session.createProducer(session.createQueue(ORDERS.value()))) {
            while (true) {
                producer.send(session.createTextMessage(BODY));
            }
        } catch (JMSException expected) {
            refused.incrementAndGet();
        }
    }

    private List<String> pagedAddresses() {
        return List.of(engine.server().getPagingManager().getStoreNames()).stream()
                .map(SimpleString::toString)
                .toList();
    }
}
