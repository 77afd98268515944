/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.tls;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.Property;

/** Captures the warnings of the node's monitors. */
final class TlsLogCapture implements AutoCloseable {
    private static final String MONITORS = "io.quorummq.node.monitoring";

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = (Logger) LogManager.getLogger(MONITORS);
    private final AbstractAppender appender = new AbstractAppender("tls", null, null, true, Property.EMPTY_ARRAY) {
        @Override
        public void append(LogEvent event) {
            lines.add(event.getMessage().getFormattedMessage());
        }
    };

    TlsLogCapture() {
        Configurator.setLevel(MONITORS, Level.WARN);
        appender.start();
        logger.addAppender(appender);
    }

    List<String> linesWith(String text) {
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    @Override
    public void close() {
        logger.removeAppender(appender);
        Configurator.setLevel(MONITORS, Level.ERROR);
    }
}
