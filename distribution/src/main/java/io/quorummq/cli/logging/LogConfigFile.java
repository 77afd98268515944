/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.PropertiesFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.logging.log4j.core.config.ConfigurationSource;

/** Reads an instance's logging configuration as a {@link PropertiesFile}, and applies the log format and the default audit log to it. */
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
            var settings = read(file, format);
            if (!hasAuditLogger(settings)) {
                addAuditLog(settings, read(defaults, format));
            } else if (format == LogFormat.TEXT && isReadAlikeByLog4j(file, settings)) {
                return Optional.empty();
            }
            var escaped = new ByteArrayOutputStream();
            settings.store(escaped, null);
            return Optional.of(new ConfigurationSource(new ByteArrayInputStream(escaped.toByteArray()), file.toFile()));
        } catch (IOException | IllegalArgumentException | ConfigurationException reportedByTheCheck) {
            return Optional.empty();
        }
    }

    /** Log4j knows neither byte order marks nor invisible spaces. If it can read the file, it can also reload it. */
    private static boolean isReadAlikeByLog4j(Path file, Properties settings) throws IOException {
        var plain = new Properties();
        plain.load(new StringReader(new String(Files.readAllBytes(file), UTF_8)));
        return plain.equals(settings);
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

    /** Throws {@link ConfigurationException} if the file cannot be decoded or has a malformed escape sequence. */
    static Properties read(Path file, LogFormat format) throws IOException {
        if (!Files.exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        var settings = new Properties();
        PropertiesFile.read(file).forEach(entry -> settings.setProperty(entry.name(), entry.value()));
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
