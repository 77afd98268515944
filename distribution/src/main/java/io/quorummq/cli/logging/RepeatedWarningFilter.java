/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.filter.AbstractFilter;
import org.eclipse.jetty.client.Result;
import org.slf4j.LoggerFactory;

/**
 * Limits how often the libraries that serve clients log the same kind of warning or error. A client without a login can
 * cause some of them with every connection.
 */
final class RepeatedWarningFilter extends AbstractFilter {
    static final int LINES_MAX = 20;

    private static final List<String> LIBRARIES =
            List.of("org.apache.activemq.artemis", "org.apache.qpid.proton", "io.netty", "org.eclipse.jetty");
    private static final long WINDOW_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final Pattern CODE = Pattern.compile("AMQ\\d{6}");

    /** The number of events in this window, by logger and message code. Clients can add neither. */
    private final Map<String, Long> counts = new TreeMap<>();

    private long windowStartMillis;

    static void addTo(Configuration configuration) {
        var filter = new RepeatedWarningFilter();
        LIBRARIES.forEach(library -> LoggingSetup.addFilter(configuration, library, filter));
    }

    @Override
    public Result filter(LogEvent event) {
        if (!event.getLevel().isMoreSpecificThan(Level.WARN)) {
            return Result.NEUTRAL;
        }
        var code = CODE.matcher(String.valueOf(event.getMessage().getFormattedMessage()));
        var kind = event.getLoggerName() + (code.lookingAt() ? " " + code.group() : "");
        var omitted = new TreeMap<String, Long>();
        var count = count(kind, event.getTimeMillis(), omitted);
        if (!omitted.isEmpty()) {
            LoggerFactory.getLogger(RepeatedWarningFilter.class).warn("Repeated warnings were not logged: {}", omitted);
        }
        return count > LINES_MAX ? Result.DENY : Result.NEUTRAL;
    }

    private synchronized long count(String kind, long nowMillis, Map<String, Long> omitted) {
        if (Math.abs(nowMillis - windowStartMillis) >= WINDOW_MILLIS) {
            counts.forEach((earlier, count) -> omitted.put(earlier, count - LINES_MAX));
            omitted.values().removeIf(count -> count <= 0);
            counts.clear();
            windowStartMillis = nowMillis;
        }
        return counts.merge(kind, 1L, Long::sum);
    }
}
