/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.delay;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Collects metrics about delayed messages since the broker began serving. Thread-safe. */
public final class DelayMeter {
    /** The upper bounds of the lateness histogram. An additional class counts messages that exceed the last bound. */
    private static final List<Duration> CLASSES =
            List.of(Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofSeconds(10), Duration.ofMinutes(1));

    private final LongAdder moves = new LongAdder();
    private final List<LongAdder> delivered = new ArrayList<>();

    /** Creates a meter with all counts at zero. */
    public DelayMeter() {
        for (var i = 0; i <= CLASSES.size(); i++) {
            delivered.add(new LongAdder());
        }
    }

    /** Records that a delayed message reached its queue, or became visible in it, the given time after it was due. */
    public void delivered(long lateMillis) {
        var i = 0;
        while (i < CLASSES.size() && lateMillis > CLASSES.get(i).toMillis()) {
            i++;
        }
        delivered.get(i).increment();
    }

    /** Records that a message was moved from one bucket to another. */
    public void recordMove() {
        moves.increment();
    }

    /** Returns the inclusive upper bounds of the lateness classes. There is one more class without an upper bound. */
    public static List<Duration> classes() {
        return CLASSES;
    }

    /**
     * Returns how many messages became visible in the given lateness class, whose index ranges from 0 to the size of
     * {@link #classes()}.
     */
    public long delivered(int latenessClass) {
        return delivered.get(latenessClass).sum();
    }

    /** Returns how many messages were moved from one bucket to another. */
    public long moves() {
        return moves.sum();
    }
}
