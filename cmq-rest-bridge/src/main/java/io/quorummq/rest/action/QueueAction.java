/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TrafficClass;
import java.util.concurrent.CompletionStage;

/** An action on the existing queue that {@code queueName} names. Only a send can name a temporary queue. */
public interface QueueAction extends Action {
    /** Works like {@link Action#perform}, but on the given queue. */
    CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller);

    @Override
    default CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var name = params.queueName("queueName");
        return perform(traffic() == TrafficClass.SEND ? queues.getToSend(name) : queues.get(name), params, caller);
    }

    @Override
    default Route route(RequestParams params) {
        return Route.toQueueOrAlias(params);
    }
}
