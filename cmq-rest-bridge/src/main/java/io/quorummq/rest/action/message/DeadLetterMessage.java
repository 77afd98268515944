/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.QueueAction;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.util.concurrent.CompletionStage;

/** Moves a received message to its queue's dead-letter queue and records the receiver's reason. */
public final class DeadLetterMessage implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        return queue.leases()
                .deadLetter(LeaseParams.handle(params), LeaseParams.reason(params))
                .thenApply(isValid -> LeaseParams.replyIfValid(isValid, params, Reply.done()));
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.SETTLE;
    }
}
