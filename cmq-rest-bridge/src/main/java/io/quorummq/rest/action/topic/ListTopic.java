/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.topic.Topic;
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

/** Lists, with pagination, the topics whose names contain the search word. */
public final class ListTopic implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var page = queues.topics().list(Pagination.query(params), Pagination.allNames(params));
        return CompletableFuture.completedStage(Pagination.reply(page, "topicList", ListTopic::members));
    }

    @Override
    public Route route(RequestParams params) {
        return Pagination.merged(params, "topicList", "topicName");
    }

    private static Map<String, Object> members(Topic topic) {
        var members = new LinkedHashMap<String, Object>();
        members.put("topicId", topic.id());
        members.put("topicName", topic.name().value());
        return members;
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
