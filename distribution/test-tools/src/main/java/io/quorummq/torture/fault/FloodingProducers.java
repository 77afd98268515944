/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.core.credential.Credential;
import jakarta.jms.ConnectionFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group of producers in the fault-injection test that fill queues as fast as possible
 * until the group is closed, and continue after every error.
 */
final class FloodingProducers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FloodingProducers.class);
    private static final String BODY = "f".repeat(60_000);
    /** Small enough to be stored in the journal itself, and not as a large message. */
    private static final String JOURNAL_BODY = "j".repeat(16_000);
    /** A batch of this many bodies is just below CMQ's size limit. */
    private static final int BATCH = 16;

    private static final Duration AFTER_REFUSAL = Duration.ofMillis(50);
    private static final Duration LAST_ANSWER_MAX = Duration.ofSeconds(90);

    private final ExecutorService senders = Executors.newCachedThreadPool();
    private final CountDownLatch end = new CountDownLatch(1);
    private final AtomicLong accepted = new AtomicLong();

    /** Starts a CMQ producer that sends batches. */
    void add(CmqClient cmq, String queue) {
        runUntilClosed(() -> {
            while (!isOver()) {
                accepted.addAndGet(cmq.batchSendMessage(queue, Collections.nCopies(BATCH, BODY), Duration.ZERO)
                        .get()
                        .size());
            }
            return null;
        });
    }

    /**
     * Starts a CMQ client that sends batches and deletes them again, so that they pass through the journal instead of being paged. It also leaves small messages in a second queue, which keep the journal's files from being reused until they are compacted.
     */
    void addJournalChurn(CmqClient cmq, String queue, String keptQueue) {
        runUntilClosed(() -> {
            while (!isOver()) {
                var sent = cmq.batchSendMessage(queue, Collections.nCopies(BATCH, JOURNAL_BODY), Duration.ZERO)
                        .get();
                accepted.addAndGet(sent.size());
                cmq.sendMessage(keptQueue, "kept", Duration.ZERO).get();
                var received =
                        cmq.batchReceiveMessage(queue, BATCH, Duration.ZERO).get();
                cmq.batchDeleteMessage(
                                queue,
                                received.stream()
                                        .map(ReceivedMessage::receiptHandle)
                                        .toList())
                        .get();
            }
            return null;
        });
    }

    /** Starts a JMS producer, which creates the queue if it does not exist. */
    void add(ConnectionFactory factory, Credential credential, String queue) {
        runUntilClosed(() -> {
            try (var connection = factory.createConnection(credential.secretId(), credential.secretKey());
                    var session = connection.createSession();
                    var producer = session.createProducer(session.createQueue(queue))) {
                while (!isOver()) {
                    producer.send(session.createTextMessage(BODY));
                    accepted.incrementAndGet();
                }
            }
            return null;
        });
    }

    private void runUntilClosed(Callable<?> sendUntilRefused) {
        senders.execute(() -> {
            while (!isOver()) {
                try {
                    sendUntilRefused.call();
                } catch (Exception refused) {
                    LOG.debug("Refused", refused);
                    pause();
                }
            }
        });
    }

    private void pause() {
        try {
            end.await(AFTER_REFUSAL.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            end.countDown();
        }
    }

    private boolean isOver() {
        return end.getCount() == 0;
    }

    /** Returns the number of messages that the queues have accepted. */
    long accepted() {
        return accepted.get();
    }

    /** Stops all producers. Fails if any of them does not receive its last response. */
    @Override
    public void close() {
        end.countDown();
        senders.shutdown();
        try {
            if (!senders.awaitTermination(LAST_ANSWER_MAX.toSeconds(), TimeUnit.SECONDS)) {
                throw new FaultFailure(
                        "a producer is still waiting for a response after " + LAST_ANSWER_MAX.toSeconds() + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            senders.shutdownNow();
        }
    }
}
