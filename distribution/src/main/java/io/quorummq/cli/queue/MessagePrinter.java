/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.ResponseRow;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Prints a message that {@code queue browse} returned, with its headers, properties, body and dead-letter history, in
 * human-readable form.
 */
final class MessagePrinter {
    private static final int LABEL_WIDTH = 13;

    private MessagePrinter() {}

    static void print(PrintWriter out, ResponseRow message) {
        out.println("message " + message.text("msgId"));
        line(out, "enqueued", Instant.ofEpochMilli(message.number("enqueuedMillis")));
        line(out, "sent as", message.text("sentId"));
        line(out, "attempts", message.number("attempts"));
        line(out, "bytes", message.number("size"));
        line(out, "source", message.text("sourceQueue"));
        line(out, "reason", message.text("reason"));
        for (var event : message.rows("history")) {
            line(
                    out,
                    "given up",
                    Instant.ofEpochMilli(event.number("timeMillis")) + " by " + event.text("queueName") + " at attempt "
                            + event.number("attempts") + ": " + event.text("reason"));
        }
        pairs(out, "header", message.members().get("headers"));
        pairs(out, "property", message.members().get("properties"));
        var label = message.text("bodyEncoding").equals("base64") ? "body base64" : "body";
        message.text("body").lines().forEach(text -> out.println(labeled(label, text)));
        line(out, "cut", message.is("bodyCut") ? "the body is longer than --body-length" : "");
    }

    private static void pairs(PrintWriter out, String label, @Nullable Object members) {
        if (members instanceof Map<?, ?> pairs) {
            pairs.forEach((name, value) -> line(out, label, name + "=" + value));
        }
    }

    private static void line(PrintWriter out, String label, Object value) {
        if (!value.toString().isEmpty()) {
            out.println(labeled(label, value));
        }
    }

    private static String labeled(String label, Object value) {
        return "  " + label + " ".repeat(LABEL_WIDTH - label.length()) + Terminal.printable(value);
    }
}
