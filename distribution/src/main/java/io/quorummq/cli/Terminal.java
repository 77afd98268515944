/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.replication.identity.Pause;
import java.time.Duration;
import java.util.HexFormat;

/**
 * Where a command's output goes, and how it lets time pass.
 *
 * @param isPresent whether a person reads it, and not a pipe or a file
 */
record Terminal(boolean isPresent, Pause pause) {
    static final String CLEAR_SCREEN = "\033[H\033[2J";
    static final String CLEAR_LINE = "\r\033[K";

    @SuppressWarnings("SystemConsoleNull") // the launcher names the console that is null without a terminal
    static Terminal ofThisProcess() {
        return new Terminal(System.console() != null, Pause.real());
    }

    /** On one line, and without what a terminal would obey: clients choose names and bodies. */
    static String printable(Object value) {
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

    void await(Duration time) {
        try {
            pause.of(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
