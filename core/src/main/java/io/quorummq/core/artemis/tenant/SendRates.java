/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.RateLimiter;
import io.quorummq.core.tenant.Traffic;
import java.time.Duration;
import java.util.List;
import org.apache.activemq.artemis.api.core.Message;

/** The rates that bind a sender of JMS or AMQP at one address: its tenant's and its queue's, as far as they are set. */
public record SendRates(List<RateLimiter> limiters) {
    public static final SendRates NONE = new SendRates(List.of());

    /** A sender uses up the credit that it has; it is refused only when it is so far ahead. */
    private static final Duration DEBT_MAX = Duration.ofSeconds(2);

    private static final int GRANTS_A_SECOND = 20;

    public boolean bind() {
        return !limiters.isEmpty();
    }

    /** Counts a message, or refuses it. */
    public void admit(Message message) {
        limiters.forEach(limiter -> limiter.admit(Traffic.SEND, DEBT_MAX));
        limiters.forEach(limiter -> limiter.sent(message::getWholeMessageSize));
    }

    /** How long more credit is withheld; then it is to be asked again, since limits may have changed. */
    public Duration pause() {
        return Duration.ofNanos(Math.min(
                DEBT_MAX.toNanos(),
                limiters.stream().mapToLong(RateLimiter::nanosUntilFree).max().orElse(0)));
    }

    /** For how many messages of this size a sender gets credit at a time. */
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
