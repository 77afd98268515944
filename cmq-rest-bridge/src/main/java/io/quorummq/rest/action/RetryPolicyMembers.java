/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import static java.util.Map.entry;

import io.quorummq.core.QueueRetryPolicy;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.queue.RetryAttributes;
import io.quorummq.core.tenant.TenantName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Describes the retry policy that is in effect for a queue. */
public final class RetryPolicyMembers {
    /** The name of the response member. */
    public static final String NAME = "effectiveRetryPolicy";

    private static final int PAUSES_MAX = 20;

    private RetryPolicyMembers() {}

    /** Returns the parts by the names of their attributes. The list {@code setByQueue} names those that are no address settings. */
    public static Optional<Map<String, Object>> of(CmqQueueService queues, String queue) {
        return queues.inventory().retryPolicy(queue).map(policy -> members(policy, queues.tenant()));
    }

    /** Works like {@link #of} for the attributes that the queue would have after a change. */
    public static Optional<Map<String, Object>> preview(CmqQueueService queues, QueueRecord changed) {
        return queues.inventory()
                .configuredRetryPolicy(changed.name().value())
                .map(configured -> members(RetryAttributes.applyTo(configured, changed.attributes()), queues.tenant()));
    }

    private static Map<String, Object> members(QueueRetryPolicy policy, TenantName tenant) {
        var members = new LinkedHashMap<String, Object>();
        var own = new ArrayList<String>();
        var backOff = policy.backOff();
        for (var part : QueueRetryPolicy.Part.values()) {
            Map.Entry<String, Object> member = switch (part) {
                case ATTEMPTS -> entry("maxReceiveCount", policy.attempts());
                case FIRST_DELAY -> entry(QueueAttribute.RETRY_DELAY.parameter(), backOff.firstMillis());
                case MULTIPLIER -> entry(QueueAttribute.RETRY_MULTIPLIER.parameter(), backOff.multiplier());
                case MAX_DELAY -> entry(QueueAttribute.MAX_RETRY_DELAY.parameter(), backOff.maxMillis());
                case JITTER -> entry(QueueAttribute.RETRY_JITTER.parameter(), backOff.jitter());
                case DEAD_LETTER_QUEUE -> entry("deadLetterQueue", tenant.nameOf(policy.deadLetterAddress()));
            };
            members.put(member.getKey(), member.getValue());
            if (policy.own().contains(part)) {
                own.add(member.getKey());
            }
        }
        members.put("setByQueue", own);
        members.put("pauses", pauses(policy));
        return members;
    }

    private static List<Map<String, Object>> pauses(QueueRetryPolicy policy) {
        return IntStream.rangeClosed(1, PAUSES_MAX)
                .takeWhile(failures -> !policy.isExhaustedBy(failures))
                .mapToObj(failures -> Map.<String, Object>of(
                        "minMillis", policy.backOff().minMillisAfter(failures),
                        "maxMillis", policy.backOff().maxMillisAfter(failures)))
                .toList();
    }
}
