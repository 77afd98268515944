/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.history.Body;
import io.quorummq.torture.history.Sent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A worker that sends sequentially to one queue or topic through one client, giving each message a unique name. */
final class Sender implements Workers.Work {
    /** Like a real application, the client backs off while the cluster is down. */
    private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String producer;
    private final Protocol protocol;
    private final SendingClient client;
    private final Mix mix;
    private final int bodyLength;
    private final Pace pace;
    private final Workers workers;
    private final Witness witness;
    private final RandomGenerator random;
    private int sequence;

    /**
     * Creates a producer that runs until the given workers are stopped, and then closes the client.
     *
     * @param bodyLength the number of characters per message
     */
    Sender(
            String producer,
            Protocol protocol,
            SendingClient client,
            Mix mix,
            int bodyLength,
            Pace pace,
            Workers workers,
            Witness witness,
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
        } else if (percent < third && client instanceof SendingClient.Withdrawing withdrawing) {
            withdraw(withdrawing);
        // The core client reports a send as complete as soon as it has been written.
        } else if (protocol == Protocol.AMQP
                && client instanceof SendingClient.SideBySide several
                && random.nextBoolean()) {
            send(random.nextInt(2, mix.togetherMax() + 1), several);
        } else if (protocol == Protocol.CORE
                && mix.isStreaming()
                && client instanceof SendingClient.Streaming streaming
                && random.nextBoolean()) {
            stream(streaming);
        } else {
            send(1, (bodies, delay) -> client.send(bodies.get(0), delay));
        }
    }

    /** Sends the given number of messages, each with an independent outcome. */
    private void send(int count, SendingClient.SideBySide sending) throws InterruptedException {
        if (!isMyTurn(count)) {
            return;
        }
        var delay = delay();
        var letters = letters(count, delay, null);
        var began = witness.now();
        try {
            sending.sendSideBySide(bodies(letters), delay);
            acknowledged(letters, began);
        } catch (Exception e) {
            tell(letters, witness.history()::failed);
            failed(e);
        }
    }

    private void stream(SendingClient.Streaming streaming) throws InterruptedException {
        var count = random.nextInt(2, mix.togetherMax() + 1);
        if (!isMyTurn(count)) {
            return;
        }
        var letters = letters(count, Duration.ZERO, null);
        var began = witness.now();
        try {
            streaming.stream(bodies(letters));
            tell(letters.subList(0, count - 1), witness.history()::streamed);
            acknowledged(letters.subList(count - 1, count), began);
        } catch (Exception e) {
            tell(letters, witness.history()::failed);
            failed(e);
        }
    }

    private void sendTogether() throws InterruptedException {
        var count = random.nextInt(2, mix.togetherMax() + 1);
        if (!isMyTurn(count)) {
            return;
        }
        var delay = delay();
        var transaction = nextTransaction();
        var letters = letters(count, delay, transaction);
        var isCommitting = new AtomicBoolean();
        var began = witness.now();
        try {
            client.sendTogether(bodies(letters), delay, () -> {
                isCommitting.set(true);
                witness.history().committing(transaction);
            });
            acknowledged(letters, began);
        } catch (Exception e) {
            if (isCommitting.get()) {
                tell(letters, witness.history()::failed);
            } else {
                withdrawn(letters);
            }
            failed(e);
        }
    }

    /** Retries a send until it is acknowledged or the worker is stopped. */
    private void sendOnce() throws InterruptedException {
        if (!isMyTurn(1)) {
            return;
        }
        var letter = letter(Duration.ZERO, null, true);
        while (!isSentOnce(letter)) {
            if (workers.isStopped()) {
                letter.tell(witness.history()::failed);
                return;
            }
            letter.copies().forEach(witness.history()::sending);
        }
    }

    private boolean isSentOnce(Letter letter) throws InterruptedException {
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
    private void withdraw(SendingClient.Withdrawing withdrawing) throws InterruptedException {
        var count = random.nextInt(2, mix.togetherMax() + 1);
        if (!isMyTurn(count)) {
            return;
        }
        var letters = letters(count, Duration.ZERO, nextTransaction());
        withdrawn(letters);
        try {
            withdrawing.sendAndRollBack(bodies(letters));
        } catch (Exception e) {
            failed(e);
        }
    }

    private void acknowledged(List<Letter> letters, long began) {
        tell(letters, witness.history()::acknowledged);
        witness.silences().acknowledged(protocol, began, letters.size());
    }

    private void withdrawn(List<Letter> letters) {
        tell(letters, witness.history()::withdrawn);
    }

    private boolean isMyTurn(int messages) throws InterruptedException {
        return workers.pause(pace.turn(messages * client.copiesOf(producer).size()));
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
        return protocol == Protocol.HTTP
                ? Duration.ofSeconds(random.nextInt(mix.delaySecondsMin(), mix.delaySecondsMax() + 1))
                : Duration.ofMillis(random.nextInt(1000 * mix.delaySecondsMin(), 1000 * mix.delaySecondsMax() + 1));
    }

    private String nextTransaction() {
        return producer + "-t" + sequence;
    }

    private List<Letter> letters(int count, Duration delay, @Nullable String transaction) {
        return Stream.generate(() -> letter(delay, transaction, false))
                .limit(count)
                .toList();
    }

    private Letter letter(Duration delay, @Nullable String transaction, boolean isOnce) {
        var earlyMax = protocol.earlyMax(delay);
        var sent = new Sent(producer, sequence++, delay, earlyMax, transaction, isOnce, protocol != Protocol.HTTP);
        var copies = client.copiesOf(producer).stream().map(sent::by).toList();
        copies.forEach(witness.history()::sending);
        return new Letter(sent.name(), copies, Body.of(sent.name(), bodyLength));
    }

    private static List<String> bodies(List<Letter> letters) {
        return letters.stream().map(Letter::body).toList();
    }

    private static void tell(List<Letter> letters, Consumer<String> history) {
        letters.forEach(letter -> letter.tell(history));
    }

    /** A message that has not been sent yet, with the copies that the broker is expected to deliver. */
    private record Letter(String name, List<Sent> copies, String body) {
        void tell(Consumer<String> history) {
            copies.forEach(copy -> history.accept(copy.name()));
        }
    }
}
