/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.AttributeRanges;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.RequestParams;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** Parses queue attributes from request parameters, and formats them as response members. */
public final class AttributeParams {
    /**
     * The value that unsets an attribute. CMQ has no such value. An empty value, which SDKs send for attributes that
     * they do not set, changes nothing.
     */
    private static final String NONE = "none";

    private static final Set<QueueAttribute> FLAGS =
            Set.of(QueueAttribute.TRACE, QueueAttribute.TRANSACTION, QueueAttribute.ORDERED_GROUPS);

    private AttributeParams() {}

    /** Returns the changes that the parameters of a command request. */
    public static AttributeChanges nativeChanges(Map<String, String> parameters) {
        return changes(new RequestParams(parameters), QueueAttributes.UNSET, AttributeRanges.NATIVE);
    }

    /**
     * Returns the attribute changes that the caller requested. The dead-letter policy may be given as JSON or as flat
     * parameters, but not as both. A CMQ client may write back a current value that is outside CMQ's range.
     */
    public static AttributeChanges changes(RequestParams params, QueueAttributes current) {
        return changes(
                params, current, NativeRequests.isMarked(params.all()) ? AttributeRanges.NATIVE : AttributeRanges.CMQ);
    }

    private static AttributeChanges changes(RequestParams params, QueueAttributes current, AttributeRanges ranges) {
        var changes = AttributeChanges.none();
        for (var attribute : QueueAttribute.values()) {
            if (isNone(params, attribute.parameter())) {
                changes = changes.without(attribute);
                continue;
            }
            var value = valueOf(params, attribute);
            if (value.isPresent()) {
                var isUnchanged = value.getAsLong() == attribute.of(current);
                changes = changes.with(attribute, value.getAsLong(), isUnchanged ? AttributeRanges.NATIVE : ranges);
            }
        }
        var flat = flatPolicy(params);
        var json = params.text("deadLetterPolicy");
        if (json.isPresent() && !flat.isEmpty()) {
            throw CmqError.DEAD_LETTER_PARAMETERS.because(
                    "deadLetterPolicy", json.get(), "either this parameter or " + flat.keySet() + ", but not both");
        }
        if (isNone(params, "deadLetterPolicy")) {
            changes = changes.withoutDeadLetterPolicy();
        } else if (json.isPresent() || !flat.isEmpty()) {
            var policy = json.map(DeadLetterParams::parse).orElseGet(() -> DeadLetterParams.policy(flat));
            changes = changes.with(policy, hasSameAge(policy, current) ? AttributeRanges.NATIVE : ranges);
        }
        return changes;
    }

    /** A limit is read as 64 bits, so that the error for a huge value gives its range. */
    private static OptionalLong valueOf(RequestParams params, QueueAttribute attribute) {
        if (attribute.isLimit()) {
            return params.longInteger(attribute.parameter());
        }
        var value =
                FLAGS.contains(attribute) ? params.flag(attribute.parameter()) : params.integer(attribute.parameter());
        return value.stream().asLongStream().findFirst();
    }

    private static boolean hasSameAge(DeadLetterPolicy policy, QueueAttributes current) {
        return policy instanceof DeadLetterPolicy.ByAge wanted
                && current.deadLetterPolicy().orElse(null) instanceof DeadLetterPolicy.ByAge present
                && wanted.maxTimeToLive().equals(present.maxTimeToLive());
    }

    /** Returns the attributes and timestamps of a queue, including its dead-letter policy. */
    static Map<String, Object> members(CmqQueue cmqQueue) {
        var queue = cmqQueue.queue();
        var members = new LinkedHashMap<String, Object>();
        members.put("queueName", queue.name().value());
        members.put("queueId", queue.id());
        for (var attribute : QueueAttribute.values()) {
            if (!attribute.isOptional() || queue.attributes().optional().containsKey(attribute)) {
                members.put(attribute.parameter(), attribute.of(queue.attributes()));
            }
        }
        // CMQ has no such member, but the published SDKs ignore unknown ones.
        members.put(
                "unlimited",
                Arrays.stream(QueueAttribute.values())
                        .filter(attribute -> !attribute.isOptional() && !attribute.isEnforced(queue.attributes()))
                        .map(QueueAttribute::parameter)
                        .toList());
        members.put("createTime", queue.created().getEpochSecond());
        members.put("lastModifyTime", queue.modified().getEpochSecond());
        var policy = queue.attributes().deadLetterPolicy();
        if (policy.isPresent()) {
            var target = cmqQueue.deadLetterQueueId().orElseThrow();
            members.put("deadLetterPolicy", DeadLetterParams.toJson(policy.get(), target));
            // CMQ has no such member. Its policy is set with the queue's name but reported only with the ID.
            members.put("deadLetterTarget", policy.get().target().value());
        }
        return members;
    }

    private static boolean isNone(RequestParams params, String name) {
        return params.text(name).filter(NONE::equalsIgnoreCase).isPresent();
    }

    private static Map<String, Object> flatPolicy(RequestParams params) {
        var members = new HashMap<String, Object>();
        params.text("deadLetterQueueName").ifPresent(name -> members.put(DeadLetterParams.QUEUE, name));
        for (var number : DeadLetterParams.NUMBERS) {
            params.integer(number).ifPresent(value -> members.put(number, (long) value));
        }
        return members;
    }
}
