/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.half;

import io.quorummq.core.queue.QueueAttributes;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** When the undecided messages of a queue are asked about next, and when they are given up. Not thread-safe. */
final class CheckBacks {
    /** Pauses double up to this. */
    private static final long PAUSE_MILLIS_MAX = Duration.ofMinutes(5).toMillis();

    private static final int DOUBLINGS_MAX = 16;

    /** A question that nobody fetches does not count; it waits as long as CMQ keeps a message. */
    private static final long UNHEARD_MILLIS_MAX =
            QueueAttributes.DEFAULT.retention().toMillis();

    private static final Comparator<HalfMessage> BY_TIME =
            Comparator.<HalfMessage>comparingLong(half -> half.nextQuery).thenComparingLong(half -> half.id);

    private final Map<HalfMessage.Sender, NavigableSet<HalfMessage>> byListener = new HashMap<>();
    private final NavigableSet<HalfMessage> askedLast = new TreeSet<>(BY_TIME);
    private final LongSupplier queriesMax;

    CheckBacks(LongSupplier queriesMax) {
        this.queriesMax = queriesMax;
    }

    void add(HalfMessage half) {
        if (half.queries >= queriesMax.getAsLong()) {
            askedLast.add(half);
        } else {
            byListener
                    .computeIfAbsent(half.sender.listener(), first -> new TreeSet<>(BY_TIME))
                    .add(half);
        }
    }

    void remove(HalfMessage half) {
        askedLast.remove(half);
        byListener.computeIfPresent(
                half.sender.listener(), (same, own) -> own.remove(half) && own.isEmpty() ? null : own);
    }

    /** The questions so far count no more. */
    void forgive(HalfMessage half) {
        remove(half);
        half.queries = 0;
        add(half);
    }

    List<HalfMessage.Sender> listeners() {
        return List.copyOf(byListener.keySet());
    }

    /** Those that are due count as asked from now on. */
    List<HalfMessage> ask(HalfMessage.Sender listener, int max, long now) {
        var due = until(now, byListener.getOrDefault(listener, Collections.emptyNavigableSet()))
                .limit(max)
                .toList();
        for (var half : due) {
            remove(half);
            half.queries++;
            half.nextQuery = now
                    + Math.max(
                            half.intervalMillis,
                            Math.min(PAUSE_MILLIS_MAX, half.intervalMillis << Math.min(half.queries, DOUBLINGS_MAX)));
            add(half);
        }
        return due;
    }

    List<HalfMessage> givenUp(int max, long now) {
        return Stream.concat(
                        until(now, askedLast),
                        byListener.values().stream().flatMap(own -> until(now - UNHEARD_MILLIS_MAX, own)))
                .limit(max)
                .toList();
    }

    private static Stream<HalfMessage> until(long time, NavigableSet<HalfMessage> all) {
        return all.stream().takeWhile(half -> half.nextQuery <= time);
    }
}
