/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import io.quorummq.cmqclient.CmqClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Generates demo traffic. One client per protocol sends numbered messages sequentially, and the acknowledged ones are
 * recorded. A failed send is not retried: its outcome is unknown, and the client continues with the next message.
 */
final class DemoTraffic implements AutoCloseable {
    /** Keeps the number of messages small enough for a person to follow and for the queue to be drained quickly. */
    private static final Duration PAUSE = Duration.ofMillis(10);

    private static final int END_SECONDS_MAX = 30;

    private final LongSupplier nanoTime;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Set<String> acknowledged = new HashSet<>();
    private int unknown;
    private long lastAcknowledgement;

    DemoTraffic(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Starts another client, whose message bodies begin with the given name. */
    void add(String name, Sender sender) {
        threads.execute(() -> {
            try {
                for (int n = 1; !stopped.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS); n++) {
                    send(sender, name + " " + n);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void send(Sender sender, String text) throws InterruptedException {
        try {
            sender.send(text);
            noteAcknowledged(text);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception unknownFate) {
            noteUnknown();
        }
    }

    private synchronized void noteAcknowledged(String text) {
        acknowledged.add(text);
        lastAcknowledgement = nanoTime.getAsLong();
        notifyAll();
    }

    private synchronized void noteUnknown() {
        unknown++;
    }

    /** Waits until the given number of additional messages has been acknowledged, and returns the new total. */
    synchronized int awaitAcknowledged(int further, Duration max) throws InterruptedException {
        var wanted = acknowledged.size() + further;
        var end = nanoTime.getAsLong() + max.toNanos();
        while (acknowledged.size() < wanted) {
            var rest = TimeUnit.NANOSECONDS.toMillis(end - nanoTime.getAsLong());
            if (rest <= 0) {
                throw new DemoFailure("only " + (acknowledged.size() + further - wanted)
                        + " messages were acknowledged in " + max.toSeconds() + " s");
            }
            wait(rest);
        }
        return acknowledged.size();
    }

    /** Returns the time of the most recent acknowledgment, on this object's clock. */
    synchronized long lastAcknowledgement() {
        return lastAcknowledgement;
    }

    /** Returns the message bodies that have been acknowledged so far. */
    synchronized Set<String> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    /** Returns the number of sends that have failed so far and therefore have an unknown outcome. */
    synchronized int unknown() {
        return unknown;
    }

    /** Stops the clients and waits for their current sends to finish. */
    @Override
    public void close() {
        stopped.countDown();
        threads.shutdown();
        try {
            if (!threads.awaitTermination(END_SECONDS_MAX, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    /** Sends one message and returns once it has been acknowledged. */
    interface Sender {
        void send(String text) throws Exception;
    }

    /**
     * Returns a sender that starts with the first of the given clients and switches to the next one after a failure.
     */
    static Sender failoverSender(List<CmqClient> clients, String queue) {
        return new Sender() {
            private int current;

            @Override
            public void send(String text) throws Exception {
                try {
                    clients.get(current).sendMessage(queue, text, Duration.ZERO).get();
                } catch (ExecutionException failed) {
                    current = (current + 1) % clients.size();
                    throw failed;
                }
            }
        };
    }
}
