/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.json.Json;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.queue.QueueTags;
import io.quorummq.core.tenant.TenantName;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts a {@link QueueRecord} to and from its stored JSON form. The name and id are not stored, because they come
 * from the queue itself.
 */
final class QueueRecordJson {

    private QueueRecordJson() {}

    static String write(QueueRecord queue) {
        var attributes = queue.attributes();
        var members = new LinkedHashMap<String, Object>();
        members.put("created", queue.created().getEpochSecond());
        members.put("modified", queue.modified().getEpochSecond());
        members.put("maxMessages", attributes.maxMessages());
        members.put("pollingWait", attributes.pollingWait().toSeconds());
        members.put("visibilityTimeout", attributes.visibilityTimeout().toSeconds());
        members.put("maxMessageBytes", attributes.maxMessageBytes());
        members.put("retention", attributes.retention().toSeconds());
        members.put("rewind", attributes.rewind().toSeconds());
        for (var set : new TreeMap<>(attributes.optional()).entrySet()) {
            members.put(set.getKey().parameter(), set.getKey().shown(set.getValue()));
        }
        if (attributes.trace()) {
            members.put("trace", true);
        }
        if (!attributes.tags().isEmpty()) {
            members.put(QueueTags.PARAMETER, attributes.tags().values());
        }
        attributes.deadLetterPolicy().ifPresent(policy -> {
            policy.target().ifPresent(target -> members.put("deadLetterQueue", target.value()));
            policy.maxReceiveCount().ifPresent(count -> members.put("maxReceiveCount", count));
            policy.maxAge().ifPresent(age -> members.put("maxTimeToLive", age.toSeconds()));
        });
        return Json.text(members);
    }

    static QueueRecord read(QueueName name, String id, String text) {
        var fields = new HashMap<String, String>();
        QueueTags tags;
        try {
            var members = Json.parse(text.getBytes(UTF_8));
            tags = members.remove(QueueTags.PARAMETER) instanceof Map<?, ?> stored
                    ? QueueTags.of(stored)
                    : QueueTags.NONE;
            members.forEach((field, value) -> fields.put(field, String.valueOf(value)));
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException("the stored attributes of queue " + name + " cannot be read: " + text, e);
        }
        var attributes = new QueueAttributes(
                number(fields, "maxMessages"),
                seconds(fields, "pollingWait"),
                seconds(fields, "visibilityTimeout"),
                Math.toIntExact(number(fields, "maxMessageBytes")),
                seconds(fields, "retention"),
                seconds(fields, "rewind"),
                policy(fields, name.tenant()),
                Boolean.parseBoolean(fields.get("trace")),
                Stream.of(QueueAttribute.values())
                        .filter(attribute -> attribute.isOptional() && fields.containsKey(attribute.parameter()))
                        .collect(Collectors.toMap(
                                Function.identity(),
                                attribute -> attribute.valueOf(new BigDecimal(fields.get(attribute.parameter()))))),
                tags);
        return new QueueRecord(
                name,
                id,
                attributes,
                true,
                Instant.ofEpochSecond(number(fields, "created")),
                Instant.ofEpochSecond(number(fields, "modified")));
    }

    private static Optional<DeadLetterPolicy> policy(Map<String, String> fields, TenantName tenant) {
        var target = Optional.ofNullable(fields.get("deadLetterQueue")).map(name -> new QueueName(tenant, name));
        var count = Stream.ofNullable(fields.get("maxReceiveCount"))
                .mapToInt(Integer::parseInt)
                .findFirst();
        var age = Optional.ofNullable(fields.get("maxTimeToLive"))
                .map(Long::parseLong)
                .map(Duration::ofSeconds);
        return target.isEmpty() && count.isEmpty()
                ? Optional.empty()
                : Optional.of(new DeadLetterPolicy(target, count, age));
    }

    private static Duration seconds(Map<String, String> fields, String key) {
        return Duration.ofSeconds(number(fields, key));
    }

    private static long number(Map<String, String> fields, String key) {
        var text = fields.get(key);
        if (text == null) {
            throw new IllegalStateException("stored queue attributes lack '" + key + "': " + fields);
        }
        return Long.parseLong(text);
    }
}
