/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.json.Json;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.AttributeRanges;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueTags;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.RequestParams;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Parses queue attributes from request parameters, and formats them as response members. */
public final class AttributeParams {
    /**
     * The value that unsets an attribute. CMQ has no such value. An empty value, which SDKs send for attributes that
     * they do not set, changes nothing.
     */
    private static final String NONE = "none";

    /** Marks the members of a dead-letter policy as complete, so that none of the current policy is kept. */
    public static final String WHOLE_POLICY = "wholePolicy";

    private static final Pattern DECIMAL = Pattern.compile("[0-9]{1,6}(\\.[0-9]{1,3})?");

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
        var tags = params.text(QueueTags.PARAMETER);
        if (tags.isPresent()) {
            changes = changes.with(isNone(params, QueueTags.PARAMETER) ? QueueTags.NONE : tagsIn(tags.get()));
        }
        var isNative = ranges == AttributeRanges.NATIVE;
        var flat = flatPolicy(params, isNative);
        var json = params.text("deadLetterPolicy");
        if (json.isPresent() && !flat.isEmpty()) {
            throw CmqError.DEAD_LETTER_PARAMETERS.because(
                    "deadLetterPolicy", json.get(), "either this parameter or " + flat.keySet() + ", but not both");
        }
        var kept = current.deadLetterPolicy()
                .filter(_ -> isNative && params.text(WHOLE_POLICY).isEmpty());
        var members = DeadLetterParams.merged(flat, kept);
        if (isNone(params, "deadLetterPolicy") || (!flat.isEmpty() && members.isEmpty())) {
            changes = changes.withoutDeadLetterPolicy();
        } else if (json.isPresent() || !flat.isEmpty()) {
            var policy = json.isPresent()
                    ? DeadLetterParams.parse(json.get(), ranges)
                    : DeadLetterParams.policy(members, ranges);
            changes = changes.with(policy, hasSameAge(policy, current) ? AttributeRanges.NATIVE : ranges);
        }
        return changes;
    }

    private static QueueTags tagsIn(String json) {
        try {
            return QueueTags.of(Json.parse(json.getBytes(StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException notJson) {
            throw CmqError.WRONG_TYPE.because(
                    QueueTags.PARAMETER, json, "a JSON object, such as {\"team\":\"billing\"}");
        }
    }

    /** A limit is read as 64 bits, so that the error for a huge value gives its range. */
    private static OptionalLong valueOf(RequestParams params, QueueAttribute attribute) {
        if (attribute.isDecimal()) {
            var text = params.text(attribute.parameter());
            if (text.isPresent() && !DECIMAL.matcher(text.get()).matches()) {
                throw CmqError.OUT_OF_RANGE.because(
                        attribute.parameter(),
                        text.get(),
                        "a number with up to three decimal places, such as 0.25 or 2");
            }
            return text.stream()
                    .map(Double::valueOf)
                    .mapToLong(attribute::valueOf)
                    .findFirst();
        }
        if (attribute.isLimit() || attribute.isBackOff()) {
            return params.longInteger(attribute.parameter());
        }
        var value = attribute.isFlag() ? params.flag(attribute.parameter()) : params.integer(attribute.parameter());
        return value.stream().asLongStream().findFirst();
    }

    private static boolean hasSameAge(DeadLetterPolicy policy, QueueAttributes current) {
        return policy.maxAge().equals(current.deadLetterPolicy().flatMap(DeadLetterPolicy::maxAge));
    }

    /** Returns the attributes and timestamps of a queue, including its dead-letter policy. */
    static Map<String, Object> members(CmqQueue cmqQueue) {
        var queue = cmqQueue.queue();
        var members = new LinkedHashMap<String, Object>();
        members.put("queueName", queue.name().value());
        members.put("queueId", queue.id());
        for (var attribute : QueueAttribute.values()) {
            if (!attribute.isOptional() || queue.attributes().optional().containsKey(attribute)) {
                members.put(attribute.parameter(), attribute.shown(attribute.of(queue.attributes())));
            }
        }
        // CMQ has no such member, but the published SDKs ignore unknown ones.
        members.put(
                "unlimited",
                Arrays.stream(QueueAttribute.values())
                        .filter(attribute -> !attribute.isOptional() && !attribute.isEnforced(queue.attributes()))
                        .map(QueueAttribute::parameter)
                        .toList());
        if (!queue.attributes().tags().isEmpty()) {
            members.put(QueueTags.PARAMETER, queue.attributes().tags().values());
        }
        members.put("createTime", queue.created().getEpochSecond());
        members.put("lastModifyTime", queue.modified().getEpochSecond());
        queue.attributes().deadLetterPolicy().map(DeadLetterParams::members).ifPresent(policy -> {
            cmqQueue.deadLetterQueueId().ifPresent(id -> policy.put(DeadLetterParams.QUEUE, id));
            members.put("deadLetterPolicy", Json.text(policy));
        });
        // CMQ has no such member. Its policy is set with the queue's name but reported only with the ID.
        queue.attributes().deadLetterQueue().ifPresent(target -> members.put("deadLetterTarget", target.value()));
        return members;
    }

    private static boolean isNone(RequestParams params, String name) {
        return params.text(name).filter(NONE::equalsIgnoreCase).isPresent();
    }

    /** Returns the given members, with an empty value for one that is to be removed. */
    private static Map<String, Optional<?>> flatPolicy(RequestParams params, boolean mayRemove) {
        var members = new HashMap<String, Optional<?>>();
        var queue = "deadLetterQueueName";
        params.text(queue)
                .ifPresent(name -> members.put(
                        DeadLetterParams.QUEUE, Optional.of(name).filter(_ -> !mayRemove || !isNone(params, queue))));
        for (var number : DeadLetterParams.NUMBERS) {
            if (mayRemove && isNone(params, number)) {
                members.put(number, Optional.empty());
            } else {
                params.integer(number).ifPresent(value -> members.put(number, Optional.of((long) value)));
            }
        }
        return members;
    }
}
