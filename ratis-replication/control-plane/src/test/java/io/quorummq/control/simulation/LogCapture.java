/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.core.thread.BackgroundTasks;
import org.apache.logging.log4j.core.Filter;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.filter.AbstractFilter;

/** Moves what the code logs during a history into its trace, and reports the failures that it would only log. */
final class LogCapture extends AbstractFilter {
    private static final ThreadLocal<EventLoop> RUNNING = new ThreadLocal<>();

    static {
        LoggerContext.getContext(false).getConfiguration().getRootLogger().addFilter(new LogCapture());
    }

    static void during(EventLoop loop, Runnable history) {
        RUNNING.set(loop);
        try {
            history.run();
        } finally {
            RUNNING.remove();
        }
    }

    @Override
    public Filter.Result filter(LogEvent event) {
        var loop = RUNNING.get();
        if (loop == null) {
            return Filter.Result.NEUTRAL;
        }
        loop.trace("LOG " + event.getMessage().getFormattedMessage()
                + (event.getThrown() == null ? "" : ": " + event.getThrown()));
        if (event.getLoggerName().equals(BackgroundTasks.class.getName()) && event.getThrown() != null) {
            loop.violate(Invariant.NO_UNEXPECTED_FAILURE, event.getThrown().toString(), event.getThrown());
        }
        return Filter.Result.DENY;
    }
}
