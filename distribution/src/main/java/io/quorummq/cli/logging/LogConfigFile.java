/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.file.TextFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.logging.log4j.core.config.ConfigurationSource;

/** Reads an instance's logging configuration in any encoding of {@link TextFile}, and applies the log format and the default audit log to it. */
final class LogConfigFile {
    private static final String AUDIT_LOGGER = "io.quorummq.audit";
    private static final Pattern AUDIT_KEY = Pattern.compile("(appender|logger)\\.trail\\.");

    private LogConfigFile() {}

    /**
     * Returns the configuration for Log4j, or empty if Log4j can read the file itself or report why it cannot.
     *
     * @param defaults the installation's configuration, whose audit log is used unless the file configures that logger
     */
    static Optional<ConfigurationSource> converted(Path file, Path defaults, LogFormat format) {
        try {
            var text = TextFile.read(file);
            var settings = parse(text, format);
            if (!hasAuditLogger(settings)) {
                addAuditLog(settings, read(defaults, format));
            } else if (format == LogFormat.TEXT && Arrays.equals(text.getBytes(UTF_8), Files.readAllBytes(file))) {
                return Optional.empty();
            }
            var escaped = new ByteArrayOutputStream();
            settings.store(escaped, null);
            return Optional.of(new ConfigurationSource(new ByteArrayInputStream(escaped.toByteArray()), file.toFile()));
        } catch (IOException | IllegalArgumentException reportedByLog4j) {
            return Optional.empty();
        }
    }

    private static boolean hasAuditLogger(Properties settings) {
        return settings.stringPropertyNames().stream()
                .anyMatch(key -> key.startsWith("logger.")
                        && settings.getProperty(key, "").strip().equals(AUDIT_LOGGER));
    }

    /** Renames the appender and the logger, because the file may use their names for something else. */
    private static void addAuditLog(Properties settings, Properties defaults) {
        for (var key : defaults.stringPropertyNames()) {
            if (AUDIT_KEY.matcher(key).lookingAt()) {
                settings.setProperty(
                        key.replace(".trail.", ".defaultTrail."),
                        defaults.getProperty(key, "").replaceFirst("^trail$", "defaultTrail"));
            }
        }
        settings.setProperty("logger.defaultTrail.level", "INFO");
        // Log4j would read the file itself for a reload, and end the audit log.
        settings.remove("monitorInterval");
    }

    /** Throws {@link IllegalArgumentException} for a malformed escape sequence. */
    static Properties read(Path file, LogFormat format) throws IOException {
        return parse(TextFile.read(file), format);
    }

    private static Properties parse(String text, LogFormat format) throws IOException {
        var settings = new Properties();
        settings.load(new StringReader(text));
        if (format == LogFormat.JSON) {
            useJsonLayouts(settings);
        }
        return settings;
    }

    private static void useJsonLayouts(Properties settings) {
        for (var key : settings.stringPropertyNames()) {
            if (key.endsWith(".layout.type")
                    && settings.getProperty(key, "").strip().equalsIgnoreCase("PatternLayout")) {
                var layout = key.substring(0, key.length() - "type".length());
                settings.keySet().removeIf(other -> other.toString().startsWith(layout));
                settings.setProperty(key, "JsonTemplateLayout");
            }
        }
        // Log4j would read the file itself for a reload, and return to its layouts.
        settings.remove("monitorInterval");
    }
}
