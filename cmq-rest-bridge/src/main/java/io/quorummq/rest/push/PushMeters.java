/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicInteger;

/** Metrics for push requests and their outcomes. */
final class PushMeters {
    private final Counter taken;
    private final Counter refused;
    private final Counter unanswered;
    private final Counter deadLettered;
    private final Counter lost;
    private final AtomicInteger failing = new AtomicInteger();

    PushMeters(MeterRegistry registry) {
        taken = posts("taken", registry);
        refused = posts("refused", registry);
        unanswered = posts("unanswered", registry);
        deadLettered = givenUp("dead-letters", registry);
        lost = givenUp("nowhere", registry);
        Gauge.builder("quorummq.push.endpoints.failing", failing, AtomicInteger::get)
                .description("Number of subscriptions whose endpoint is failing and is being probed with one"
                        + " message at a time")
                .register(registry);
    }

    private static Counter posts(String outcome, MeterRegistry registry) {
        return Counter.builder("quorummq.push.posts")
                .description("Number of messages posted to subscription endpoints, by outcome: taken"
                        + " (accepted), refused (error status) or unanswered (no response)")
                .tag("outcome", outcome)
                .register(registry);
    }

    private static Counter givenUp(String where, MeterRegistry registry) {
        return Counter.builder("quorummq.push.given.up")
                .description("Number of messages whose push delivery was abandoned, by destination: dead-letters"
                        + " (dead-lettered) or nowhere (discarded)")
                .tag("to", where)
                .register(registry);
    }

    void taken() {
        taken.increment();
    }

    void refused() {
        refused.increment();
    }

    void unanswered() {
        unanswered.increment();
    }

    void gaveUp(boolean isKept) {
        (isKept ? deadLettered : lost).increment();
    }

    void failing(int more) {
        failing.addAndGet(more);
    }
}
