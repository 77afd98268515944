/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/**
 * The action of Tencent Cloud API 3.0 that creates a queue. The defaults for omitted attributes depend on the API
 * version that the client uses.
 */
record CreateCmqQueue(V3ApiVersion version) implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var name = params.queueName("queueName");
        var changes = QueueParams.changes(version, params, QueueAttributes.defaults(queues.limits()));
        var size = QueueAttribute.MAX_MESSAGE_BYTES;
        if (version == V3ApiVersion.TDMQ && params.text(size.parameter()).isEmpty()) {
            changes = changes.with(size, Math.min(size.max(), queues.limits().messageBytes()));
        }
        return queues.create(name, changes)
                .thenApply(created -> Reply.of("queueId", created.queue().id()));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toNewQueue(params);
    }
}
