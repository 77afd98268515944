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

/** Keeps a received message hidden for a new visibility timeout, counted from now. Its receipt handle stays valid. */
public final class ExtendLease implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        return queue.leases()
                .extend(List.of(LeaseParams.handle(params)), LeaseParams.visibilityTimeout(queue, params))
                .thenApply(extension -> LeaseParams.replyIfValid(
                        extension.invalid().isEmpty(),
                        params,
                        Reply.of("nextVisibleTime", extension.visibleAgain().getEpochSecond())));
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.SETTLE;
    }
}
