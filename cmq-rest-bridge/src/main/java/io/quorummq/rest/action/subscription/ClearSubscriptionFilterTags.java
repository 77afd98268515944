/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.action.Route;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Removes all filter tags from a subscription, which then receives every message. Binding keys are not affected. */
public final class ClearSubscriptionFilterTags implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        return queues.onlyIf(params.precondition())
                .topics()
                .change(
                        params.topicName(),
                        params.subscriptionName(),
                        UnaryOperator.identity(),
                        SubscriptionFilter::withoutTags,
                        Optional.empty())
                .thenApply(changed -> Reply.of(RevisionMember.of(queues, changed.revision())));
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
