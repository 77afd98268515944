/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.header;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorummq.core.CmqError;
import io.quorummq.rest.json.JsonValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Maps the metadata of a message to the HTTP headers that accompany a raw body, and back. The metadata has the form of
 * the CMQ API's response members and request parameters. All header values are ASCII without control characters,
 * whatever the message contains.
 */
public final class MessageHeaders {
    /** The header that lists, separated by commas, the members that were left out completely or in part. */
    public static final String OMITTED = "QMQ-Omitted";

    /** The header for a content type that is a valid media type. */
    public static final String CONTENT_TYPE = "Content-Type";

    private static final String PROPERTIES = "QMQ-Properties";
    private static final String PROPERTY_TYPES = "QMQ-Property-Types";

    /** The bytes that a header takes beside its name and value: the colon, a space and the line break. */
    private static final int SEPARATOR_BYTES = 4;

    private static final int MEDIA_TYPE_LENGTH_MAX = 255;
    private static final String TOKEN = "[\\w!#$%&'*+.^`|~-]+";
    private static final Pattern MEDIA_TYPE =
            Pattern.compile(TOKEN + "/" + TOKEN + "( *; *" + TOKEN + "=(" + TOKEN + "|\"[ !#-\\[\\]-~]*\"))*");

    private static final Pattern OTHER_CHARSET =
            Pattern.compile("(?i)(; *charset=)(?!\"?(?:utf-?8|us-ascii)\\b)[^; ]+");

    private final Map<String, String> headers = new LinkedHashMap<>();
    private final List<String> omitted = new ArrayList<>();
    private int bytesLeft;

    private MessageHeaders(int bytesMax) {
        this.bytesLeft = bytesMax;
    }

    /**
     * Returns the headers for the metadata among the members of a received message. A value that does not fit is left
     * out, never shortened, and its member is listed in {@link #OMITTED}.
     *
     * @param bytesMax the limit for the total size of the headers, not counting {@link #OMITTED}
     */
    public static Map<String, String> of(Map<String, ?> members, int bytesMax) {
        var mapping = new MessageHeaders(bytesMax);
        TraceHeaders.of(members).forEach((name, value) -> mapping.add(name, name, value));
        var mediaType = mediaType(members);
        mediaType.ifPresent(type -> mapping.add(Field.CONTENT_TYPE.member, CONTENT_TYPE, type));
        for (var field : Field.values()) {
            var value = members.get(field.member);
            if (value != null && (field != Field.CONTENT_TYPE || mediaType.isEmpty())) {
                mapping.addText(field, textOf(value));
            }
        }
        if (members.get("properties") instanceof Map<?, ?> properties) {
            mapping.addProperties(
                    properties, members.get("propertyTypes") instanceof Map<?, ?> types ? types : Map.of());
        }
        if (!mapping.omitted.isEmpty()) {
            mapping.headers.put(OMITTED, String.join(",", mapping.omitted));
        }
        return mapping.headers;
    }

    private static String textOf(Object value) {
        return value instanceof List<?> elements
                ? elements.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value.toString();
    }

    /** Returns the content type among the members if it is a media type that any HTTP program can parse. */
    public static Optional<String> mediaType(Map<String, ?> members) {
        return members.get(Field.CONTENT_TYPE.member) instanceof String type
                        && type.length() <= MEDIA_TYPE_LENGTH_MAX
                        && MEDIA_TYPE.matcher(type).matches()
                ? Optional.of(type)
                : Optional.empty();
    }

    /** Returns the media type for a body. A text is sent as UTF-8, whichever charset its producer has named. */
    public static String asSent(String type, boolean isBinary) {
        return isBinary ? type : OTHER_CHARSET.matcher(type).replaceAll("$1utf-8");
    }

    /**
     * Returns the parameters of a send that the request's headers specify. The values are validated by the action. The
     * trace context is not included; see {@link TraceHeaders#addTo}.
     *
     * @param request returns all values of a header, with one character per byte
     * @throws io.quorummq.core.CmqException if a header is repeated or incorrectly encoded
     */
    public static Map<String, String> parameters(Function<String, List<String>> request) {
        var parameters = new LinkedHashMap<String, String>();
        single(request, CONTENT_TYPE).ifPresent(type -> parameters.put(Field.CONTENT_TYPE.member, type));
        for (var field : Field.values()) {
            if (!Field.RECEIVED_ONLY.contains(field)) {
                single(request, field.header).ifPresent(value -> parameters.put(field.member, decode(field, value)));
            }
        }
        single(request, PROPERTIES).ifPresent(json -> parameters.put("properties", utf8(PROPERTIES, json)));
        single(request, PROPERTY_TYPES).ifPresent(json -> parameters.put("propertyTypes", utf8(PROPERTY_TYPES, json)));
        return parameters;
    }

