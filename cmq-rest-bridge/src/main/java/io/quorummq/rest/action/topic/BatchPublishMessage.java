/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.Queues;
import io.quorummq.core.tenant.Traffic;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Atomically publishes up to 16 messages that share the same tags and routing key. */
public final class BatchPublishMessage implements Action {
    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        var bodies = params.array("msgBody", queues.limits().batchMessages());
        return PublishParams.publish(queues, params, bodies)
                .thenApply(ids -> Reply.of(
                        "msgList",
                        ids.stream().map(id -> Map.of("msgId", id.toString())).toList()));
    }

    @Override
    public CmqError failure() {
        return CmqError.SEND_FAILED;
    }

    @Override
    public Traffic traffic() {
        return Traffic.SEND;
    }
}
