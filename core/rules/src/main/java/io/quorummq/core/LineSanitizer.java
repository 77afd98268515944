/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.util.regex.Pattern;

/**
 * Sanitizes untrusted text for use in a single line of an error message or log. The result cannot forge another line or
 * hide the text that follows it.
 */
public final class LineSanitizer {
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private LineSanitizer() {}

    /** Replaces each non-printable character with a question mark and truncates the text to the given length. */
    public static String of(String text, int charactersMax) {
        // A character that is replaced may consist of two chars.
        var needed = (int) Math.min(text.length(), 2L * charactersMax + 2);
        var visible = INVISIBLE.matcher(text.substring(0, needed)).replaceAll("?");
        if (visible.length() <= charactersMax) {
            return visible;
        }
        // Half of a surrogate pair cannot be encoded, for example in an AMQP message.
        var end = Character.isLowSurrogate(visible.charAt(charactersMax)) ? charactersMax - 1 : charactersMax;
        return visible.substring(0, end) + "…";
    }
}
