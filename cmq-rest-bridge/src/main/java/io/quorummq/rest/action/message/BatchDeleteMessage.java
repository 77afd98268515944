/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.QueueAction;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Deletes the messages leased by a batch of receipt handles, and lists the handles that are invalid. */
public final class BatchDeleteMessage implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        var batch = HandleBatch.of(queue, params);
        var handles = batch.handles();
        CompletionStage<List<ReceiptHandle>> deleted =
                handles.isEmpty() ? CompletableFuture.completedStage(List.of()) : queue.delete(handles);
        return deleted.thenApply(
                invalid -> batch.reply(invalid, CmqError.PARTIAL_DELETE, CmqError.DELETE_FAILED, Map.of()));
    }

    @Override
    public CmqError failure() {
        return CmqError.DELETE_MESSAGE_FAILED;
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.SETTLE;
    }
}
