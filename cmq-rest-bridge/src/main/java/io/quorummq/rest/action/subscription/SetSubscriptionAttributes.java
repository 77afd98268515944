/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.action.Route;
import java.util.concurrent.CompletionStage;

/**
 * Updates the subscription attributes given in the request and leaves the others unchanged. The protocol cannot be
 * changed.
 */
public final class SetSubscriptionAttributes implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var filter = FilterParams.filter(params, NativeRequests.labelLimits(params));
        var clearsTags = params.flag("clearFilterTags").orElse(0) == 1;
        if (clearsTags && filter.isPresent()) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "clearFilterTags", 1, "either this parameter or a new filter, but not both");
        }
        return queues.onlyIf(params.precondition())
                .topics()
                .change(
                        params.topicName(),
                        params.subscriptionName(),
                        target -> TargetParams.withChanges(target, params),
                        now -> clearsTags ? now.withoutTags() : filter.orElse(now),
                        params.text("owner"))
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
