/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Limits each producer's messages that have been sent but not yet received. A send is much cheaper than the rest of a
 * {@link BenchPattern}, so without this limit a round would mostly measure how fast a backlog grows.
 */
final class InFlightWindow {
    private final List<Semaphore> freeCopies;
    private final int copies;
    private final Duration quiet;

    /** Creates windows of {@code --outstanding} messages, each of which is received in the given number of copies. */
    InFlightWindow(BenchSettings settings, int copies) {
        int size = (int) Math.min(Integer.MAX_VALUE, (long) settings.outstanding() * copies);
        this.freeCopies = Stream.generate(() -> new Semaphore(size))
                .limit(settings.producers())
                .toList();
        this.copies = copies;
        this.quiet = settings.quiet();
    }

    /** Waits until the producer may send a message. Fails after the quiet period, as a lost message never makes room. */
    void awaitRoom(int producer) throws InterruptedException {
        if (!freeCopies.get(producer).tryAcquire(copies, quiet.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new IllegalStateException(
                    "stopped sending, because earlier messages were not received within " + quiet.toSeconds() + " s");
        }
    }

    void copyReceived(int producer) {
        freeCopies.get(producer).release();
    }
}
