/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a hand-edited XML file as a string that can be passed to a character-based parser or written back in UTF-8. */
public final class XmlFile {
    private static final Pattern LATE_DECLARATION = Pattern.compile("^\\s+<\\?xml\\s[^>]*\\?>");
    private static final Pattern VISIBLE = Pattern.compile("\\S");

    private XmlFile() {}

    /** Works like {@link TextFile#read}, but also tolerates blank lines before the declaration, which XML forbids. */
    public static String read(Path file) throws IOException {
        var text = TextFile.DECLARATION
                .matcher(TextFile.read(file))
                .replaceFirst(found -> Matcher.quoteReplacement(found.group().replace(found.group(1), "UTF-8")));
        // The declaration is replaced with spaces rather than removed, so that the parser reports correct line numbers.
        return LATE_DECLARATION
                .matcher(text)
                .replaceFirst(late -> VISIBLE.matcher(late.group()).replaceAll(" "));
    }
}
