/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.hardening;

import io.quorummq.core.file.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the level that a Log4j properties file gives the audit logger. */
final class AuditLogLevel {
    private static final String AUDIT = "io.quorummq.audit";

    /** The audit logger and the loggers from which it inherits, the nearest first. */
    private static final List<String> LOGGERS = List.of(AUDIT, "io.quorummq", "io");

    private static final Set<String> ABOVE_INFO = Set.of("WARN", "ERROR", "FATAL", "OFF");
    private static final String NAME = ".name";

    private final Properties properties = new Properties();

    AuditLogLevel(Path file) throws IOException {
        properties.load(new StringReader(TextFile.read(file)));
    }

    /** Returns the level if it suppresses the audit entries. A level that comes from a placeholder is not resolved. */
    Optional<String> ifSuppressing() {
        if (keysOf(AUDIT).findAny().isEmpty()) {
            return Optional.empty(); // The node adds the default audit log.
        }
        var keys = Stream.concat(LOGGERS.stream().flatMap(this::keysOf), Stream.of("rootLogger"));
        var level = keys.flatMap(key -> levelOf(key).stream()).findFirst().orElse("ERROR");
        return Optional.of(level).filter(ABOVE_INFO::contains);
    }

    private Stream<String> keysOf(String logger) {
        return properties.stringPropertyNames().stream()
                .filter(key -> key.startsWith("logger.") && key.endsWith(NAME))
                .filter(key -> properties.getProperty(key, "").strip().equals(logger))
                .map(key -> key.substring(0, key.length() - NAME.length()));
    }

    /** Reads both {@code logger.x.level = INFO} and the short form {@code logger.x = INFO, appender}. */
    private Optional<String> levelOf(String key) {
        var value = properties.getProperty(key + ".level", properties.getProperty(key, ""));
        return Optional.of(value.replaceFirst(",.*", "").strip().toUpperCase(Locale.ROOT))
                .filter(level -> !level.isEmpty());
    }
}
