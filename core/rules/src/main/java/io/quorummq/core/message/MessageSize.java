/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import java.nio.charset.StandardCharsets;

/** Measures the parts of a message from an API caller in the way that the size limits count them. */
public final class MessageSize {
    private MessageSize() {}

    /** Returns the number of bytes in a body, which is either text or the Base64 encoding of bytes. */
    public static int ofBody(String body, boolean isBase64) {
        return isBase64 ? ofBase64(body) : ofText(body);
    }

    /** Returns the length of the text in UTF-8. */
    public static int ofText(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    static int ofBase64(String encoded) {
        var digits = encoded.length();
        while (digits > 0 && encoded.charAt(digits - 1) == '=') {
            digits--;
        }
        return (int) (digits * 3L / 4);
    }
}
