/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.rest.json.JsonValues;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Exchanges messages over the CMQ API. */
record CmqMessageClient(CmqClient cmq) implements MessageClient {
    /** The fields that a receive returns as they were sent. */
    private static final List<String> UNCHANGED = List.of(
            "correlationId",
            "replyTo",
            "replyToType",
            "msgType",
            "priority",
            "groupId",
            "contentType",
            "traceparent",
            "tracestate");

    /** Calls an action with the parameters of a message, and with further ones given as {@code name=value}. */
    ResponseRow call(String action, Map<String, Object> message, String... others) {
        var parameters = new HashMap<String, String>();
        members(message)
                .forEach((name, value) ->
                        parameters.put(name, value instanceof Map<?, ?> object ? json(object) : value.toString()));
        for (var other : others) {
            var pair = other.split("=", 2);
            parameters.put(pair[0], pair[1]);
        }
        return cmq.callAndWait(action, parameters);
    }

    @Override
    public void send(String queue, Map<String, Object> message) {
        call("SendMessage", message, "queueName=" + queue);
    }

    @Override
    public Map<String, Object> receive(String queue) {
        return fields(take(queue).members());
    }

    /** Receives and deletes a message, and returns the response. */
    ResponseRow take(String queue) {
        var message = call("ReceiveMessage", Map.of(), "queueName=" + queue, "pollingWaitSeconds=20");
        call("DeleteMessage", Map.of(), "queueName=" + queue, "receiptHandle=" + message.text("receiptHandle"));
        return message;
    }

    /** Returns a message as JSON members, declaring only the property types that JSON does not imply. */
    static Map<String, Object> members(Map<String, Object> message) {
        var members = new HashMap<String, Object>();
        var values = new TreeMap<String, Object>();
        var types = new TreeMap<String, Object>();
        message.forEach((name, value) -> {
            var json = value instanceof Bytes bytes ? Base64.getEncoder().encodeToString(bytes.array()) : value;
            if (!name.startsWith(PROPERTY)) {
                members.put(name, json);
                return;
            }
            var property = name.substring(PROPERTY.length());
            values.put(property, json);
            if (value instanceof Bytes) {
                types.put(property, "binary");
            } else if (value instanceof Number number && !isImplied(number)) {
                types.put(property, number.getClass().getSimpleName().toLowerCase(Locale.ROOT));
            }
        });
        if (message.get("msgBody") instanceof Bytes) {
            members.put("msgBodyEncoding", "base64");
        }
        if (!values.isEmpty()) {
            members.put("properties", values);
            members.put("propertyTypes", types);
        }
        return members;
    }

    private static boolean isImplied(Number number) {
        return number instanceof Integer
                || (number instanceof Long && number.longValue() != number.intValue())
                || (number instanceof Double && Double.isFinite(number.doubleValue()));
    }

    static String json(Map<?, ?> object) {
        var members = new TreeMap<String, Object>();
        object.forEach((name, value) -> members.put(name.toString(), value));
        return new String(JsonValues.bytes(members), UTF_8);
    }

    /** Returns the message that the members of a response describe. */
    static Map<String, Object> fields(Map<String, Object> members) {
        var fields = new TreeMap<>(members);
        fields.keySet().retainAll(UNCHANGED);
        fields.put("msgBody", typed(members.get("msgBody"), members.containsKey("msgBodyEncoding") ? "binary" : ""));
        if (members.get("expireTime") instanceof Number seconds) {
            fields.put("ttlSeconds", MessageClient.ttlSeconds(1000 * seconds.longValue()));
        }
        var types = members.get("propertyTypes") instanceof Map<?, ?> declared ? declared : Map.of();
        if (members.get("properties") instanceof Map<?, ?> values) {
            values.forEach((name, value) -> fields.put(PROPERTY + name, typed(value, String.valueOf(types.get(name)))));
        }
        return fields;
    }

    private static Object typed(Object json, String type) {
        var text = json.toString();
        return switch (type) {
            case "binary" -> Bytes.of(Base64.getDecoder().decode(text));
            case "byte" -> Byte.valueOf(text);
            case "short" -> Short.valueOf(text);
            case "long" -> Long.valueOf(text);
            case "float" -> Float.valueOf(text);
            case "double" -> Double.valueOf(text);
            default -> json;
        };
    }
}
