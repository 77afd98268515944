/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.MessageContent;
import io.quorummq.rest.action.QueueAction;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.management.PutMessage;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Sends one message to a queue and responds once it is durable. */
public final class SendMessage implements QueueAction {
    /** Also accepts a temporary queue, which no other queue action does, so that callers can reply to JMS requests. */
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        CmqQueue queue;
        try {
            queue = queues.get(params.queueName("queueName"));
        } catch (CmqException notShared) {
            if (!queues.isTemporaryQueue(params.required("queueName"))) {
                throw notShared;
            }
            if (!MessageParams.delay(params).isZero()
                    || params.flag("transaction").orElse(0) == 1) {
                throw CmqError.PARAMETERS_ERROR.because(
                        "queueName",
                        params.required("queueName"),
                        "a queue that is not temporary, for a message with delaySeconds or transaction");
            }
            return new PutMessage().perform(queues, params, caller);
        }
        return perform(queue, params, caller);
    }

    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        var message =
                MessageContent.single(params, queue.queue().name().tenant()).withDelay(MessageParams.delay(params));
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
