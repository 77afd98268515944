/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.Limits;
import io.quorummq.core.json.Json;
import io.quorummq.core.management.BrowsedMessage;
import io.quorummq.core.management.ExportedPart;
import io.quorummq.core.management.MessageChange;
import io.quorummq.core.management.MessageImport;
import io.quorummq.core.management.MessageState;
import io.quorummq.core.message.PropertyType;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.action.DeadLetterMembers;
import io.quorummq.rest.action.EditParams;
import io.quorummq.rest.action.MessageContent;
import io.quorummq.rest.action.MetadataMembers;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.json.JsonValues;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the lines of an export. A line has the readable members of a message, and in {@code stored} the message itself,
 * because JSON cannot express all that the protocols can. An import applies the differences between the two.
 */
record MessageLines(TenantName tenant) {
    static final String GONE = "{\"gone\":true}";

    /** Leaves room for Base64 in a request of the default maximum size. */
    private static final int LINE_BYTES_MAX = 750_000;

    /** Most JSON tools round greater numbers. */
    private static final long EXACT_MAX = 1L << 53;

    /** The members that an import compares with the stored message, but cannot change in it. */
    private static final List<String> FIELDS = List.of(
            "correlationId",
            "replyTo",
            "replyToType",
            "type",
            "priority",
            "groupId",
            "contentType",
            "traceparent",
            "tracestate",
            "expireTime",
            "routingKey",
            "tags");

    private static final Set<String> UNSENDABLE = Set.of("expireTime", "routingKey", "tags");

    private static final List<String> CONTENT = List.of("body", "bodyEncoding", "properties", "propertyTypes");

    /** The members that only inform the reader, or that the import reads by themselves. */
    private static final Set<String> OTHERS = Set.of(
            "id",
            "originId",
            "tenant",
            "state",
            "enqueueMillis",
            "receiveCount",
            "producerMessageId",
            "editedBy",
            "omittedFields",
            "topic",
            "deadLetterSourceQueue",
            "deadLetterReason",
            "deadLetterFailure",
            "deadLetterConsumer",
            "deadLetterError",
            "dueMillis",
            "part",
            "parts",
            "stored");

    private static final Map<String, String> PARAMETERS =
            Map.of("body", "msgBody", "bodyEncoding", "msgBodyEncoding", "type", "msgType");

    String write(ExportedPart part) {
        var message = part.message();
        var line = new LinkedHashMap<String, Object>();
        line.put("id", message.id().toString());
        line.put("originId", message.originId().toString());
        if (!tenant.isDefault()) {
            line.put("tenant", tenant.toString());
        }
        line.put("state", message.state().label());
        line.put("enqueueMillis", message.enqueued());
        line.put("receiveCount", message.attempts());
        if (message.state() == MessageState.DELAYED) {
            line.put("dueMillis", message.dueMillis());
        }
        line.putAll(content(message));
        Optional.ofNullable(message.headers().get("editedBy")).ifPresent(user -> line.put("editedBy", user));
        message.deadLetter().ifPresent(letter -> {
            line.put("deadLetterSourceQueue", letter.sourceQueue());
            line.put("deadLetterReason", letter.reason());
            DeadLetterMembers.addFailure(letter, line::put);
        });
        if (part.parts() > 1) {
            line.put("part", part.part());
            line.put("parts", part.parts());
        }
        line.put("stored", Base64.getEncoder().encodeToString(part.stored().array()));
        var json = JsonValues.bytes(line);
        if (json.length > LINE_BYTES_MAX) {
            line.keySet().removeAll(List.of("body", "bodyEncoding"));
            json = JsonValues.bytes(line);
        }
        return new String(json, StandardCharsets.UTF_8);
    }

    private Map<String, Object> content(BrowsedMessage message) {
        var members = new LinkedHashMap<String, Object>();
        if (!message.body().isCut()) {
            members.put("body", message.body().text());
            members.put("bodyEncoding", message.body().isBase64() ? "base64" : "text");
        }
        MetadataMembers.add(message.metadata(), tenant, members);
        Map.of("msgType", "type", "producerMsgId", "producerMessageId")
                .forEach((old, name) ->
                        Optional.ofNullable(members.remove(old)).ifPresent(value -> members.put(name, value)));
        var properties = object(members, "properties");
        var types = object(members, "propertyTypes");
        properties.replaceAll((name, value) -> {
            if (value instanceof Long number && (number > EXACT_MAX || number < -EXACT_MAX)) {
                types.put(name, PropertyType.LONG.label());
                return number.toString();
            }
            return value;
        });
        members.put("properties", properties);
        if (!types.isEmpty()) {
            members.put("propertyTypes", types);
        }
        return members;
    }

