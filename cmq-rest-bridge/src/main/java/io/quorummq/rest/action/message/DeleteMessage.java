/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.QueueAction;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The CMQ API action that acknowledges a received message by deleting it. The receipt handle from the receive
 * identifies the message.
 */
public final class DeleteMessage implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        var text = params.required("receiptHandle");
        var handle = MessageParams.handle(text)
                .orElseThrow(() -> CmqError.RECEIPT_HANDLE_INVALID.because("receiptHandle", text));
        return queue.delete(List.of(handle)).thenApply(refused -> {
            if (!refused.isEmpty()) {
                throw CmqError.RECEIPT_HANDLE_INVALID.because("receiptHandle", text);
            }
            return Reply.done();
        });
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
