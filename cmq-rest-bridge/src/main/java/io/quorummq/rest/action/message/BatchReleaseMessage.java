/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.QueueAction;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Releases the messages leased by a batch of receipt handles, and lists the handles that are invalid. */
public final class BatchReleaseMessage implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        var leases = queue.leases();
        var batch = HandleBatch.of(queue, params);
        return leases.release(batch.handles(), LeaseParams.delay(queue, params))
                .thenApply(invalid ->
                        batch.reply(invalid, CmqError.SOME_HANDLES_INVALID, CmqError.ALL_HANDLES_INVALID, Map.of()));
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.SETTLE;
    }
}
