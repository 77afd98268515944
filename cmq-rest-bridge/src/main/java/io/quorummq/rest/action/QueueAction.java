/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.CmqQueueService;
import java.util.concurrent.CompletionStage;

/** An action on an existing queue. It receives the queue that {@code queueName} names, ignoring case. */
public interface QueueAction extends Action {
    /** Works like {@link Action#perform}, but on the given queue. */
    CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller);

    @Override
    default CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return perform(queues.get(params.queueName("queueName")), params, caller);
    }
}
