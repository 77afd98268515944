/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.rest.header.MessageHeaders;
import io.quorummq.rest.header.PercentEncoding;
import io.quorummq.rest.header.TraceHeaders;
import io.quorummq.rest.json.JsonValues;
import jakarta.ws.rs.core.Response;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** Converts between a message and the body and headers of an HTTP request or response. */
final class RawMessage {
    /** The request headers with the prefix QMQ-, by the parameter that each one sets. */
    static final Map<String, String> REQUEST_HEADERS = Map.of(
            "correlationId", "QMQ-Correlation-Id",
            "replyTo", "QMQ-Reply-To",
            "replyToType", "QMQ-Reply-To-Type",
            "msgType", "QMQ-Type",
            "priority", "QMQ-Priority",
            "ttlSeconds", "QMQ-TTL-Seconds",
            "groupId", "QMQ-Group-Id",
            "contentType", "QMQ-Content-Type",
            "properties", "QMQ-Properties",
            "propertyTypes", "QMQ-Property-Types");

    /** The response headers that describe the delivery rather than the message, by the member that each one shows. */
    static final Map<String, String> DELIVERY_HEADERS = Map.of(
            "msgId",
            "QMQ-Message-Id",
            "originId",
            "QMQ-Origin-Id",
            "receiptHandle",
            "QMQ-Receipt-Handle",
            "dequeueCount",
            "QMQ-Receive-Count",
            "enqueueTime",
            "QMQ-Enqueue-Time",
            "firstDequeueTime",
            "QMQ-First-Receive-Time",
            "nextVisibleTime",
            "QMQ-Lease-Expire-Time",
            "deadLetterSourceQueue",
            "QMQ-Dead-Letter-Source-Queue",
            "deadLetterReason",
            "QMQ-Dead-Letter-Reason",
            "omittedFields",
            "QMQ-Omitted-Fields");

    /** Leaves room for the other headers within 16 KiB, which is the most that Node.js accepts by default. */
    private static final int FIELD_HEADER_BYTES_MAX = 12 * 1024;

    private static final int DELIVERY_CHARACTERS_MAX = 1024;
    private static final String PREFIX = "QMQ-";
    private static final List<String> KNOWN =
            REQUEST_HEADERS.values().stream().sorted().toList();

    /** The content type that {@code curl -d} and many libraries send when the user has not chosen one. */
    private static final String FORM = "application/x-www-form-urlencoded";

    private static final Pattern TEXT_TYPE = Pattern.compile("text/.*|.*[/+](json|xml)");
    private static final Pattern OTHER_CHARSET = Pattern.compile(";\\s*charset=(?!\"?(utf-?8|us-ascii)\\b)");

    private RawMessage() {}

    static void read(HttpFields headers, byte[] body, ActionParameters parameters) {
        rejectUnknownHeaders(headers, KNOWN);
        if (body.length == 0) {
            throw ProblemType.INVALID_REQUEST.because("The request body is the message and must not be empty");
        }
        parameters.values().putAll(MessageHeaders.parameters(name -> valuesOf(headers, name)));
        REQUEST_HEADERS.forEach(parameters::rename);
        parameters.rename("msgBody", "body");
        if (!headers.contains(REQUEST_HEADERS.get("contentType"))) {
            parameters.rename("contentType", MessageHeaders.CONTENT_TYPE);
        }

        var type = parameters.values().getOrDefault("contentType", "").toLowerCase(Locale.ROOT);
        var text = isText(type) ? PercentEncoding.utf8(body) : Optional.<String>empty();
        parameters.put("msgBody", text.orElseGet(() -> Base64.getEncoder().encodeToString(body)));
        if (text.isEmpty()) {
            parameters.put("msgBodyEncoding", "base64");
        }
        addTraceContext(headers, parameters);
    }

    /** Applies the W3C trace context of the request to the messages among the parameters. */
    static void addTraceContext(HttpFields headers, ActionParameters parameters) {
        if (headers.contains("traceparent")) {
            parameters.values().putAll(TraceHeaders.addTo(Map.copyOf(parameters.values()), headers::getValuesList));
        }
    }

    /** Rejects a misspelled or misplaced header, because the field that it should set would be lost silently. */
    static void rejectUnknownHeaders(HttpFields headers, List<String> known) {
        for (var header : headers) {
            if (header.getName().regionMatches(true, 0, PREFIX, 0, PREFIX.length())) {
                if (known.stream().noneMatch(header::is)) {
                    throw Problem.unknown("header", header.getName(), known);
                }
                if (header.getValue().isEmpty()) {
                    throw Problem.invalid(header.getName(), "", "a value that is not empty");
                }
            }
        }
    }

    /** Builds the response for the members of a received message. */
    static Response write(Map<String, Object> message, HttpFields.Mutable headers) {
        var isBinary = "base64".equals(message.get("msgBodyEncoding"));
        var text = String.valueOf(message.get("msgBody"));
        var body = isBinary
                ? Base64.getDecoder().decode(text)
                : JsonValues.wellFormed(text).getBytes(UTF_8);
        headers.put(HttpHeader.CONTENT_TYPE, isBinary ? "application/octet-stream" : "text/plain;charset=utf-8");
        headers.put("Content-Disposition", "attachment");
        MessageHeaders.of(message, FIELD_HEADER_BYTES_MAX).forEach(headers::put);
        headers.put(HttpHeader.CONTENT_TYPE, MessageHeaders.asSent(headers.get(HttpHeader.CONTENT_TYPE), isBinary));
        DELIVERY_HEADERS.forEach((member, header) -> {
            if (message.containsKey(member)) {
                headers.put(header, PercentEncoding.encode(shortened(String.valueOf(message.get(member)))));
            }
        });
        return Response.ok(body).build();
    }

    /** A producer can set the reason of a dead letter to any text, which must not make the response too large. */
    private static String shortened(String text) {
        return text.length() <= DELIVERY_CHARACTERS_MAX ? text : text.substring(0, DELIVERY_CHARACTERS_MAX);
    }

    private static List<String> valuesOf(HttpFields headers, String name) {
        var values = headers.getValuesList(name);
        return name.equals(MessageHeaders.CONTENT_TYPE)
                ? values.stream()
                        .filter(type -> !type.regionMatches(true, 0, FORM, 0, FORM.length()))
                        .toList()
                : values;
    }

    private static boolean isText(String contentType) {
        return contentType.isEmpty()
                || (TEXT_TYPE.matcher(contentType.split(";", 2)[0].strip()).matches()
                        && !OTHER_CHARSET.matcher(contentType).find());
    }
}
