/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.quorummq.core.LogLimiter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns that a certificate is about to expire or has expired, and repeats the warning in the log daily. */
final class ExpiryWarning {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryWarning.class);
    private static final double SECONDS_PER_DAY = Duration.ofDays(1).toSeconds();

    private final String owner;
    private final Duration notice;
    private final String advice;
    private final InstantSource clock;
    private final LogLimiter warnings;
    private volatile @Nullable Instant validUntil;

    /**
     * Creates the warning for a certificate that is not known yet.
     *
     * @param notice how long before the expiry the warning begins
     * @param advice the end of the warning, which says what happens and what to do
     */
    ExpiryWarning(String owner, Duration notice, String advice, InstantSource clock) {
        this.owner = owner;
        this.notice = notice;
        this.advice = advice;
        this.clock = clock;
        this.warnings = new LogLimiter(Duration.ofDays(1), clock);
    }

    /** Records when the current certificate expires. */
    void setValidUntil(Instant end) {
        validUntil = end;
    }

    /** Logs the warning, if there is one and it has not been logged for a day. */
    void logIfDue() {
        text().filter(text -> warnings.allows()).ifPresent(text -> LOG.warn("{}", text));
    }

    /** Returns the remaining days, which are negative after the expiry, or NaN if the certificate is not known. */
    double daysLeft() {
        var end = validUntil;
        return end == null ? Double.NaN : Duration.between(clock.instant(), end).toSeconds() / SECONDS_PER_DAY;
    }

    Optional<String> text() {
        var end = validUntil;
        var now = clock.instant();
        if (end == null || now.isBefore(end.minus(notice))) {
            return Optional.empty();
        }
        return Optional.of("the certificate of " + owner + (now.isBefore(end) ? " expires on " : " expired on ")
                + end.atOffset(ZoneOffset.UTC).toLocalDate() + ", and " + advice);
    }
}
