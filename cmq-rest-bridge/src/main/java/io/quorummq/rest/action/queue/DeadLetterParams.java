/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.quorummq.core.CmqError;
import io.quorummq.core.json.Json;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.DeadLetterPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Parses and formats CMQ's dead-letter policy, which is a string containing a JSON object in both requests and
 * responses.
 */
final class DeadLetterParams {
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
    static DeadLetterPolicy parse(String text) {
        try {
            var members = Json.parse(JSON.createParser(text));
            members.values().removeIf(Objects::isNull);
            members.replaceAll((name, value) -> value instanceof Integer number ? (Object) number.longValue() : value);
            return policy(members);
        } catch (IOException notJson) {
            throw CmqError.DEAD_LETTER_NOT_JSON.because("deadLetterPolicy", text);
        }
    }

    /** Creates a policy from its members, whose values are strings or longs. */
    static DeadLetterPolicy policy(Map<String, Object> members) {
        if (!(members.get(QUEUE) instanceof String queue) || queue.isEmpty()) {
            throw CmqError.DEAD_LETTER_LACKS_QUEUE.because(QUEUE, members.getOrDefault(QUEUE, "missing"));
        }
        if (!(members.get(POLICY) instanceof Long policy) || (policy != 0 && policy != 1)) {
            throw CmqError.DEAD_LETTER_LACKS_POLICY.because(POLICY, members.getOrDefault(POLICY, "missing"));
        }
        if (!QueueName.isValid(queue)) {
            throw CmqError.DEAD_LETTER_QUEUE_NOT_FOUND.because(QUEUE, queue);
        }
        var target = new QueueName(queue);
        return policy == 0
                ? new DeadLetterPolicy.ByReceiveCount(target, number(members, COUNT))
                : new DeadLetterPolicy.ByAge(target, Duration.ofSeconds(number(members, AGE)));
    }

    /** Formats a policy as CMQ reports it, with the ID of the dead-letter queue. */
    static String toJson(DeadLetterPolicy policy, String targetId) {
        var members = new LinkedHashMap<String, Object>();
        members.put(QUEUE, targetId);
        if (policy instanceof DeadLetterPolicy.ByReceiveCount count) {
            members.put(POLICY, 0);
            members.put(COUNT, count.maxReceiveCount());
        } else if (policy instanceof DeadLetterPolicy.ByAge age) {
            members.put(POLICY, 1);
            members.put(AGE, age.maxTimeToLive().toSeconds());
        }
        return Json.text(members);
    }

    private static int number(Map<String, Object> members, String name) {
        if (members.get(name) instanceof Long number && number >= 0 && number <= Integer.MAX_VALUE) {
            return number.intValue();
        }
        throw CmqError.DEAD_LETTER_PARAMETERS.because(name, members.getOrDefault(name, "missing"));
    }
}
