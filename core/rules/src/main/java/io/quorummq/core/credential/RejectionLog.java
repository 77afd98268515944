/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.LogLimiter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs rejected logins or operations with their reasons. At most {@value #LINES_MAX} lines are logged per minute, so
 * that no client can flood the log.
 */
public final class RejectionLog {
    private static final Logger LOG = LoggerFactory.getLogger(RejectionLog.class);
    private static final int LINES_MAX = 20;
    private static final int NAME_CHARACTERS_MAX = 64;
    private static final int LOGGED_REASONS_MAX = 1000;
    private static final int REASON_CHARACTERS_MAX = 1000;

    private final String refused;
    private final LogLimiter summaries;
    private int lines;
    private long unlogged;
    private final Set<String> loggedReasons = new HashSet<>();

    /**
     * Creates the log.
     *
     * @param refused the kind of request that is rejected, as the first word of each line, such as {@code ClientLogin}
     */
    public RejectionLog(String refused, InstantSource clock) {
        this.refused = refused;
        this.summaries = new LogLimiter(Duration.ofMinutes(1), clock);
    }

    /**
     * Counts a rejection and logs it unless the rate limit has been reached.
     *
     * @param user the user name that the client claims
     * @param reason evaluated only if the line is logged; may contain client input, but never a key
     */
    public synchronized void add(@Nullable String user, @Nullable String remoteAddress, Supplier<String> reason) {
        startMinuteIfDue();
        if (lines < LINES_MAX) {
            lines++;
            LOG.warn(
                    "{} of {} from {} refused: {}",
                    refused,
                    user == null ? "nobody" : '"' + LineSanitizer.of(user, NAME_CHARACTERS_MAX) + '"',
                    remoteAddress == null ? "an unknown address" : remoteAddress,
                    LineSanitizer.of(reason.get(), REASON_CHARACTERS_MAX));
        } else {
            unlogged++;
        }
    }

    /** Works like {@link #add}, but logs the same reason for the same user only once per minute. */
    public synchronized void addOnce(String user, @Nullable String remoteAddress, String reason) {
        startMinuteIfDue();
        if (loggedReasons.size() >= LOGGED_REASONS_MAX || loggedReasons.add(user + ' ' + reason)) {
            add(user, remoteAddress, () -> reason);
        }
    }

    private void startMinuteIfDue() {
        if (summaries.allows()) {
            if (unlogged > 0) {
                LOG.warn(
                        "{} more {}s were rejected in the previous minute but not logged",
                        unlogged,
                        refused.toLowerCase(Locale.ROOT));
            }
            lines = 0;
            unlogged = 0;
            loggedReasons.clear();
        }
    }
}
