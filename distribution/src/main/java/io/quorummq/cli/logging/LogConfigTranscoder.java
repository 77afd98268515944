/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.file.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.logging.log4j.core.config.ConfigurationSource;

/** Converts a logging configuration file whose encoding Log4j cannot read, because Log4j supports only one encoding. */
final class LogConfigTranscoder {
    private static final int ASCII_MAX = 0x7E;

    private LogConfigTranscoder() {}

    /** Returns the file in a form that Log4j can read, or empty if it needs no conversion or is not a text file. */
    static Optional<ConfigurationSource> of(Path file) {
        try {
            var bytes = Files.readAllBytes(file);
            var text = TextFile.decode(bytes);
            if (text.equals(new String(bytes, UTF_8))) {
                return Optional.empty();
            }
            return Optional.of(new ConfigurationSource(new ByteArrayInputStream(escaped(text)), file.toFile()));
        } catch (IOException log4jTellsIt) {
            return Optional.empty();
        }
    }

    private static byte[] escaped(String properties) {
        return properties
                .chars()
                .mapToObj(c -> c <= ASCII_MAX ? String.valueOf((char) c) : String.format("\\u%04x", c))
                .collect(Collectors.joining())
                .getBytes(ISO_8859_1);
    }
}
