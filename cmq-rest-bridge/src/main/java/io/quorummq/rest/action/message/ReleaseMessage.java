/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.QueueAction;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Ends the lease of a received message, so that it is redelivered after the queue's back-off or a given delay. */
public final class ReleaseMessage implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        return queue.leases()
                .release(List.of(LeaseParams.handle(params)), LeaseParams.delay(queue, params))
                .thenApply(invalid -> LeaseParams.replyIfValid(invalid.isEmpty(), params, Reply.done()));
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.SETTLE;
    }
}
