/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.delay;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A hierarchical timing wheel that assigns delayed messages to buckets. Each bucket covers a recurring time span: there
 * is one for every minute of the next hour, every hour of the next day and every day of the next year. Shortly before a
 * bucket's span begins, its messages move to the next finer ring or, from a minute bucket, to their target queues.
 */
public final class TimingWheel {
    /** How long before its first message is due a minute bucket is read. */
    public static final Duration READ_AHEAD = Duration.ofSeconds(20);

    // Each ring covers the span of one bucket of the next coarser ring, plus that bucket's lead time and a margin.
    private static final Ring MINUTES = new Ring("minute", Duration.ofMinutes(1), 90, 20, READ_AHEAD);
    private static final Ring HOURS = new Ring("hour", Duration.ofHours(1), 28, 1, Duration.ofMinutes(5));
    /** Covers a year plus more than two weeks. */
    private static final Ring DAYS = new Ring("day", Duration.ofDays(1), 384, 15, Duration.ofHours(1));

    private static final List<Ring> RINGS = List.of(MINUTES, HOURS, DAYS);

    /** The rings whose messages move to another ring, the coarsest first. */
    public static final List<Ring> COARSE_RINGS = List.of(DAYS, HOURS);

    private TimingWheel() {}

    /**
     * A circular sequence of buckets that cover consecutive time spans.
     *
     * @param width the span of each bucket
     * @param past the number of buckets before the current one that hold no messages of a later round, because the
     *     ring is not filled that far ahead
     * @param ahead how long before its span begins a bucket is processed
     */
    public record Ring(String name, Duration width, int buckets, int past, Duration ahead) {
        Bucket at(long time) {
            return new Bucket(this, (int) Math.floorMod(Math.floorDiv(time, width.toMillis()), (long) buckets));
        }
    }

    /** One bucket of a ring. */
    public record Bucket(Ring ring, int number) {
        /** Returns the bucket's name, which {@link TimingWheel#bucket} parses. */
        public String name() {
            return ring.name + "." + number;
        }

        /** Returns the ring to which the messages of this coarse bucket move. */
        public Ring finerRing() {
            return RINGS.get(RINGS.indexOf(ring) - 1);
        }

        /** Returns whether the time lies in this bucket's span, in any round. */
        public boolean covers(long time) {
            return equals(ring.at(time));
        }

        /** Returns the start of the ring's span in which the time lies. */
        public long spanStart(long time) {
            return time - Math.floorMod(time, ring.width.toMillis());
        }

        /** Returns the given bucket for a message that leaves this one, but one ring finer at most, so that it passes no other. */
        public Bucket towards(Bucket target, long due) {
            return !isFine() && target.isFinerThan(finerRing().at(due))
                    ? finerRing().at(due)
                    : target;
        }

        /** Returns whether this bucket's span is shorter than the other's. */
        public boolean isFinerThan(Bucket other) {
            return ring.width.compareTo(other.ring.width) < 0;
        }

        /** Returns whether messages move from this bucket to their target queues rather than to another bucket. */
        public boolean isFine() {
            return ring.equals(MINUTES);
        }

        /**
         * Returns when this bucket must be scanned if its first message is due at the given time, in milliseconds since
         * the epoch.
         */
        public long visitAt(long firstDue) {
            var from = isFine() ? firstDue : spanStart(firstDue);
            return from - ring.ahead.toMillis();
        }
    }

    /** Returns the bucket for a new message that is due at the given future time. */
    public static Bucket place(long due, long now) {
        var ring = due - now < HOURS.width.toMillis() ? MINUTES : due - now < DAYS.width.toMillis() ? HOURS : DAYS;
        return ring.at(due);
    }

    /**
     * Returns the next bucket for a message when its current bucket is processed. This is the same bucket if the
     * message is due in a later round.
     */
    public static Bucket nextBucket(long due, long now) {
        var ring = isWithin(due - now, HOURS) ? MINUTES : isWithin(due - now, DAYS) ? HOURS : DAYS;
        return ring.at(due);
    }

    private static boolean isWithin(long millis, Ring ring) {
        return millis <= ring.width.plus(ring.ahead).toMillis();
    }

    /**
     * Orders fine buckets before coarse ones, and the buckets of each ring by due time, starting with the overdue ones.
     */
    public static Comparator<Bucket> byTime(long now) {
        return Comparator.comparing((Bucket bucket) -> bucket.ring.width)
                .thenComparingInt(bucket -> Math.floorMod(
                        bucket.number - bucket.ring.at(now).number + bucket.ring.past, bucket.ring.buckets));
    }

    /** Returns the bucket with the given name, if the name is valid. */
    public static Optional<Bucket> bucket(String name) {
        var dot = name.indexOf('.');
        if (dot < 0) {
            return Optional.empty();
        }
        var number = name.substring(dot + 1);
        return RINGS.stream()
                .filter(ring -> ring.name.equals(name.substring(0, dot)) && number.matches("0|[1-9][0-9]{0,3}"))
                .map(ring -> new Bucket(ring, Integer.parseInt(number)))
                .filter(bucket -> bucket.number < bucket.ring.buckets)
                .findFirst();
    }
}
