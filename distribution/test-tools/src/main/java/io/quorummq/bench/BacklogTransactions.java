/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorummq.core.thread.Threads;
import io.quorummq.process.ProgressReporter;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Fills and drains one queue of a {@link BenchBacklog} in large transactions, which is the fastest way to move many
 * small messages. It records them in the backlog's ledger.
 */
final class BacklogTransactions {
    /** One producer sends while the other waits for its commit. */
    private static final int PRODUCERS = 2;

    /** The default backlog then has too few transactions for the broker to erase their IDs from its pages. */
    private static final int SENDS_PER_COMMIT_MAX = 10_000;

    private static final int RECEIVES_PER_COMMIT_MAX = 1000;
    private static final int TRANSACTION_BYTES_MAX = 1 << 20;
    private static final Duration QUIET = Duration.ofMinutes(1);

    private final BenchTarget target;
    private final String queue;
    private final int messageBytes;
    private final BacklogLedger ledger;
    private final Consumer<String> progress;

    BacklogTransactions(
            BenchTarget target, String queue, int messageBytes, BacklogLedger ledger, Consumer<String> progress) {
        this.target = target;
        this.queue = queue;
        this.messageBytes = messageBytes;
        this.ledger = ledger;
        this.progress = progress;
    }

    /** Adds messages. Fails unless all of them are committed. */
    void fill(int run, long messages) throws IOException, InterruptedException {
        var committed = new AtomicLong();
        var threads = Executors.newFixedThreadPool(PRODUCERS, Threads.factory("bench-fill"));
        var reporter = report(committed, messages, "sent");
        try (reporter;
                var connector = new JmsConnector(target, messageBytes)) {
            var producers = new ExecutorCompletionService<Long>(threads);
            for (var index = 0; index < PRODUCERS; index++) {
                var producer = index;
                var share = (messages + producer) / PRODUCERS;
                producers.submit(() -> send(connector, run, producer, share, committed));
            }
            for (var left = messages; left > 0; ) {
                left -= producers.take().get();
            }
        } catch (ExecutionException e) {
            throw new IOException(
                    "failed to build the backlog after %d of %d messages: %s"
                            .formatted(committed.get(), messages, FailureFormatter.text(e)),
                    e);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Consumes until as many messages have arrived as were sent, or until no more arrive. */
    void drain() throws JMSException {
        var balance = ledger.balance();
        var transactionMessages = fitting(RECEIVES_PER_COMMIT_MAX);
        var received = new AtomicLong(balance.received());
        var reporter = report(received, balance.sent(), "received");
        try (reporter;
                var connector = new JmsConnector(target, messageBytes);
                var connection = connector.withoutConfirmationWindow()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(queue));
            while (received.get() < balance.sent()) {
                var message = consumer.receive(QUIET.toMillis());
                if (message == null) {
                    progress.accept("no message has arrived for %d s".formatted(QUIET.toSeconds()));
                    break;
                }
                ledger.received(JmsConsumer.stampOf(message));
                if (received.incrementAndGet() % transactionMessages == 0) {
                    session.commit();
                }
            }
            session.commit();
        }
    }

    /** Sends one producer's messages and returns their number. */
    private long send(JmsConnector connector, int run, int index, long messages, AtomicLong committed)
            throws JMSException {
        var transactionMessages = fitting(SENDS_PER_COMMIT_MAX);
        var padding = BenchMessageStamp.padding(messageBytes);
        try (var connection = connector.withoutConfirmationWindow()) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue(queue));
            for (var first = 0L; first < messages; first += transactionMessages) {
                var end = Math.min(messages, first + transactionMessages);
                for (var number = first; number < end; number++) {
                    var stamp = new BenchMessageStamp(run, index, number, 0, 0);
                    var message = session.createBytesMessage();
                    message.writeBytes(stamp.body(padding).getBytes(US_ASCII));
                    producer.send(message);
                }
                session.commit();
                committed.addAndGet(end - first);
            }
        }
        ledger.sent(run, index, messages);
        return messages;
    }

    private int fitting(int messagesMax) {
        return Math.min(messagesMax, 1 + TRANSACTION_BYTES_MAX / messageBytes);
    }

    private ProgressReporter report(AtomicLong done, long total, String verb) {
        return ProgressReporter.every(
                ProgressReporter.PERIOD,
                () -> String.format(Locale.ROOT, "%,d of %,d messages %s", done.get(), total, verb),
                progress);
    }
}
