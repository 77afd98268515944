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
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Sends one message to a queue and responds once it is durable. */
public final class SendMessage implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        var message = MessageContent.single(params, queue.tenant()).withDelay(MessageParams.delay(params, queue));
        return MessageParams.send(queue, List.of(message), params, caller)
                .thenApply(ids -> Reply.of("msgId", ids.get(0).toString()));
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
