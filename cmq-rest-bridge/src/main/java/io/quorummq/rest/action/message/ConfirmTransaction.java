/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.message.MessageId;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.QueueAction;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.util.concurrent.CompletionStage;

/**
 * Commits or rolls back a half message, which is a transactional message that stays hidden until its producer confirms
 * it. CMQ offers this operation only over TCP.
 */
public final class ConfirmTransaction implements QueueAction {
    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        params.required("state");
        var commits = params.oneOf("state", "commit", "rollback").equals("commit");
        return queue.halfMessages()
                .confirm(new MessageId(params.requiredLong("msgId")), caller.account(), commits)
                .thenApply(done -> Reply.done());
    }

    @Override
    public TrafficClass traffic() {
        return TrafficClass.DECIDE;
    }
}
