/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.history.ChecksummedBody;
import io.quorummq.torture.history.SendDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A worker of the fault-injection test that sends sequentially to one queue or topic through
 * one client, giving each message a unique name.
 */
final class LoadProducer implements LoadWorkerGroup.WorkerTask {
    /** Like a real application, the client backs off while the cluster is down. */
    private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String producer;
    private final LoadProtocol protocol;
    private final SendingClient client;
    private final SendMix mix;
    private final int bodyLength;
    private final SendPacer pace;
    private final LoadWorkerGroup workers;
    private final LoadRecorders witness;
    private final RandomGenerator random;
    private int sequence;

    /**
     * Creates a producer that runs until the given workers are stopped, and then closes the client.
     *
     * @param bodyLength the number of characters per message
     */
    LoadProducer(
            String producer,
            LoadProtocol protocol,
            SendingClient client,
            SendMix mix,
            int bodyLength,
            SendPacer pace,
            LoadWorkerGroup workers,
            LoadRecorders witness,
            RandomGenerator random) {
        this.producer = producer;
        this.protocol = protocol;
        this.client = client;
        this.mix = mix;
        this.bodyLength = bodyLength;
        this.pace = pace;
        this.workers = workers;
        this.witness = witness;
        this.random = random;
    }

    @Override
    public void run() throws InterruptedException {
        try (client) {
            while (!workers.isStopped()) {
                sendNext(random.nextInt(100));
            }
        }
    }

    private void sendNext(int percent) throws InterruptedException {
        var first = mix.once();
        var second = first + mix.together();
        var third = second + mix.withdrawn();
        if (percent < first) {
            sendOnce();
        } else if (percent < second) {
            sendTogether();
        } else if (percent < third && client instanceof SendingClient.RollbackClient withdrawing) {
            sendAndRollBack(withdrawing);
            // The core client reports a send as complete as soon as it has been written.
        } else if (protocol == LoadProtocol.AMQP
                && client instanceof SendingClient.PipeliningClient several
                && random.nextBoolean()) {
            send(random.nextInt(2, mix.togetherMax() + 1), several);
        } else if (protocol == LoadProtocol.CORE
                && mix.isStreaming()
                && client instanceof SendingClient.StreamingClient streaming
                && random.nextBoolean()) {
            stream(streaming);
        } else {
            send(1, (bodies, delay) -> client.send(bodies.get(0), delay));
        }
    }

    /** Sends the given number of messages, each with an independent outcome. */
    private void send(int count, SendingClient.PipeliningClient sending) throws InterruptedException {
        if (!awaitTurn(count)) {
            return;
        }
        var delay = delay();
        var letters = prepareMessages(count, delay, null);
        var began = witness.now();
        try {
            sending.sendPipelined(bodies(letters), delay);
            acknowledged(letters, began);
        } catch (Exception e) {
            recordAll(letters, witness.history()::failed);
            failed(e);
        }
    }

    private void stream(SendingClient.StreamingClient streaming) throws InterruptedException {
        var count = random.nextInt(2, mix.togetherMax() + 1);
        if (!awaitTurn(count)) {
            return;
        }
        var letters = prepareMessages(count, Duration.ZERO, null);
        var began = witness.now();
        try {
            streaming.stream(bodies(letters));
            recordAll(letters.subList(0, count - 1), witness.history()::streamed);
            acknowledged(letters.subList(count - 1, count), began);
        } catch (Exception e) {
            recordAll(letters, witness.history()::failed);
            failed(e);
        }
    }

    private void sendTogether() throws InterruptedException {
        var count = random.nextInt(2, mix.togetherMax() + 1);
        if (!awaitTurn(count)) {
            return;
        }
        var delay = delay();
        var transaction = nextTransaction();
        var letters = prepareMessages(count, delay, transaction);
        var isCommitting = new AtomicBoolean();
        var began = witness.now();
        try {
            client.sendAtomically(bodies(letters), delay, () -> {
                isCommitting.set(true);
                witness.history().committing(transaction);
            });
            acknowledged(letters, began);
        } catch (Exception e) {
            if (isCommitting.get()) {
                recordAll(letters, witness.history()::failed);
            } else {
                rolledBack(letters);
            }
            failed(e);
        }
    }

