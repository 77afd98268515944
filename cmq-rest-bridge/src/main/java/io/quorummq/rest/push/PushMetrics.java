/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Publishes the metrics of HTTP push delivery: requests by outcome, subscriptions whose endpoint is failing, and
 * messages whose delivery was abandoned.
 */
final class PushMetrics {
    private final Counter taken;
    private final Counter refused;
    private final Counter unanswered;
    private final Counter deadLettered;
    private final Counter lost;
    private final AtomicInteger failing = new AtomicInteger();

    PushMetrics(MeterRegistry registry) {
        taken = posts("taken", registry);
        refused = posts("refused", registry);
        unanswered = posts("unanswered", registry);
        deadLettered = abandonedCounter("dead-letters", registry);
        lost = abandonedCounter("nowhere", registry);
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

    private static Counter abandonedCounter(String where, MeterRegistry registry) {
        return Counter.builder("quorummq.push.given.up")
                .description("Number of messages whose push delivery was abandoned, by destination: dead-letters"
                        + " (dead-lettered) or nowhere (discarded)")
                .tag("to", where)
                .register(registry);
    }

    void recordAccepted() {
        taken.increment();
    }

    void recordRejected() {
        refused.increment();
    }

    void recordNoResponse() {
        unanswered.increment();
    }

    void recordAbandoned(boolean isKept) {
        (isKept ? deadLettered : lost).increment();
    }

    void adjustFailingCount(int more) {
        failing.addAndGet(more);
    }
}
