/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A request as the leader executes it. */
record SqsCall(CmqQueueService queues, SqsInput input, RequestParams params, Caller caller) {
    static final String QUEUE = "queueName";

    /** The parameter that holds the client's JSON. */
    static final String REQUEST = "SqsRequest";

    /** The parameter with the ID of the request. Each node counts from a random number. */
    static final String REQUEST_ID = "SqsRequestId";

    static SqsCall of(CmqQueueService queues, RequestParams params, Caller caller) {
        var json = params.required(REQUEST);
        var input =
                params.parsed(SqsInput.class).orElseGet(() -> SqsInput.parse(json.getBytes(StandardCharsets.UTF_8)));
        return new SqsCall(queues, input, params, caller);
    }

    QueueName queueName() {
        return params.queueName(QUEUE);
    }

    SqsNames names() {
        return SqsNames.of(params);
    }

    static CompletionStage<Reply> reply(Map<String, Object> members) {
        return CompletableFuture.completedStage(Reply.of(members));
    }
}
