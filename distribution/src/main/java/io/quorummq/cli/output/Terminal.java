/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The terminal that a command writes to, together with the means to pause between updates.
 *
 * @param isPresent whether the output goes to an interactive terminal rather than to a pipe or a file
 */
public record Terminal(boolean isPresent, Poller poller) {
    public static final String CLEAR_SCREEN = "\033[H\033[2J";
    public static final String CLEAR_LINE = "\r\033[K";

    /** A carriage return without a line feed is included, because it lets text overwrite its own line. */
    private static final Pattern CONTROL = Pattern.compile("(?!\\t|\\r?\\n)\\p{Cc}");

    // Only Java 22 to 24 provide a console when there is no terminal.
    @SuppressWarnings("SystemConsoleNull")
    public static Terminal ofThisProcess() {
        return new Terminal(System.console() != null, Poller.SYSTEM);
    }

    /** Returns whether a person reads the errors. Java cannot see that only they are redirected, so the launcher tells it. */
    public boolean showsErrors() {
        return isPresent && !Boolean.getBoolean("stderr.redirected");
    }

    /**
     * Escapes newlines and control characters. Names and bodies come from clients, so they must not be able to send
     * commands to the terminal.
     */
    public static String printable(Object value) {
        var text = value.toString();
        var shown = new StringBuilder(text.length());
        for (var i = 0; i < text.length(); i++) {
            var c = text.charAt(i);
            if (c == '\n') {
                shown.append("\\n");
            } else if (Character.isISOControl(c) || Character.getType(c) == Character.FORMAT) {
                shown.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                shown.append(c);
            }
        }
        return shown.toString();
    }

    /**
     * Returns text of any number of lines for standard output. A pipe or a file gets it unchanged. On a terminal,
     * control characters other than tabs and line breaks are escaped.
     */
    public String safe(String text) {
        return isPresent
                ? CONTROL.matcher(text).replaceAll(found -> Matcher.quoteReplacement(printable(found.group())))
                : text;
    }

    public void await(Duration time) {
        try {
            poller.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
