/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorummq.rest.action.ActionRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Counts requests by action and result code, and times them by action, including the wait time of long polls. Unknown
 * actions are counted together as {@code none}, so that clients cannot create arbitrary meters.
 */
final class RequestMeters {
    static final String REQUESTS = "quorummq.cmq.requests";
    static final String LATENCY = "quorummq.cmq.latency";
    static final String LONG_POLLS = "quorummq.cmq.long.polls.waiting";
    static final String FORWARDED = "quorummq.cmq.forwarded";
    static final String WAITING = "quorummq.cmq.waiting.for.leader";
    static final String NO_ACTION = "none";

    private final MeterRegistry registry;
    private final Map<String, ActionMeters> byAction;
    private final ActionMeters none;
    private final Map<Outcome, Counter> forwarded = new ConcurrentHashMap<>();

    RequestMeters(
            MeterRegistry registry,
            ActionRegistry actions,
            Supplier<Number> longPollsWaiting,
            Supplier<Number> waitingForLeader) {
        this.registry = registry;
        this.byAction = actions.names().stream().collect(Collectors.toUnmodifiableMap(name -> name, ActionMeters::new));
        this.none = new ActionMeters(NO_ACTION);
        Gauge.builder(LONG_POLLS, longPollsWaiting)
                .description("Number of receive requests waiting for a message")
                .register(registry);
        Gauge.builder(WAITING, waitingForLeader)
                .description("Number of requests waiting for a leader to be elected")
                .register(registry);
        for (var outcome : Outcome.values()) {
            forwarded.computeIfAbsent(
                    // Register every counter up front, so that it reports zero from the start.
                    outcome, this::forwardedCounter);
        }
    }

    private Counter forwardedCounter(Outcome outcome) {
        return Counter.builder(FORWARDED)
                .description("Number of requests forwarded to the leader, by outcome")
                .tag("outcome", outcome.tag)
                .register(registry);
    }

    /** Returns the start time to pass to {@link #count} later. */
    long now() {
        return registry.config().clock().monotonicTime();
    }

    void count(String action, int code, long begun) {
        var meters = byAction.getOrDefault(action, none);
        meters.latency.record(now() - begun, TimeUnit.NANOSECONDS);
        meters.requests.computeIfAbsent(code, meters::counter).increment();
    }

    void countForwarded(Outcome outcome) {
        forwarded.computeIfAbsent(outcome, this::forwardedCounter).increment();
    }

    /** The outcome of a request that was forwarded to the leader. */
    enum Outcome {
        ANSWERED("answered"),
        /**
         * The other node did not execute any part of the request. The request waits for a leader and is forwarded
         * again.
         */
        NOT_TAKEN("not-taken"),
        /** The request may have been executed, so it is never forwarded again. */
        UNKNOWN("unknown"),
        /** The client has disconnected, or this server is stopping. */
        CANCELLED("cancelled");

        private final String tag;

        Outcome(String tag) {
            this.tag = tag;
        }
    }

    private final class ActionMeters {
        private final String action;
        private final Timer latency;
        private final Map<Integer, Counter> requests = new ConcurrentHashMap<>();

        ActionMeters(String action) {
            this.action = action;
            this.latency = Timer.builder(LATENCY)
                    .description("Time from receiving a request to its response")
                    .tag("action", action)
                    .register(registry);
        }

        Counter counter(int code) {
            return Counter.builder(REQUESTS)
                    .description("Number of completed requests")
                    .tag("action", action)
                    .tag("code", Integer.toString(code))
                    .register(registry);
        }
    }
}
