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
import java.util.Optional;
import java.util.Properties;
import org.apache.logging.log4j.core.config.ConfigurationSource;

/** Reads an instance's logging configuration in any encoding of {@link TextFile}, and applies the log format to it. */
final class LogConfigFile {
    private LogConfigFile() {}

    /** Returns the configuration for Log4j, or empty if Log4j can read the file itself or report why it cannot. */
    static Optional<ConfigurationSource> converted(Path file, LogFormat format) {
        try {
            var bytes = Files.readAllBytes(file);
            var text = TextFile.decode(bytes);
            if (format == LogFormat.TEXT && text.equals(new String(bytes, UTF_8))) {
                return Optional.empty();
            }
            var escaped = new ByteArrayOutputStream();
            parse(text, format).store(escaped, null);
            return Optional.of(new ConfigurationSource(new ByteArrayInputStream(escaped.toByteArray()), file.toFile()));
        } catch (IOException | IllegalArgumentException reportedByLog4j) {
            return Optional.empty();
        }
    }

    /** Throws {@link IllegalArgumentException} for a malformed escape sequence. */
    static Properties read(Path file, LogFormat format) throws IOException {
        return parse(TextFile.decode(Files.readAllBytes(file)), format);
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
