/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.concurrent.CompletionStage;

/**
 * Validates and responds like SetQueueAttributes without changing anything, and also reports how many messages would be
 * removed immediately.
 */
public final class PreviewQueueAttributes implements Action {
    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        return queues.getExact(params.queueName("queueName"))
                .preview(AttributeParams.changes(params))
                .thenApply(preview -> {
                    var members = AttributeParams.members(preview.queue());
                    members.put("tooOldMsgNum", preview.tooOld());
                    return Reply.of(members);
                });
    }

    @Override
    public boolean onlyReads() {
        return true;
    }
}
