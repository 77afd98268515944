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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Deletes the messages leased by up to 16 receipt handles, and lists the handles that are invalid. */
public final class BatchDeleteMessage implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        var texts = params.array("receiptHandle", queue.limits().batchMessages());
        var handles = new ArrayList<ReceiptHandle>();
        var invalid = new LinkedHashSet<String>();
        for (var text : texts) {
            MessageParams.handle(text).ifPresentOrElse(handles::add, () -> invalid.add(text));
        }
        CompletionStage<List<ReceiptHandle>> deleted =
                handles.isEmpty() ? CompletableFuture.completedStage(List.of()) : queue.delete(handles);
        return deleted.thenApply(refused -> {
            refused.forEach(handle -> invalid.add(handle.toString()));
            return reply(texts, invalid);
        });
    }

    private static Reply reply(List<String> texts, Set<String> invalid) {
        var errors = texts.stream().filter(text -> isInvalid(text, invalid)).toList();
        if (errors.isEmpty()) {
            return Reply.done();
        }
        var outcome = errors.size() == texts.size() ? CmqError.DELETE_FAILED : CmqError.PARTIAL_DELETE;
        return new Reply(
                outcome,
                outcome.exception().message(),
                Map.of(
                        "errorList",
                        errors.stream().map(BatchDeleteMessage::error).toList()));
    }

    private static Map<String, Object> error(String handle) {
        var refusal = CmqError.RECEIPT_HANDLE_INVALID.exception();
        var members = new LinkedHashMap<String, Object>();
        members.put("code", refusal.error().code());
        members.put("message", refusal.message());
        members.put("receiptHandle", handle);
        return members;
    }

    /**
     * Returns whether the handle was rejected. The broker reports a handle such as "007" in its canonical form, "7".
     */
    private static boolean isInvalid(String text, Set<String> invalid) {
        return invalid.contains(text)
                || MessageParams.handle(text)
                        .filter(handle -> invalid.contains(handle.toString()))
                        .isPresent();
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
