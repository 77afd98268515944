/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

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

/**
 * Schedules the check-backs for the undecided half (transactional) messages of a queue, and determines when they are
 * abandoned. A check-back asks the producer whether to commit or roll back. Not thread-safe.
 */
final class CheckBackSchedule {
    /** The upper limit for the interval between check-backs, which doubles each time. */
    private static final long PAUSE_MILLIS_MAX = Duration.ofMinutes(5).toMillis();

    private static final int DOUBLINGS_MAX = 16;

    /**
     * How long a check-back waits to be fetched, which is CMQ's default message retention. A check-back that is never
     * fetched does not count as an attempt.
     */
    private static final long UNHEARD_MILLIS_MAX =
            QueueAttributes.DEFAULT.retention().toMillis();

    private static final Comparator<HalfMessage> BY_TIME =
            Comparator.<HalfMessage>comparingLong(half -> half.nextQuery).thenComparingLong(half -> half.id);

    private final Map<HalfMessage.Sender, NavigableSet<HalfMessage>> byListener = new HashMap<>();
    private final NavigableSet<HalfMessage> askedLast = new TreeSet<>(BY_TIME);
    private final LongSupplier queriesMax;

    CheckBackSchedule(LongSupplier queriesMax) {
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

    /** Resets the number of check-backs made for the message. */
    void resetAttempts(HalfMessage half) {
        remove(half);
        half.queries = 0;
        add(half);
    }

    List<HalfMessage.Sender> listeners() {
        return List.copyOf(byListener.keySet());
    }

    /** Returns the listener's messages that are due for a check-back, and counts that check-back as made. */
    List<HalfMessage> takeDue(HalfMessage.Sender listener, int max, long now) {
        var due = due(listener, max, now);
        due.forEach(half -> count(half, now));
        return due;
    }

    List<HalfMessage> due(HalfMessage.Sender listener, int max, long now) {
        return until(now, byListener.getOrDefault(listener, Collections.emptyNavigableSet()))
                .limit(max)
                .toList();
    }

    /** Counts a check-back as made, and schedules the next one. */
    void count(HalfMessage half, long now) {
        remove(half);
        half.queries++;
        half.nextQuery = now
                + Math.max(
                        half.intervalMillis,
                        Math.min(PAUSE_MILLIS_MAX, half.intervalMillis << Math.min(half.queries, DOUBLINGS_MAX)));
        add(half);
    }

    /** Keeps an abandoned message for a while longer, because it could not be dead-lettered. */
    void postpone(HalfMessage half, long now) {
        remove(half);
        // A message whose check-back was never fetched stays due for it.
        half.nextQuery = now + PAUSE_MILLIS_MAX - (half.queries >= queriesMax.getAsLong() ? 0 : UNHEARD_MILLIS_MAX);
        add(half);
    }

    List<HalfMessage> abandoned(int max, long now) {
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
