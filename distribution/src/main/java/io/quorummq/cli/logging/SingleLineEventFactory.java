/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import io.quorummq.core.LineSanitizer;
import io.quorummq.replication.peer.ClusterIds;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.Marker;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.config.Property;
import org.apache.logging.log4j.core.impl.DefaultLogEventFactory;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.Message;
import org.apache.logging.log4j.message.SimpleMessage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps every log message on one line of limited length, because libraries log the text of clients as it came, and shortens
 * the {@linkplain ClusterIds IDs of members}. It works with any layout, so also for an instance's existing logging
 * configuration. It is public only because Log4j creates it.
 */
public final class SingleLineEventFactory extends DefaultLogEventFactory {
    private static final int OWN_CHARACTERS_MAX = 16_000;
    private static final int LIBRARY_CHARACTERS_MAX = 2_000;

    /** The code of the message in which Artemis lists all threads. */
    private static final String THREAD_DUMP = "AMQ222199";

    /** The loggers whose UUIDs are members. Those of the others are mostly the names of queues, messages and connections. */
    private static final Pattern RAFT_LOGGER = Pattern.compile("org\\.apache\\.ratis\\.|io\\.quorummq\\."
            + "(replication\\.(?!artemis|archive|backup)|control\\.membership)");

    @Override
    public LogEvent createEvent(
            String logger,
            Marker marker,
            String caller,
            Level level,
            Message message,
            List<Property> properties,
            @Nullable Throwable thrown) {
        return createEvent(logger, marker, caller, null, level, message, properties, thrown);
    }

    @Override
    public LogEvent createEvent(
            String logger,
            Marker marker,
            String caller,
            @Nullable StackTraceElement location,
            Level level,
            Message message,
            List<Property> properties,
            @Nullable Throwable thrown) {
        var text = String.valueOf(message.getFormattedMessage());
        var shown = withoutMemberIds(logger, text);
        var line = text.startsWith(THREAD_DUMP)
                ? shown
                : escape(shown, logger.startsWith("io.quorummq") ? OWN_CHARACTERS_MAX : LIBRARY_CHARACTERS_MAX);
        var event = super.createEvent(
                logger,
                marker,
                caller,
                location,
                level,
                line.equals(text) ? message : new SimpleMessage(line),
                properties,
                thrown == null || isHarmless(logger, thrown, 0) ? thrown : new EscapedThrowable(logger, thrown, 0));
        var thread = ClusterIds.shortenedIn(event.getThreadName());
        return thread.equals(event.getThreadName())
                ? event
                : new Log4jLogEvent.Builder(event).setThreadName(thread).build();
    }

    /** Returns the exception that was logged, of which the event may have only a copy. */
    static @Nullable Throwable originalThrown(LogEvent event) {
        return event.getThrown() instanceof EscapedThrowable copy ? copy.original : event.getThrown();
    }

    private static String withoutMemberIds(String logger, String text) {
        var quotesRatis = text.contains("org.apache.ratis.") || text.contains("@group-");
        return quotesRatis || RAFT_LOGGER.matcher(logger).lookingAt() ? ClusterIds.shortenedIn(text) : text;
    }

    private static String describe(String logger, Throwable thrown) {
        return escape(withoutMemberIds(logger, thrown.toString()), LIBRARY_CHARACTERS_MAX);
    }

    private static String escape(String text, int charactersMax) {
        var start = text.substring(0, Math.min(text.length(), charactersMax + 1));
        return LineSanitizer.of(start.replace("\r", "\\r").replace("\n", "\\n").replace('\t', ' '), charactersMax);
    }

    private static boolean isHarmless(String logger, Throwable thrown, int depth) {
        return depth < EscapedThrowable.DEPTH_MAX
                && thrown.toString().equals(describe(logger, thrown))
                && Stream.concat(Stream.ofNullable(thrown.getCause()), Stream.of(thrown.getSuppressed()))
                        .allMatch(inner -> isHarmless(logger, inner, depth + 1));
    }

    /** A copy with the same stack trace, whose message begins with the class of the original. */
    private static final class EscapedThrowable extends Exception {
        private static final long serialVersionUID = 1L;

        /** Also ends a chain of causes that forms a circle. */
        private static final int DEPTH_MAX = 12;

        private final Throwable original;

        EscapedThrowable(String logger, Throwable original, int depth) {
            super(describe(logger, original));
            this.original = original;
            setStackTrace(original.getStackTrace());
            if (original.getCause() != null && depth < DEPTH_MAX) {
                initCause(new EscapedThrowable(logger, original.getCause(), depth + 1));
            }
        }
    }
}