    /** Retries a send until it is acknowledged or the worker is stopped. */
    private void sendOnce() throws InterruptedException {
        if (!awaitTurn(1)) {
            return;
        }
        var letter = prepareMessage(Duration.ZERO, null, true);
        while (!isSentOnce(letter)) {
            if (workers.isStopped()) {
                letter.recordCopies(witness.history()::failed);
                return;
            }
            letter.copies().forEach(witness.history()::sending);
        }
    }

    private boolean isSentOnce(PreparedMessage letter) throws InterruptedException {
        var began = witness.now();
        try {
            client.sendOnce(letter.body(), letter.name());
            acknowledged(List.of(letter), began);
            return true;
        } catch (Exception e) {
            failed(e);
            return false;
        }
    }

    /**
     * Sends messages and rolls them back. Whatever the outcome of the rollback, nothing may be stored without a commit.
     */
    private void sendAndRollBack(SendingClient.RollbackClient withdrawing) throws InterruptedException {
        var count = random.nextInt(2, mix.togetherMax() + 1);
        if (!awaitTurn(count)) {
            return;
        }
        var letters = prepareMessages(count, Duration.ZERO, nextTransaction());
        rolledBack(letters);
        try {
            withdrawing.sendAndRollBack(bodies(letters));
        } catch (Exception e) {
            failed(e);
        }
    }

    private void acknowledged(List<PreparedMessage> letters, long began) {
        recordAll(letters, witness.history()::acknowledged);
        witness.silences().acknowledged(protocol, began, letters.size());
    }

    private void rolledBack(List<PreparedMessage> letters) {
        recordAll(letters, witness.history()::rolledBack);
    }

    private boolean awaitTurn(int messages) throws InterruptedException {
        return workers.pause(pace.reserve(messages * client.copiesOf(producer).size()));
    }

    private void failed(Exception failure) throws InterruptedException {
        witness.failed(producer + " send", failure);
        if (workers.pause(PAUSE_AFTER_FAILURE_NANOS)) {
            client.recover();
        }
    }

    private Duration delay() {
        if (mix.delaySecondsMax() == 0) {
            return Duration.ZERO;
        }
        return protocol == LoadProtocol.HTTP
                ? Duration.ofSeconds(random.nextInt(mix.delaySecondsMin(), mix.delaySecondsMax() + 1))
                : Duration.ofMillis(random.nextInt(1000 * mix.delaySecondsMin(), 1000 * mix.delaySecondsMax() + 1));
    }

    private String nextTransaction() {
        return producer + "-t" + sequence;
    }

    private List<PreparedMessage> prepareMessages(int count, Duration delay, @Nullable String transaction) {
        return Stream.generate(() -> prepareMessage(delay, transaction, false))
                .limit(count)
                .toList();
    }

    private PreparedMessage prepareMessage(Duration delay, @Nullable String transaction, boolean isOnce) {
        var earlyMax = protocol.earlyMax(delay);
        var sent = new SendDescriptor(
                producer, sequence++, delay, earlyMax, transaction, isOnce, protocol != LoadProtocol.HTTP);
        var copies = client.copiesOf(producer).stream().map(sent::withProducer).toList();
        copies.forEach(witness.history()::sending);
        return new PreparedMessage(sent.name(), copies, ChecksummedBody.of(sent.name(), bodyLength));
    }

    private static List<String> bodies(List<PreparedMessage> letters) {
        return letters.stream().map(PreparedMessage::body).toList();
    }

    private static void recordAll(List<PreparedMessage> letters, Consumer<String> history) {
        letters.forEach(letter -> letter.recordCopies(history));
    }

    /** A message that has not been sent yet, with the copies that the broker is expected to deliver. */
    private record PreparedMessage(String name, List<SendDescriptor> copies, String body) {
        void recordCopies(Consumer<String> history) {
            copies.forEach(copy -> history.accept(copy.name()));
        }
    }
}