    private static Optional<String> single(Function<String, List<String>> request, String header) {
        var values = request.apply(header);
        if (values.size() > 1) {
            throw CmqError.PARAMETERS_ERROR.because(header, values.size() + " headers", "one header of this name");
        }
        return values.stream().findFirst();
    }

    private static String decode(Field field, String value) {
        return PercentEncoding.decode(value)
                .orElseThrow(() -> CmqError.PARAMETERS_ERROR.because(
                        field.header, value, "percent-encoded UTF-8, with %25 for a percent sign"));
    }

    private static String utf8(String header, String value) {
        return PercentEncoding.utf8(value.getBytes(ISO_8859_1))
                .orElseThrow(() -> CmqError.PARAMETERS_ERROR.because(header, value, "a JSON object in ASCII or UTF-8"));
    }

    private void addText(Field field, String text) {
        if (text.length() > bytesLeft) {
            omitted.add(field.member); // Encoding would only make it longer.
        } else {
            add(field.member, field.header, PercentEncoding.encode(text));
        }
    }

    private void add(String member, String header, String value) {
        var bytes = header.length() + value.length() + SEPARATOR_BYTES;
        if (bytes > bytesLeft) {
            omitted.add(member);
        } else {
            headers.put(header, value);
            bytesLeft -= bytes;
        }
    }

    /** Adds each property that still fits, together with its type, so that a large one does not displace the others. */
    private void addProperties(Map<?, ?> properties, Map<?, ?> types) {
        var keptValues = new LinkedHashMap<String, Object>();
        var keptTypes = new LinkedHashMap<String, Object>();
        var room = bytesLeft - PROPERTIES.length() - PROPERTY_TYPES.length() - 2 * SEPARATOR_BYTES;
        for (var property : properties.entrySet()) {
            var name = property.getKey().toString();
            var value = property.getValue();
            var type = types.get(name);
            if (name.length() + value.toString().length() <= room) {
                var bytes = jsonBytes(name, value) + (type == null ? 0 : jsonBytes(name, type));
                if (bytes <= room) {
                    room -= bytes;
                    keptValues.put(name, value);
                    if (type != null) {
                        keptTypes.put(name, type);
                    }
                }
            }
        }
        if (!keptValues.isEmpty()) {
            headers.put(PROPERTIES, JsonValues.ascii(keptValues));
        }
        if (!keptTypes.isEmpty()) {
            headers.put(PROPERTY_TYPES, JsonValues.ascii(keptTypes));
        }
        if (keptValues.size() < properties.size()) {
            omitted.add("properties");
        }
    }

    private static int jsonBytes(String name, Object value) {
        return JsonValues.ascii(Map.of(name, value)).length();
    }

    /** The fields with percent-encoded values, in the order in which they claim space. */
    private enum Field {
        OMITTED_FIELDS("omittedFields", "QMQ-Omitted-Fields"),
        PRIORITY("priority", "QMQ-Priority"),
        EXPIRE_TIME("expireTime", "QMQ-Expire-Time"),
        TTL_SECONDS("ttlSeconds", "QMQ-TTL-Seconds"),
        REPLY_TO_TYPE("replyToType", "QMQ-Reply-To-Type"),
        REPLY_TO("replyTo", "QMQ-Reply-To"),
        CORRELATION_ID("correlationId", "QMQ-Correlation-Id"),
        PRODUCER_MSG_ID("producerMsgId", "QMQ-Producer-Message-Id"),
        MSG_TYPE("msgType", "QMQ-Type"),
        GROUP_ID("groupId", "QMQ-Group-Id"),
        TOPIC("topic", "QMQ-Topic"),
        ROUTING_KEY("routingKey", "QMQ-Routing-Key"),
        TAGS("tags", "QMQ-Tags"),

        /** A content type that is not a valid media type, and which servers could reject in the standard header. */
        CONTENT_TYPE("contentType", "QMQ-Content-Type");

        private static final Set<Field> RECEIVED_ONLY =
                Set.of(OMITTED_FIELDS, EXPIRE_TIME, PRODUCER_MSG_ID, TOPIC, ROUTING_KEY, TAGS);

        private final String member;
        private final String header;

        Field(String member, String header) {
            this.member = member;
            this.header = header;
        }
    }
}
