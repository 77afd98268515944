/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UnsupportedEncodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.apache.commons.io.input.XmlStreamReader;

/** Reads a hand-edited XML file as a string that can be passed to a character-based parser or written back in UTF-8. */
public final class XmlFile {
    private static final Pattern DECLARED_ENCODING =
            Pattern.compile("^(<\\?xml\\s[^>]*?encoding\\s*=\\s*[\"'])[A-Za-z0-9._-]+");
    private static final Pattern LATE_DECLARATION = Pattern.compile("^\\s+<\\?xml\\s[^>]*\\?>");
    private static final Pattern VISIBLE = Pattern.compile("\\S");

    private XmlFile() {}

    /**
     * Works like {@link TextFile#read}, but a file without a byte order mark may declare its encoding. Tolerates blank
     * lines before the declaration, which XML forbids. Synchronized, because {@link XmlStreamReader} sorts a static
     * table in place, and two threads that do so at once can lose an entry for good.
     */
    public static synchronized String read(Path file) throws IOException {
        String text;
        try (var declared = XmlStreamReader.builder().setPath(file).get()) {
            // Real UTF-16 is reported with its byte order. The bare name is left over in a file that was saved again.
            var charset = declared.getEncoding().equals("UTF-16") ? UTF_8 : Charset.forName(declared.getEncoding());
            text = DECLARED_ENCODING
                    .matcher(TextFile.read(Files.newInputStream(file), charset))
                    .replaceFirst("$1UTF-8");
        } catch (UnsupportedEncodingException e) {
            throw new IOException("line 1 declares the unknown encoding " + e.getMessage(), e);
        }
        // The declaration is replaced with spaces rather than removed, so that the parser reports correct line numbers.
        return LATE_DECLARATION
                .matcher(text)
                .replaceFirst(late -> VISIBLE.matcher(late.group()).replaceAll(" "));
    }
}
