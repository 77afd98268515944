/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.MessageContent;
import io.quorummq.rest.action.QueueAction;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Sends a batch of messages to a queue atomically, and responds once they are durable. */
public final class BatchSendMessage implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        var delay = MessageParams.delay(params, queue);
        var messages = MessageContent.batch(params, queue.limits(), queue.tenant()).stream()
                .map(content -> content.withDelay(delay))
                .toList();
        return MessageParams.send(queue, messages, params, caller)
                .thenApply(ids -> Reply.of(
                        "msgList",
                        ids.stream().map(id -> Map.of("msgId", id.toString())).toList()));
    }

    @Override
    public CmqError failure() {
        return CmqError.SEND_FAILED;
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.SEND;
    }
}
