/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.queue.CmqQueue;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.QueueAction;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Returns the endpoints that serve a queue: the advertised addresses, or else the host that the caller used. */
public final class QueryQueueRoute implements QueueAction {
    private final List<String> advertisedAddresses;

    /**
     * Creates the action.
     *
     * @param advertisedAddresses the endpoints to return; if empty, the Host of each request is returned
     */
    public QueryQueueRoute(List<String> advertisedAddresses) {
        this.advertisedAddresses = advertisedAddresses;
    }

    @Override
    public CompletionStage<Reply> perform(CmqQueue queue, RequestParams params, Caller caller) {
        var addresses = advertisedAddresses.isEmpty() ? List.of(caller.host()) : advertisedAddresses;
        return CompletableFuture.completedStage(Reply.of("addr", addresses));
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
