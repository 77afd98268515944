/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.header;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Encodes arbitrary text as a header value, as the HTTP binding of CloudEvents specifies. Unlike in a form, a plus sign
 * stands for itself.
 */
public final class PercentEncoding {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

    private PercentEncoding() {}

    /** Encodes quotation marks, percent signs and every UTF-8 byte that is not a visible ASCII character. */
    public static String encode(String text) {
        var encoded = new StringBuilder();
        for (var octet : text.getBytes(UTF_8)) {
            if (octet > ' ' && octet < 0x7f && octet != '"' && octet != '%') {
                encoded.append((char) octet);
            } else {
                encoded.append('%').append(HEX.toHexDigits(octet));
            }
        }
        return encoded.toString();
    }

    /**
     * Decodes a header value, or returns an empty result if it has an incomplete escape or is not UTF-8.
     *
     * @param value the value as an HTTP server reports it, with one character per byte
     */
    public static Optional<String> decode(String value) {

        return BAD_ESCAPE.matcher(value).find()
                ? Optional.empty()
                : utf8(URLDecoder.decode(value.replace("+", "%2B"), ISO_8859_1).getBytes(ISO_8859_1));
    }

    /** Returns the text that the bytes encode, or an empty result if they are not UTF-8. */
    public static Optional<String> utf8(byte[] bytes) {
        try {
            return Optional.of(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException notText) {
            return Optional.empty();
        }
    }
}
