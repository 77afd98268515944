/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.topic;

import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.concurrent.CompletionStage;

/** Changes the greatest message that a topic takes, and whether it has a trace; all else of it is fixed. */
public final class SetTopicAttributes implements Action {
    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        return queues.topics()
                .set(params.topicName(), params.integer("maxMsgSize"), params.flag("trace"))
                .thenApply(topic -> Reply.done());
    }
}
