/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the audit log, which records user actions that delete or move data or grant access. */
public final class Audit {
    private static final Logger LOG = LoggerFactory.getLogger("io.quorummq.audit");
    private static final int USER_LENGTH_MAX = 200;
    private static final int TEXT_LENGTH_MAX = 4000;
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private Audit() {}

    /**
     * Writes one audit entry. The user name and the text are sanitized and truncated, so the entry is always a single
     * line.
     */
    public static void log(String user, String what) {
        LOG.info("{}: {}", LineSanitizer.of(user, USER_LENGTH_MAX), LineSanitizer.of(what, TEXT_LENGTH_MAX));
    }

    /** Writes the entry of an action that has taken time. A restore that is to undo it needs its beginning. */
    public static void log(String user, String what, Instant began) {
        LOG.info(
                "{}: {} began={}",
                LineSanitizer.of(user, USER_LENGTH_MAX),
                LineSanitizer.of(what, TEXT_LENGTH_MAX),
                TIME.format(began));
    }

    /** Returns the time on the clock that the log's timestamps use. */
    public static Instant now() {
        return InstantSource.system().instant();
    }
}
