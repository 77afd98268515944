/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import io.quorummq.core.LineSanitizer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.Marker;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.config.Property;
import org.apache.logging.log4j.core.impl.DefaultLogEventFactory;
import org.apache.logging.log4j.message.Message;
import org.apache.logging.log4j.message.SimpleMessage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps every log message on one line of limited length, because libraries log the text of clients as it came. It works
 * with any layout, so also for an instance's existing logging configuration. It is public only because Log4j creates it.
 */
public final class SingleLineEventFactory extends DefaultLogEventFactory {
    private static final int OWN_CHARACTERS_MAX = 16_000;
    private static final int LIBRARY_CHARACTERS_MAX = 2_000;

    /** The code of the message in which Artemis lists all threads. */
    private static final String THREAD_DUMP = "AMQ222199";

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
        var line = text.startsWith(THREAD_DUMP)
                ? text
                : escape(text, logger.startsWith("io.quorummq") ? OWN_CHARACTERS_MAX : LIBRARY_CHARACTERS_MAX);
        return super.createEvent(
                logger,
                marker,
                caller,
                location,
                level,
                line.equals(text) ? message : new SimpleMessage(line),
                properties,
                thrown == null || isHarmless(thrown, 0) ? thrown : new EscapedThrowable(thrown, 0));
    }

    private static String escape(String text, int charactersMax) {
        var start = text.substring(0, Math.min(text.length(), charactersMax + 1));
        return LineSanitizer.of(start.replace("\r", "\\r").replace("\n", "\\n").replace('\t', ' '), charactersMax);
    }

    private static boolean isHarmless(Throwable thrown, int depth) {
        var text = thrown.toString();
        return depth < EscapedThrowable.DEPTH_MAX
                && text.equals(escape(text, LIBRARY_CHARACTERS_MAX))
                && Stream.concat(Stream.ofNullable(thrown.getCause()), Stream.of(thrown.getSuppressed()))
                        .allMatch(inner -> isHarmless(inner, depth + 1));
    }

    /** A copy with the same stack trace, whose message begins with the class of the original. */
    private static final class EscapedThrowable extends Exception {
        private static final long serialVersionUID = 1L;

        /** Also ends a chain of causes that forms a circle. */
        private static final int DEPTH_MAX = 12;

        EscapedThrowable(Throwable original, int depth) {
            super(escape(original.toString(), LIBRARY_CHARACTERS_MAX));
            setStackTrace(original.getStackTrace());
            if (original.getCause() != null && depth < DEPTH_MAX) {
                initCause(new EscapedThrowable(original.getCause(), depth + 1));
            }
        }
    }
}
