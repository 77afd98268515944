/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import java.text.MessageFormat;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/** Writes a plugin's log through SLF4J. The JDK's own {@link System.Logger} would bypass the node's log configuration. */
record PluginLogger(org.slf4j.Logger target) implements System.Logger {
    @Override
    public String getName() {
        return target.getName();
    }

    @Override
    public boolean isLoggable(System.Logger.Level level) {
        return level != System.Logger.Level.OFF && target.isEnabledForLevel(converted(level));
    }

    @Override
    public void log(
            System.Logger.Level level, @Nullable ResourceBundle bundle, String text, @Nullable Throwable thrown) {
        if (isLoggable(level)) {
            target.atLevel(converted(level)).setCause(thrown).log("{}", text);
        }
    }

    @Override
    public void log(
            System.Logger.Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... values) {
        if (isLoggable(level)) {
            target.atLevel(converted(level))
                    .log("{}", values == null || values.length == 0 ? format : MessageFormat.format(format, values));
        }
    }

    private static org.slf4j.event.Level converted(System.Logger.Level level) {
        return switch (level) {
            case ALL, TRACE -> org.slf4j.event.Level.TRACE;
            case DEBUG -> org.slf4j.event.Level.DEBUG;
            case INFO -> org.slf4j.event.Level.INFO;
            case WARNING -> org.slf4j.event.Level.WARN;
            case ERROR, OFF -> org.slf4j.event.Level.ERROR;
        };
    }
}
