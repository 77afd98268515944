/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Reads hand-edited text in the encoding in which an editor or shell saved it. The encoding is UTF-8 unless a byte
 * order mark, the zero bytes of UTF-16 or an XML declaration indicates another one.
 */
public final class TextFile {
    /** Matches an XML declaration and captures the name of the encoding. */
    static final Pattern DECLARATION =
            Pattern.compile("^<\\?xml\\s[^>]*?encoding\\s*=\\s*[\"']([A-Za-z][A-Za-z0-9._-]*)[\"']");

    private static final int DECLARATION_BYTES_MAX = 200;

    private TextFile() {}

    /**
     * Returns the text without its byte order mark. Throws a {@link CharacterCodingException} that names the line if
     * the content cannot be decoded.
     */
    public static String read(Path file) throws IOException {
        return decode(Files.readAllBytes(file));
    }

    /** Works like {@link #read}, but on bytes from a file or from standard input. */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        var encoding = Encoding.of(bytes);
        var text = ByteBuffer.wrap(bytes, encoding.markBytes, bytes.length - encoding.markBytes);
        try {
            return encoding.charset
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .onUnmappableCharacter(CodingErrorAction.REPORT)
                    .decode(text)
                    .toString();
        } catch (CharacterCodingException e) {
            throw new UndecodableTextException(encoding.charset, line(bytes, text.position()), e);
        }
    }

    private static long line(byte[] bytes, int end) {
        return 1
                + new String(bytes, 0, end, ISO_8859_1)
                        .chars()
                        .filter(c -> c == '\n')
                        .count();
    }

    private record Encoding(Charset charset, int markBytes) {
        static Encoding of(byte[] bytes) {
            if (begins(bytes, 0xEF, 0xBB, 0xBF)) {
                return new Encoding(UTF_8, 3);
            }
            if (begins(bytes, 0xFF, 0xFE)) {
                return new Encoding(UTF_16LE, 2);
            }
            if (begins(bytes, 0xFE, 0xFF)) {
                return new Encoding(UTF_16BE, 2);
            }
            if (bytes.length > 1 && (bytes[0] == 0) != (bytes[1] == 0)) {
                return new Encoding(bytes[0] == 0 ? UTF_16BE : UTF_16LE, 0);
            }
            return new Encoding(declared(bytes), 0);
        }

        private static boolean begins(byte[] bytes, int... mark) {
            for (var i = 0; i < mark.length; i++) {
                if (i >= bytes.length || (bytes[i] & 0xFF) != mark[i]) {
                    return false;
                }
            }
            return true;
        }

        private static Charset declared(byte[] bytes) {
            var start = new String(bytes, 0, Math.min(bytes.length, DECLARATION_BYTES_MAX), ISO_8859_1);
            var found = DECLARATION.matcher(start);
            // A file that was saved again in another encoding may still declare the old one.
            return found.find() && Charset.isSupported(found.group(1)) && isSpelledIn(Charset.forName(found.group(1)))
                    ? Charset.forName(found.group(1))
                    : UTF_8;
        }

        private static boolean isSpelledIn(Charset charset) {
            return "<?xml".equals(new String("<?xml".getBytes(ISO_8859_1), charset));
        }
    }

    /** Reports the line at which the content can no longer be decoded. */
    private static final class UndecodableTextException extends CharacterCodingException {
        private static final long serialVersionUID = 1;

        private final String text;

        UndecodableTextException(Charset charset, long line, Throwable cause) {
            text = "line " + line + " is not valid " + charset + " text: save it as UTF-8";
            initCause(cause);
        }

        @Override
        public String getMessage() {
            return text;
        }
    }
}
