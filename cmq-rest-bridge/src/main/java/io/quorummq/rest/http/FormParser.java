/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.Limits;
import io.quorummq.rest.header.PercentEncoding;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Parses {@code a=b&c=d} in percent-encoded UTF-8, where a plus sign stands for a space. Rejects invalid escapes and
 * invalid UTF-8 (4000/10420), duplicate parameters (4000/10330) and too many parameters (4000/10000). The decoders
 * of libraries are too slow for message bodies: docs/decisions/0046-cost-of-client-input.md.
 */
final class FormParser {
    /** Leaves room for the batch of a command, with a parameter for each message. */
    private static final int PARAMETERS_MAX = Limits.NATIVE_BATCH_MESSAGES + 256;

    private final byte[] form;
    private final String what;
    private final byte[] decoded;

    private FormParser(byte[] form, String what) {
        this.form = form;
        this.what = what;
        this.decoded = new byte[form.length];
    }

    /**
     * Parses the form into its parameters.
     *
     * @param what "query" or "body", for use in error messages
     */
    static Map<String, String> parse(byte[] form, String what) {
        return new FormParser(form, what).parameters();
    }

    private Map<String, String> parameters() {
        var parameters = new HashMap<String, String>(32);
        var from = 0;
        while (from < form.length) {
            var end = indexOf((byte) '&', from, form.length);
            if (end > from) {
                var equals = indexOf((byte) '=', from, end);
                var key = text(from, equals);
                var value = text(Math.min(equals + 1, end), end);
                if (parameters.put(key, value) != null) {
                    throw CmqError.NOT_REPEATABLE.naming(key);
                }
                if (parameters.size() > PARAMETERS_MAX) {
                    throw CmqError.INVALID_PARAMETERS.naming("more than " + PARAMETERS_MAX + " parameters");
                }
            }
            from = end + 1;
        }
        return parameters;
    }

    private int indexOf(byte wanted, int from, int to) {
        for (var i = from; i < to; i++) {
            if (form[i] == wanted) {
                return i;
            }
        }
        return to;
    }

    private String text(int from, int to) {
        var length = 0;
        var bits = 0;
        for (var i = from; i < to; i++) {
            var b = form[i];
            if (b == '+') {
                b = ' ';
            } else if (b == '%') {
                b = escaped(i, to);
                i += 2;
            }
            bits |= b;
            decoded[length++] = b;
        }
        if (bits >= 0) {
            return new String(decoded, 0, length, StandardCharsets.ISO_8859_1);
        }
        return PercentEncoding.utf8(Arrays.copyOf(decoded, length))
                .orElseThrow(() -> cannotParse("bytes that are not UTF-8"));
    }

    private byte escaped(int percent, int to) {
        var high = percent + 2 < to ? Character.digit(form[percent + 1], 16) : -1;
        var low = percent + 2 < to ? Character.digit(form[percent + 2], 16) : -1;
        if (high < 0 || low < 0) {
            throw cannotParse("a percent sign without two hexadecimal digits");
        }
        return (byte) (high << 4 | low);
    }

    private CmqException cannotParse(String why) {
        return CmqError.CANNOT_PARSE.because(what, why);
    }
}
