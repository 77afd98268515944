/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.queue.Queues;
import io.quorummq.core.topic.Topic;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Pages;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists, with pagination, the topics whose names contain the search word. */
public final class ListTopic implements Action {
    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        var page = queues.topics().list(Pages.query(params));
        return CompletableFuture.completedStage(Pages.reply(page, "topicList", ListTopic::members));
    }

    private static Map<String, Object> members(Topic topic) {
        var members = new LinkedHashMap<String, Object>();
        members.put("topicId", topic.id());
        members.put("topicName", topic.name().value());
        return members;
    }

    @Override
    public boolean onlyReads() {
        return true;
    }
}
