/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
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
    private final Set<String> clients = new HashSet<>();
    /** The clients that {@link #awaitEveryClient} is still waiting for. */
    private final Set<String> awaited = new TreeSet<>();

    private int unknown;
    private long lastAcknowledgement;

    DemoTraffic(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Starts another client, whose message bodies begin with the given name. */
    synchronized void add(String name, Sender sender) {
        clients.add(name);
        threads.execute(() -> {
            try {
                for (int n = 1; !stopped.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS); n++) {
                    send(name, sender, name + " " + n);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void send(String client, Sender sender, String text) throws InterruptedException {
        try {
            sender.send(text);
            noteAcknowledged(client, text);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception unknownFate) {
            noteUnknown();
        }
    }

    private synchronized void noteAcknowledged(String client, String text) {
        awaited.remove(client);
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

    /** Waits until a further message of each client has been acknowledged. */
    synchronized void awaitEveryClient(Duration max) throws InterruptedException {
        awaited.addAll(clients);
        var end = nanoTime.getAsLong() + max.toNanos();
        while (!awaited.isEmpty()) {
            var rest = TimeUnit.NANOSECONDS.toMillis(end - nanoTime.getAsLong());
            if (rest <= 0) {
                throw new DemoFailure("no message of " + awaited + " was acknowledged in " + max.toSeconds() + " s");
            }
            wait(rest);
        }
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
}
