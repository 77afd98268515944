/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.queue.AttributeParams;
import io.quorummq.rest.action.queue.DeadLetterParams;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads queue attributes from a Tencent Cloud API 3.0 request, in which each field of the dead-letter policy is
 * optional.
 */
final class QueueParams {
    private static final String QUEUE = "deadLetterQueueName";
    private static final String POLICY = "policy";
    private static final String COUNT = "maxReceiveCount";
    private static final String AGE = "maxTimeToLive";

    private QueueParams() {}

    /** Returns the changes that the request makes to a queue with the given attributes. */
    static AttributeChanges changes(V3ApiVersion version, RequestParams params, QueueAttributes current) {
        var isPolicyGiven = Stream.of(QUEUE, POLICY, COUNT, AGE)
                .anyMatch(name -> params.text(name).isPresent());
        var changes = AttributeParams.changes(isPolicyGiven ? withWholePolicy(params, current) : params, current);
        return version == V3ApiVersion.TDMQ ? changes.withRetentionCoveringRewind(current) : changes;
    }

    private static RequestParams withWholePolicy(RequestParams params, QueueAttributes current) {
        var merged = new HashMap<String, String>();
        current.deadLetterPolicy()
                .map(DeadLetterParams::members)
                .orElse(Map.of())
                .forEach((name, value) -> merged.put(name.equals("deadLetterQueue") ? QUEUE : name, value.toString()));
        params.all().forEach((name, value) -> {
            if (!value.isEmpty()) {
                merged.put(name, value);
            }
        });
        var whole = params.derived(merged);
        require(whole, QUEUE);
        require(whole, POLICY);
        var isByCount = whole.integer(POLICY).orElseThrow() == 0;
        var limit = isByCount ? COUNT : AGE;
        var unused = isByCount ? AGE : COUNT;
        if (params.text(POLICY).isEmpty()
                && params.text(limit).isEmpty()
                && params.text(unused).isPresent()) {
            throw CmqError.DEAD_LETTER_PARAMETERS.because(
                    unused, params.required(unused), "only together with Policy=" + (isByCount ? 1 : 0));
        }
        return whole;
    }

    private static void require(RequestParams params, String name) {
        if (params.text(name).isEmpty()) {
            throw CmqError.DEAD_LETTER_PARAMETERS.because(
                    Character.toUpperCase(name.charAt(0)) + name.substring(1),
                    "missing",
                    "a value, because the queue has no dead-letter policy yet");
        }
    }
}
