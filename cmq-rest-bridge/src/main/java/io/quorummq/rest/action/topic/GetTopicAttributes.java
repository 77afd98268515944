/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.action.Route;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Returns a topic's attributes and the number of its messages that subscribers have not consumed yet. */
public final class GetTopicAttributes implements Action {
    /**
     * Fixed values that CMQ reports: how long it tries to push a message, and a request quota, which QuorumMQ does not
     * enforce.
     */
    private static final int RETENTION_SECONDS = 86_400;

    private static final int REQUESTS_PER_SECOND = 5000;

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var topics = queues.topics();
        var topic = topics.get(params.topicName());
        var members = new LinkedHashMap<String, Object>();
        members.put("topicName", topic.name().value());
        members.put("topicId", topic.id());
        members.put("filterType", topic.filterType().number());
        members.put("maxMsgSize", topic.maxMessageBytes());
        members.put("msgRetentionSeconds", RETENTION_SECONDS);
        members.put("trace", topic.trace() ? 1 : 0);
        if (topics.isCounting(topic.name())) {
            members.put("counting", 1);
        }
        members.put("msgCount", topics.count(topic));
        members.put("createTime", topic.created().getEpochSecond());
        members.put("lastModifyTime", topic.modified().getEpochSecond());
        members.putAll(RevisionMember.of(queues, topic.revision()));
        members.put("qps", REQUESTS_PER_SECOND);
        members.put("createUin", 0);
        members.put("tags", List.of());
        return CompletableFuture.completedStage(Reply.of(members));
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
