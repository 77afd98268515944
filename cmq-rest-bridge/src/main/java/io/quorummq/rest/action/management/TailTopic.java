/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.TailPage;
import io.quorummq.core.management.TailRequest;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletableFuture;

/** Shows the messages that are published to a topic. */
public final class TailTopic implements TailAction {
    @Override
    public CompletableFuture<TailPage> tail(CmqQueueService queues, RequestParams params, TailRequest request) {
        return queues.management()
                .tailTopic(queues.topics().get(params.topicName()).name().value(), request);
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toTopic(params);
    }
}