    MessageImport.Line read(String text, Limits limits) {
        Map<String, Object> line;
        try {
            line = JsonValues.parseResponse(text.getBytes(StandardCharsets.UTF_8));
        } catch (CmqException e) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "text",
                    text,
                    text.indexOf(0) >= 0
                            ? "UTF-8, or UTF-16 with a byte order mark"
                            : "one JSON object on each line, as from jq -c");
        }
        if (Boolean.TRUE.equals(line.get("gone"))) {
            return new MessageImport.Gone();
        }
        line.values().removeIf(Objects::isNull);
        var isStored = line.containsKey("stored");
        for (var name : line.keySet()) {
            var isField = FIELDS.contains(name) && (isStored || !UNSENDABLE.contains(name));
            if (!isField
                    && !CONTENT.contains(name)
                    && !OTHERS.contains(name)
                    && (isStored || !name.equals("ttlSeconds"))) {
                throw CmqError.PARAMETERS_ERROR.because(
                        "member",
                        name,
                        isStored ? "those of an export" : "those of a message in a batch-send, and dueMillis");
            }
        }
        var params = parameters(line);
        var due = params.within("dueMillis", 0, Long.MAX_VALUE / 2);
        if (!isStored) {
            var message = MessageContent.single(params, tenant).withDelay(Duration.ZERO);
            limits.checkMessageBytes(message.size());
            return new MessageImport.Plain(message, due.orElse(0));
        }
        var exporter = params.text("tenant").map(TenantName::new).orElse(TenantName.DEFAULT);
        return new MessageImport.Stored(
                params.integer("part").orElse(1),
                (int) params.within("parts", 1, Integer.MAX_VALUE).orElse(1),
                stored(params.required("stored")),
                due,
                exporter,
                restored -> new MessageLines(exporter).differences(line, restored));
    }

    private static ByteBuffer stored(String text) {
        try {
            return ByteBuffer.wrap(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw CmqError.WRONG_TYPE.because("stored", text, "the value that an export has written");
        }
    }

    private static RequestParams parameters(Map<String, Object> members) {
        var values = new HashMap<String, String>();
        members.forEach((name, value) -> values.put(
                PARAMETERS.getOrDefault(name, name),
                value instanceof Map<?, ?> || value instanceof List<?> ? jsonOf(value) : value.toString()));
        return new RequestParams(values);
    }

    private static String jsonOf(Object value) {
        var wrapped = Json.text(Map.of("", value));
        return wrapped.substring("{\"\":".length(), wrapped.length() - 1);
    }

    /** A member that the line lacks is no difference. */
    private Optional<MessageChange.Edit> differences(Map<String, Object> line, BrowsedMessage restored) {
        var was = JsonValues.parseResponse(JsonValues.bytes(content(restored)));
        for (var name : FIELDS) {
            if (line.containsKey(name) && !isSame(line.get(name), was.get(name))) {
                throw CmqError.PARAMETERS_ERROR.because(
                        name, line.get(name), "the value in stored, which is " + was.getOrDefault(name, "none"));
            }
        }
        var changes = new HashMap<String, Object>();
        var encoding = line.getOrDefault("bodyEncoding", "text");
        var isSameBody = Objects.equals(line.get("body"), was.get("body")) && encoding.equals(was.get("bodyEncoding"));
        if (line.containsKey("body") && !isSameBody) {
            changes.put("body", line.get("body"));
            changes.put("bodyEncoding", encoding);
        }
        if (line.containsKey("properties")) {
            var before = object(was, "properties");
            var typesBefore = object(was, "propertyTypes");
            var properties = object(line, "properties");
            var types = line.containsKey("propertyTypes") ? object(line, "propertyTypes") : typesBefore;
            var removed = before.keySet().stream()
                    .filter(name -> !properties.containsKey(name))
                    .toList();
            IntStream.range(0, removed.size()).forEach(i -> changes.put("removeProperty." + i, removed.get(i)));
            properties
                    .entrySet()
                    .removeIf(property -> isSame(property.getValue(), before.get(property.getKey()))
                            && Objects.equals(types.get(property.getKey()), typesBefore.get(property.getKey())));
            types.keySet().retainAll(properties.keySet());
            changes.put("properties", properties);
            changes.put("propertyTypes", types);
        }
        return EditParams.read(parameters(changes));
    }

    /** JSON tools write 1.0 as 1. */
    private static boolean isSame(@Nullable Object one, @Nullable Object other) {
        if (one instanceof Number a && other instanceof Number b) {
            return a.doubleValue() == b.doubleValue();
        }
        return Objects.equals(one, other);
    }

    private static Map<String, Object> object(Map<String, Object> members, String name) {
        if (!(members.getOrDefault(name, Map.of()) instanceof Map<?, ?> object)) {
            throw CmqError.WRONG_TYPE.because(name, members.getOrDefault(name, ""), "one JSON object");
        }
        var copy = new LinkedHashMap<String, Object>();
        object.forEach((key, value) -> copy.put(key.toString(), value));
        return copy;
    }
}
