/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import static java.nio.charset.CodingErrorAction.REPLACE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads hand-edited text: UTF-8, or UTF-16 with a byte order mark, as Windows saves it. Any other content is rejected
 * rather than guessed at, because a wrong guess would change a user name or a password.
 */
public final class TextFile {
    private TextFile() {}

    /**
     * Returns the text without its byte order mark. Throws a {@link CharacterCodingException} that names the line if
     * the content cannot be decoded.
     */
    public static String read(Path file) throws IOException {
        return read(Files.newInputStream(file));
    }

    /** Works like {@link #read(Path)} on a file that is already open, and closes it. */
    public static String read(InputStream file) throws IOException {
        return read(file, UTF_8);
    }

    /** Works like {@link #read(Path)}, with another encoding for a file without a byte order mark. */
    static String read(InputStream file, Charset unmarked) throws IOException {
        try (var in = open(file, unmarked)) {
            var text = in.readAllAsString();
            var fault = text.indexOf(0);
            if (fault >= 0) {
                throw new UndecodableTextException(
                        Charset.forName(Objects.requireNonNull(in.getEncoding())),
                        text.substring(0, fault + 1).lines().count());
            }
            return text;
        }
    }

    /** Opens a file that is too large to be read at once. What cannot be decoded becomes NUL characters. */
    public static Reader open(InputStream file) throws IOException {
        return open(file, UTF_8);
    }

    @SuppressWarnings("deprecation") // The builder loads many more classes, which every command would wait for.
    private static InputStreamReader open(InputStream file, Charset unmarked) throws IOException {
        var in = new BOMInputStream(file, ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE);
        var decoder = (in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : unmarked).newDecoder();
        // UTF-16 without a mark is valid UTF-8 with a NUL in every other place, so both faults are found as NULs.
        return new InputStreamReader(
                in,
                decoder.onMalformedInput(REPLACE).onUnmappableCharacter(REPLACE).replaceWith("\0"));
    }

    private static final class UndecodableTextException extends CharacterCodingException {
        private static final long serialVersionUID = 1;

        private final String text;

        UndecodableTextException(Charset charset, long line) {
            text = "line " + line + " is not valid " + charset + " text: save it as UTF-8";
        }

        @Override
        public String getMessage() {
            return text;
        }
    }
}
