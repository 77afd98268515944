/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.quorummq.core.CmqError;
import io.quorummq.core.json.Json;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.AttributeRanges;
import io.quorummq.core.queue.DeadLetterPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Parses and formats CMQ's dead-letter policy, which is a string containing a JSON object in both requests and
 * responses.
 */
public final class DeadLetterParams {
    static final String QUEUE = "deadLetterQueue";
    static final String POLICY = "policy";
    static final String COUNT = "maxReceiveCount";
    static final String AGE = "maxTimeToLive";
    static final List<String> NUMBERS = List.of(POLICY, COUNT, AGE);

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private DeadLetterParams() {}

    /** Parses a policy. Fails with 4000/10710 unless the text is exactly one JSON object. */
    static DeadLetterPolicy parse(String text, AttributeRanges ranges) {
        try {
            var members = Json.parse(JSON.createParser(text));
            members.values().removeIf(Objects::isNull);
            members.replaceAll((name, value) -> value instanceof Integer number ? (Object) number.longValue() : value);
            return policy(members, ranges);
        } catch (IOException notJson) {
            throw CmqError.DEAD_LETTER_NOT_JSON.because("deadLetterPolicy", text);
        }
    }

    /** Creates a policy from its members, whose values are strings or longs. Only CMQ requires all of them. */
    static DeadLetterPolicy policy(Map<String, Object> members, AttributeRanges ranges) {
        var mayBePartial = ranges == AttributeRanges.NATIVE;
        var kind = members.get(POLICY);
        if (kind == null && mayBePartial && members.containsKey(COUNT) != members.containsKey(AGE)) {
            kind = members.containsKey(AGE) ? 1L : 0L;
        }
        if (mayBePartial && !members.containsKey(QUEUE) && Objects.equals(kind, 0L)) {
            return new DeadLetterPolicy(Optional.empty(), OptionalInt.of(number(members, COUNT)), Optional.empty());
        }
        if (!(members.get(QUEUE) instanceof String queue) || queue.isEmpty()) {
            throw CmqError.DEAD_LETTER_LACKS_QUEUE.because(QUEUE, members.getOrDefault(QUEUE, "missing"));
        }
        var isOnlyQueue = mayBePartial && members.size() == 1;
        if (!isOnlyQueue && !Objects.equals(kind, 0L) && !Objects.equals(kind, 1L)) {
            throw CmqError.DEAD_LETTER_LACKS_POLICY.because(POLICY, members.getOrDefault(POLICY, "missing"));
        }
        if (!QueueName.isValid(queue)) {
            throw CmqError.DEAD_LETTER_QUEUE_NOT_FOUND.because(QUEUE, queue);
        }
        var target = new QueueName(queue);
        if (isOnlyQueue) {
            return new DeadLetterPolicy(Optional.of(target), OptionalInt.empty(), Optional.empty());
        }
        return Objects.equals(kind, 0L)
                ? DeadLetterPolicy.byReceiveCount(target, number(members, COUNT))
                : DeadLetterPolicy.byAge(target, Duration.ofSeconds(number(members, AGE)));
    }

    /** Returns the members of a policy in CMQ's order. */
    public static Map<String, Object> members(DeadLetterPolicy policy) {
        var members = new LinkedHashMap<String, Object>();
        policy.target().ifPresent(target -> members.put(QUEUE, target.value()));
        policy.maxReceiveCount().ifPresent(count -> {
            members.put(POLICY, 0L);
            members.put(COUNT, (long) count);
        });
        policy.maxAge().ifPresent(age -> {
            members.put(POLICY, 1L);
            members.put(AGE, age.toSeconds());
        });
        return members;
    }

    /** Completes the given members with the queue or the limit of the current policy. */
    static Map<String, Object> merged(Map<String, Optional<?>> given, Optional<DeadLetterPolicy> current) {
        var merged = current.map(DeadLetterParams::members).orElseGet(LinkedHashMap::new);
        if (Stream.of(COUNT, AGE)
                .anyMatch(limit ->
                        given.containsKey(limit) && (given.get(limit).isPresent() || merged.containsKey(limit)))) {
            NUMBERS.forEach(merged::remove);
        }
        given.forEach((name, value) -> value.ifPresentOrElse(set -> merged.put(name, set), () -> merged.remove(name)));
        return merged;
    }

    private static int number(Map<String, Object> members, String name) {
        if (members.get(name) instanceof Long number && number >= 0 && number <= Integer.MAX_VALUE) {
            return number.intValue();
        }
        throw CmqError.DEAD_LETTER_PARAMETERS.because(name, members.getOrDefault(name, "missing"));
    }
}
