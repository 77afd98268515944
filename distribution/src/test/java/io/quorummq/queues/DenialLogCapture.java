/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import io.quorummq.core.credential.RejectionLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;

/** Captures the log lines about operations that were denied for lack of a permission. */
final class DenialLogCapture implements AutoCloseable {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LogManager.getLogger(RejectionLog.class);
    private final AbstractAppender appender = new AbstractAppender("lines", null, null, true, Property.EMPTY_ARRAY) {
        @Override
        public void append(LogEvent event) {
            var line = event.getMessage().getFormattedMessage();
            // Other tests in this process cause rejected logins, which use the same logger.
            if (line.startsWith("Operation of")) {
                lines.add(event.getLevel() + " " + line);
            }
        }
    };

    DenialLogCapture() {
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.WARN);
    }

    List<String> lines() {
        return lines;
    }

    @Override
    public void close() {
        logger.removeAppender(appender);
        logger.setLevel(null);
    }
}
