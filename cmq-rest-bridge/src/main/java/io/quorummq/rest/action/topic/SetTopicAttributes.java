/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/** Updates a topic's maximum message size and whether tracing is enabled. The other attributes cannot be changed. */
public final class SetTopicAttributes implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.onlyIf(params.precondition())
                .topics()
                .set(params.topicName(), params.integer("maxMsgSize"), params.flag("trace"))
                .thenApply(topic -> Reply.of(RevisionMember.of(queues, topic.revision())));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toTopic(params);
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
