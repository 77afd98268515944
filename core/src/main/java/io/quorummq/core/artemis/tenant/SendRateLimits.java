/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.RateLimiter;
import io.quorummq.core.tenant.TrafficClass;
import java.time.Duration;
import java.util.List;
import org.apache.activemq.artemis.api.core.Message;

/**
 * The rate limits that apply to a JMS or AMQP producer on one address: those of its tenant and of its queue, if they
 * are set.
 */
public record SendRateLimits(List<RateLimiter> limiters) {
    public static final SendRateLimits NONE = new SendRateLimits(List.of());

    /**
     * How far a producer may run ahead of its rate before it is rejected. This lets it use up the credit that it
     * already has.
     */
    private static final Duration DEBT_MAX = Duration.ofSeconds(2);

    private static final int GRANTS_A_SECOND = 20;

    public boolean isLimited() {
        return !limiters.isEmpty();
    }

    /** Counts a message against the rate limits, or rejects it. */
    public void admit(Message message) {
        limiters.forEach(limiter -> limiter.admit(TrafficClass.SEND, DEBT_MAX));
        limiters.forEach(limiter -> limiter.sent(message::getWholeMessageSize));
    }

    /**
     * Returns how long to withhold further credit. The caller must ask again afterwards, because the limits may have
     * changed.
     */
    public Duration pause() {
        return Duration.ofNanos(Math.min(
                DEBT_MAX.toNanos(),
                limiters.stream().mapToLong(RateLimiter::nanosUntilFree).max().orElse(0)));
    }

    /** Returns the number of messages of this size for which a producer is granted credit at a time. */
    public long credit(long size) {
        return Math.max(
                1,
                limiters.stream()
                                .mapToLong(limiter -> limiter.perSecond(size))
                                .min()
                                .orElse(Quota.NONE)
                        / GRANTS_A_SECOND);
    }
}
