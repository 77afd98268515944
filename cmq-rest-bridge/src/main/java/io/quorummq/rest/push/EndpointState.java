/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.quorummq.core.message.MessageId;
import io.quorummq.core.topic.RetryPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/** How an endpoint has done lately, which says how many messages it is sent at a time. */
sealed interface EndpointState {
    /** Nothing is known against it. */
    EndpointState NEW = new Taking(Set.of(), 0);

    /** How many more messages it may be sent now, while it has so many of {@code most}. */
    int room(int posted, int most, Instant now);

    /** What becomes of it when it took a message. */
    EndpointState taken(Instant now);

    /** What becomes of it when it did not take this message. */
    EndpointState refused(MessageId message, Instant now, RetryPolicy policy, RandomGenerator random);

    /** The state after the endpoint has asked for a pause with {@code Retry-After}. */
    EndpointState throttled(Instant now, Duration pause);

    /** Whether operators are told that the endpoint accepts no messages. */
    boolean isFailing();

    /** The time before which nothing is sent to the endpoint. */
    Instant next();

    /**
     * It takes messages, as far as is known: one at first, and with each that it takes one more at a time.
     *
     * @param refused those that it did not take since it took the last one
     * @param proven how many it has taken
     */
    record Taking(Set<MessageId> refused, int proven) implements EndpointState {
        /** So that a few messages that it never takes do not stop the others. */
        private static final int MESSAGES_MAX = 5;

        @Override
        public int room(int posted, int most, Instant now) {
            return Math.min(most, 1 + proven) - posted;
        }

        @Override
        public EndpointState throttled(Instant now, Duration pause) {
            return Throttled.after(1, now, pause);
        }

        @Override
        public boolean isFailing() {
            return false;
        }

        @Override
        public Instant next() {
            return Instant.MIN;
        }

        @Override
        public EndpointState taken(Instant now) {
            return new Taking(Set.of(), Math.min(proven, Integer.MAX_VALUE - 2) + 1);
        }

        @Override
        public EndpointState refused(MessageId message, Instant now, RetryPolicy policy, RandomGenerator random) {
            var all = new HashSet<>(refused);
            all.add(message);
            return all.size() < MESSAGES_MAX ? new Taking(all, proven) : Failing.after(1, now, policy, random);
        }
    }

    /**
     * It takes nothing. One message at a time finds out whether that is over, and the others wait in their queue.
     *
     * @param tries how often it was tried, the first time included
     * @param next when it is tried again
     */
    record Failing(int tries, Instant next) implements EndpointState {
        /** An endpoint that works again is found out soon, however long it did not. */
        private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

        static Failing after(int tries, Instant now, RetryPolicy policy, RandomGenerator random) {
            var pause = policy.after(tries, random)
                    .filter(delay -> delay.compareTo(PAUSE_MAX) < 0)
                    .orElse(PAUSE_MAX);
            return new Failing(tries, now.plus(pause));
        }

        @Override
        public int room(int posted, int most, Instant now) {
            return posted == 0 && !now.isBefore(next) ? 1 : 0;
        }

        @Override
        public EndpointState throttled(Instant now, Duration pause) {
            return Throttled.after(Throttled.TIMES_FAILING, now, pause);
        }

        @Override
        public boolean isFailing() {
            return true;
        }

        @Override
        public EndpointState taken(Instant now) {
            return NEW.taken(now);
        }

        /** Those that were on their way when it failed tell nothing new. */
        @Override
        public EndpointState refused(MessageId message, Instant now, RetryPolicy policy, RandomGenerator random) {
            return now.isBefore(next) ? this : after(tries + 1, now, policy, random);
        }
    }

    /**
     * The endpoint has asked for a pause. The outcomes of requests that were already in flight can extend the pause but not shorten it.
     *
     * @param times how many pauses it has asked for in a row
     */
    record Throttled(int times, Instant next) implements EndpointState {
        /** A few short pauses are ordinary rate limiting; this many, or one long pause, are an outage. */
        private static final int TIMES_FAILING = 5;

        private static final Duration SHORT_PAUSE_MAX = Duration.ofMinutes(1);

        static Throttled after(int times, Instant now, Duration pause) {
            return new Throttled(pause.compareTo(SHORT_PAUSE_MAX) > 0 ? TIMES_FAILING : times, now.plus(pause));
        }

        @Override
        public int room(int posted, int most, Instant now) {
            return posted == 0 && !now.isBefore(next) ? 1 : 0;
        }

        @Override
        public boolean isFailing() {
            return times >= TIMES_FAILING;
        }

        @Override
        public EndpointState taken(Instant now) {
            return now.isBefore(next) ? this : NEW.taken(now);
        }

        @Override
        public EndpointState refused(MessageId message, Instant now, RetryPolicy policy, RandomGenerator random) {
            if (now.isBefore(next)) {
                return this;
            }
            return isFailing() ? Failing.after(1, now, policy, random) : NEW.refused(message, now, policy, random);
        }

        @Override
        public EndpointState throttled(Instant now, Duration pause) {
            return now.plus(pause).isBefore(next) ? this : after(now.isBefore(next) ? times : times + 1, now, pause);
        }
    }
}
