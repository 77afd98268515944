/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;

/** Reads a Java properties file in order, and keeps the line number of every entry. */
public final class PropertiesFile {
    /** Matches invisible characters that editors and Chinese input methods leave at the ends of a value. */
    private static final Pattern OTHER_BLANKS =
            Pattern.compile("^[\\p{IsWhite_Space}&&[^ \\t]]+|[\\p{IsWhite_Space}&&[^ \\t]]+$");

    private static final Pattern CONTINUED = Pattern.compile("(^|.*[^\\\\])(\\\\\\\\)*\\\\", Pattern.DOTALL);

    private PropertiesFile() {}

    /**
     * Returns the entries of the file, including those with a repeated name, or an empty list if the file does not
     * exist.
     *
     * @throws ConfigurationException if the file cannot be read or has a malformed escape
     */
    public static List<Entry> read(Path file) {
        if (!Files.exists(file)) {
            return List.of();
        }
        List<String> text;
        try {
            text = TextFile.read(file).lines().toList();
        } catch (IOException e) {
            throw new ConfigurationException(file + " cannot be read: " + FileFailure.text(e), e);
        }
        var entries = new ArrayList<Entry>();
        for (var i = 0; i < text.size(); i++) {
            var first = i;
            var whole = new StringBuilder(text.get(i));
            while (i + 1 < text.size()
                    && !isComment(whole)
                    && CONTINUED.matcher(whole).matches()) {
                whole.append('\n').append(text.get(++i));
            }
            entries.addAll(parse(file, first + 1, whole.toString()));
        }
        return entries;
    }

    private static boolean isComment(CharSequence line) {
        var text = line.toString().strip();
        return text.startsWith("#") || text.startsWith("!");
    }

    private static List<Entry> parse(Path file, int line, String text) {
        var properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigurationException(file + " line " + line + ": " + e.getMessage(), e);
        }
        return properties.entrySet().stream()
                .map(entry -> new Entry(
                        file,
                        line,
                        entry.getKey().toString(),
                        OTHER_BLANKS.matcher(entry.getValue().toString()).replaceAll("")))
                .toList();
    }

    /** One {@code name=value} pair and the line on which it begins. */
    public record Entry(Path file, int line, String name, String value) {
        /** Returns the file and line for use in error messages. */
        public String place() {
            return file + " line " + line;
        }

        /** Omits the value, which may be a password. */
        @Override
        public String toString() {
            return place();
        }
    }
}
