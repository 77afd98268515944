/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.LogLimiter;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each kind of warning at most once a minute, so that clients cannot flood the log. */
final class ThrottledLog {
    private static final Logger LOG = LoggerFactory.getLogger(ThrottledLog.class.getPackageName() + ".Gateway");
    private static final int ARGUMENT_CHARACTERS_MAX = 300;

    private final LogLimiter limiter;

    ThrottledLog(LongSupplier nanoTicker) {
        this.limiter = new LogLimiter(Duration.ofMinutes(1), nanoTicker);
    }

    /**
     * Logs a warning, or a debug message if the same warning was logged recently.
     *
     * @param format a constant, which identifies the kind of warning
     * @param arguments values that may come from a client
     */
    void warn(String format, @Nullable Object... arguments) {
        var isDue = limiter.allows(format);
        if (isDue || LOG.isDebugEnabled()) {
            var texts = Stream.of(arguments)
                    .map(argument -> LineSanitizer.of(String.valueOf(argument), ARGUMENT_CHARACTERS_MAX))
                    .toArray();
            if (isDue) {
                LOG.warn(format, texts);
            } else {
                LOG.debug(format, texts);
            }
        }
    }
}
