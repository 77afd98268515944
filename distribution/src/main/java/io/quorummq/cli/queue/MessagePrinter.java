/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.ResponseRow;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Prints a browsed or received message, with its headers, properties, body and dead-letter history, in human-readable
 * form.
 */
final class MessagePrinter {
    private static final int LABEL_WIDTH = 13;

    /** The members of a message that are printed as headers. */
    private static final List<String> HEADERS = List.of(
            "correlationId",
            "replyTo",
            "replyToType",
            "msgType",
            "priority",
            "groupId",
            "contentType",
            "traceparent",
            "tracestate");

    private MessagePrinter() {}

    static void printBrowsed(PrintWriter out, ResponseRow message) {
        out.println("message " + message.text("msgId"));
        origin(out, message);
        var due = message.number("dueMillis");
        line(out, "state", message.text("state") + (due > 0 ? " until " + Instant.ofEpochMilli(due) : ""));
        line(out, "enqueued", Instant.ofEpochMilli(message.number("enqueuedMillis")));
        line(out, "sent as", message.text("sentId"));
        line(out, "receives", message.number("attempts"));
        line(out, "bytes", message.number("size"));
        line(out, "source", message.text("sourceQueue"));
        line(out, "reason", message.text("reason"));
        failure(out, message);
        for (var event : message.rows("history")) {
            line(
                    out,
                    "given up",
                    Instant.ofEpochMilli(event.number("timeMillis")) + " by " + event.text("queueName") + " at attempt "
                            + event.number("attempts") + ": " + event.text("reason"));
        }
        publication(out, message);
        headers(out, message);
        properties(out, message);
        body(out, message.text("body"), message.text("bodyEncoding"));
        line(out, "cut", message.is("bodyCut") ? "the body is longer than --body-length" : "");
    }

    static void printReceived(PrintWriter out, ResponseRow message) {
        out.println("message " + message.text("msgId"));
        origin(out, message);
        line(out, "handle", message.text("receiptHandle"));
        time(out, "leased until", message.number("nextVisibleTime"));
        time(out, "enqueued", message.number("enqueueTime"));
        time(out, "expires", message.number("expireTime"));
        line(out, "sent as", message.text("producerMsgId"));
        line(out, "receives", message.number("dequeueCount"));
        line(out, "source", message.text("deadLetterSourceQueue"));
        line(out, "reason", message.text("deadLetterReason"));
        failure(out, message);
        publication(out, message);
        headers(out, message);
        properties(out, message);
        body(out, message.text("msgBody"), message.text("msgBodyEncoding"));
    }

    private static void origin(PrintWriter out, ResponseRow message) {
        line(out, "origin ID", message.text("originId").equals(message.text("msgId")) ? "" : message.text("originId"));
    }

    private static void failure(PrintWriter out, ResponseRow message) {
        line(out, "failure", message.text("deadLetterFailure"));
        line(out, "consumer", message.text("deadLetterConsumer"));
        line(out, "error", message.text("deadLetterError"));
    }

    private static void publication(PrintWriter out, ResponseRow message) {
        line(out, "topic", message.text("topic"));
        line(out, "routing key", message.text("routingKey"));
        if (message.members().get("tags") instanceof List<?> tags) {
            tags.forEach(tag -> line(out, "tag", tag));
        }
    }

    private static void headers(PrintWriter out, ResponseRow message) {
        var headers = new LinkedHashMap<>(message.object("headers"));
        for (var name : HEADERS) {
            // A browsed message lists its trace context among the properties.
            if (message.members().containsKey(name)
                    && !message.object("properties").containsKey(name)) {
                headers.putIfAbsent(name, message.text(name));
            }
        }
        headers.forEach((name, value) -> line(out, "header", name + "=" + value));
    }

    private static void properties(PrintWriter out, ResponseRow message) {
        var types = message.object("propertyTypes");
        message.object("properties").forEach((name, value) -> {
            var type = types.getOrDefault(name, defaultType(value));
            line(out, "property", name + "=" + value + (type.equals("string") ? "" : " (" + type + ")"));
        });
    }

    /** Returns the type that the CMQ API implies for a JSON value that has no entry in {@code propertyTypes}. */
    private static String defaultType(Object value) {
        if (value instanceof Integer) {
            return "int";
        }
        if (value instanceof Number) {
            return value instanceof Long ? "long" : "double";
        }
        return value instanceof Boolean ? "boolean" : "string";
    }

    private static void body(PrintWriter out, String body, String encoding) {
        var label = encoding.equals("base64") ? "body base64" : "body";
        body.lines().forEach(text -> out.println(labeled(label, text)));
    }

    private static void time(PrintWriter out, String label, long epochSeconds) {
        line(out, label, epochSeconds == 0 ? "" : Instant.ofEpochSecond(epochSeconds));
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
