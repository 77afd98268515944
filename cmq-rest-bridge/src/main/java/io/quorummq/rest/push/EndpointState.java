/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.quorummq.core.message.MessageId;
import io.quorummq.core.topic.RetryPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The recent health of a push endpoint, which determines how many messages are sent to it concurrently. */
sealed interface EndpointState {
    /** The initial state, with no recorded failures. */
    EndpointState NEW = new Healthy(Set.of(), 0);

    /**
     * Returns how many more messages may be sent now, given the number in flight and the concurrency limit
     * {@code most}.
     */
    int availableSlots(int posted, int most, Instant now);

    /** Returns the state after the endpoint has accepted a message. */
    EndpointState onAccepted(Instant now);

    /** Returns the state after the endpoint has failed to accept the given message. */
    EndpointState refused(MessageId message, Instant now, RetryPolicy policy, RandomGenerator random);

    /** Returns the state after the endpoint has requested a pause with {@code Retry-After}. */
    EndpointState throttled(Instant now, Duration pause);

    /** Returns the state after an operator has ended the current pause. */
    EndpointState resumed(Instant now);

    /** Returns whether the endpoint is reported to operators as not accepting messages. */
    boolean isFailing();

    /** Returns the earliest time at which a message may be sent to the endpoint. */
    Instant next();

    /**
     * The state of an endpoint that is believed to accept messages. Concurrency starts at one and grows by one with
     * each accepted message.
     *
     * @param refused the messages that have failed since the last accepted message
     * @param proven the number of messages that the endpoint has accepted
     */
    record Healthy(Set<MessageId> refused, int proven) implements EndpointState {
        /**
         * The number of distinct messages that must fail before the endpoint counts as failing, so that a few
         * undeliverable messages do not block the others.
         */
        private static final int MESSAGES_MAX = 5;

        @Override
        public int availableSlots(int posted, int most, Instant now) {
            return Math.min(most, 1 + proven) - posted;
        }

        @Override
        public EndpointState throttled(Instant now, Duration pause) {
            return Throttled.after(1, now, pause);
        }

        @Override
        public EndpointState resumed(Instant now) {
            return this;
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
        public EndpointState onAccepted(Instant now) {
            return new Healthy(Set.of(), Math.min(proven, Integer.MAX_VALUE - 2) + 1);
        }

        @Override
        public EndpointState refused(MessageId message, Instant now, RetryPolicy policy, RandomGenerator random) {
            var all = new HashSet<>(refused);
            all.add(message);
            return all.size() < MESSAGES_MAX ? new Healthy(all, proven) : Failing.after(1, now, policy, random);
        }
    }

    /**
     * The state of an endpoint that accepts no messages. One message at a time is sent as a probe, while the others
     * wait in their queue.
     *
     * @param tries the number of attempts so far, including the first
     * @param next the time of the next attempt
     */
    record Failing(int tries, Instant next) implements EndpointState {
        /** Caps the backoff, so that a recovery is detected quickly however long the outage has lasted. */
        private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

        static Failing after(int tries, Instant now, RetryPolicy policy, RandomGenerator random) {
            var pause = policy.after(tries, random)
                    .filter(delay -> delay.compareTo(PAUSE_MAX) < 0)
                    .orElse(PAUSE_MAX);
            return new Failing(tries, now.plus(pause));
        }

        @Override
        public int availableSlots(int posted, int most, Instant now) {
            return posted == 0 && !now.isBefore(next) ? 1 : 0;
        }

        @Override
        public EndpointState throttled(Instant now, Duration pause) {
            return Throttled.after(Throttled.TIMES_FAILING, now, pause);
        }

        @Override
        public EndpointState resumed(Instant now) {
            return new Failing(tries, now);
        }

        @Override
        public boolean isFailing() {
            return true;
        }

        @Override
        public EndpointState onAccepted(Instant now) {
            return NEW.onAccepted(now);
        }

        /**
         * Returns the state after a failure. Failures of requests that were already in flight when the endpoint failed
         * are ignored.
         */
        @Override
        public EndpointState refused(MessageId message, Instant now, RetryPolicy policy, RandomGenerator random) {
            return now.isBefore(next) ? this : after(tries + 1, now, policy, random);
        }
    }

    /**
     * The state of an endpoint that has requested a pause. The outcomes of requests that were already in flight can
     * extend the pause but not shorten it.
     *
     * @param times the number of consecutive pauses that the endpoint has requested
     */
    record Throttled(int times, Instant next) implements EndpointState {
        /** A few short pauses are ordinary rate limiting; this many, or one long pause, are an outage. */
        private static final int TIMES_FAILING = 5;

        private static final Duration SHORT_PAUSE_MAX = Duration.ofMinutes(1);

        static Throttled after(int times, Instant now, Duration pause) {
            return new Throttled(pause.compareTo(SHORT_PAUSE_MAX) > 0 ? TIMES_FAILING : times, now.plus(pause));
        }

        @Override
        public int availableSlots(int posted, int most, Instant now) {
            return posted == 0 && !now.isBefore(next) ? 1 : 0;
        }

        @Override
        public EndpointState resumed(Instant now) {
            return new Throttled(times, now);
        }

        @Override
        public boolean isFailing() {
            return times >= TIMES_FAILING;
        }

        @Override
        public EndpointState onAccepted(Instant now) {
            return now.isBefore(next) ? this : NEW.onAccepted(now);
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
