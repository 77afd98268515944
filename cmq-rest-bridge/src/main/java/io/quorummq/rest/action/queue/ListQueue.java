/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Pagination;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists the queues whose names contain the search word, one page at a time. */
public final class ListQueue implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var page = queues.list(Pagination.query(params), Pagination.allNames(params));
        return CompletableFuture.completedStage(Pagination.reply(
                page, "queueList", queue -> members(queue.id(), queue.name().value())));
    }

    @Override
    public Route route(RequestParams params) {
        return Pagination.merged(params, "queueList", "queueName");
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    @Override
    public CmqError failure() {
        return CmqError.LIST_QUEUE_FAILED;
    }

    /** Returns the members that identify a queue in every list of queues. */
    static Map<String, Object> members(String id, String name) {
        var members = new LinkedHashMap<String, Object>();
        members.put("queueId", id);
        members.put("queueName", name);
        return members;
    }
}
