/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import static java.util.Map.entry;

import io.quorummq.core.QueueRetryPolicy;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.QueueAttribute;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Describes the retry policy that is in effect for a queue. */
public final class RetryPolicyMembers {
    /** The name of the response member. */
    public static final String NAME = "effectiveRetryPolicy";

    private RetryPolicyMembers() {}

    /** Returns the parts by the names of their attributes. The list {@code setByQueue} names those that are no address settings. */
    public static Optional<Map<String, Object>> of(CmqQueueService queues, String queue) {
        return queues.inventory().retryPolicy(queue).map(policy -> {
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
                    case DEAD_LETTER_QUEUE ->
                        entry("deadLetterQueue", queues.tenant().nameOf(policy.deadLetterAddress()));
                };
                members.put(member.getKey(), member.getValue());
                if (policy.own().contains(part)) {
                    own.add(member.getKey());
                }
            }
            members.put("setByQueue", own);
            return members;
        });
    }
}
