/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Returns the endpoints that serve a topic: the advertised addresses if configured, or otherwise the host that the
 * caller connected to.
 */
public final class QueryTopicRoute implements Action {
    private final List<String> advertisedAddresses;

    /**
     * Creates the action.
     *
     * @param advertisedAddresses the endpoints to return; if empty, the Host header of each request is returned
     */
    public QueryTopicRoute(List<String> advertisedAddresses) {
        this.advertisedAddresses = advertisedAddresses;
    }

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var addresses = advertisedAddresses.isEmpty() ? List.of(caller.host()) : advertisedAddresses;
        return CompletableFuture.completedStage(queues.topics().get(params.topicName()))
                .thenApply(topic -> Reply.of("addr", addresses));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toTopic(params);
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
