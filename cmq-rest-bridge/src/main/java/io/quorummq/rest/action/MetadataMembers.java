/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.PropertyValue;
import io.quorummq.core.tenant.TenantName;
import java.util.LinkedHashMap;
import java.util.Map;

/** Formats the metadata of a stored message as response members. A field that the message lacks has no member. */
public final class MetadataMembers {
    private MetadataMembers() {}

    /** Adds the members, with the topic and the reply address named as the given tenant sees them. */
    public static void add(MessageMetadata metadata, TenantName tenant, Map<String, Object> members) {
        if (metadata.isEmpty()) {
            return;
        }
        metadata.producerMessageId().ifPresent(id -> members.put("producerMsgId", id));
        metadata.correlationId().ifPresent(id -> members.put("correlationId", id));
        metadata.replyTo().ifPresent(replyTo -> {
            members.put("replyTo", tenant.nameOf(replyTo.address()));
            members.put("replyToType", replyTo.typeLabel());
        });
        metadata.type().ifPresent(type -> members.put("msgType", type));
        if (metadata.priority() != MessageMetadata.PRIORITY_DEFAULT) {
            members.put("priority", metadata.priority());
        }
        metadata.expiration().ifPresent(time -> members.put("expireTime", time.getEpochSecond()));
        metadata.groupId().ifPresent(id -> members.put("groupId", id));
        metadata.contentType().ifPresent(type -> members.put("contentType", type));
        metadata.traceparent().ifPresent(value -> members.put(MessageMetadata.TRACEPARENT, value));
        metadata.tracestate().ifPresent(value -> members.put(MessageMetadata.TRACESTATE, value));
        var publication = metadata.publication();
        publication.topic().ifPresent(address -> members.put("topic", tenant.nameOf(address)));
        publication.routingKey().ifPresent(key -> members.put("routingKey", key));
        if (!publication.tags().isEmpty()) {
            members.put("tags", publication.tags());
        }
        addProperties(metadata.properties(), members);
        if (metadata.omittedCount() > 0) {
            members.put("omittedFields", metadata.omittedCount());
        }
    }

    private static void addProperties(Map<String, PropertyValue> properties, Map<String, Object> members) {
        var values = new LinkedHashMap<String, Object>();
        var types = new LinkedHashMap<String, Object>();
        properties.forEach((name, property) -> {
            values.put(name, jsonValue(property));
            if (!isTypeEvident(property)) {
                types.put(name, property.type().label());
            }
        });
        if (!values.isEmpty()) {
            members.put("properties", values);
        }
        if (!types.isEmpty()) {
            members.put("propertyTypes", types);
        }
    }

    /** JSON has no numbers for NaN and the infinities, so these become strings. */
    private static Object jsonValue(PropertyValue property) {
        return switch (property.type()) {
            case STRING, BINARY, BOOLEAN, INT, LONG -> property.value();
            case BYTE, SHORT -> ((Number) property.value()).intValue();
            case FLOAT, DOUBLE -> {
                // Widening a float directly would turn 0.1 into 0.10000000149011612.
                var number = Double.parseDouble(property.text());
                yield Double.isFinite(number) ? (Object) number : property.text();
            }
        };
    }

    /**
     * Returns whether a send would infer the type from the JSON value. That excludes a double without a fraction,
     * because many JSON libraries do not distinguish 1.0 from 1.
     */
    private static boolean isTypeEvident(PropertyValue property) {
        return switch (property.type()) {
            case STRING, BOOLEAN, INT -> true;
            case BYTE, SHORT, FLOAT, BINARY -> false;
            case LONG -> {
                long number = (Long) property.value();
                yield number != (int) number;
            }
            case DOUBLE -> {
                double number = (Double) property.value();
                yield Double.isFinite(number) && number != Math.rint(number);
            }
        };
    }
}
