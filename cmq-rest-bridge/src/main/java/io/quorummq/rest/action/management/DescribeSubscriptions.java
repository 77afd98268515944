/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.Permission;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.topic.CmqTopicService;
import io.quorummq.core.topic.PushStatus;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionOwner;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.ListMerger;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.action.Route;
import io.quorummq.rest.action.subscription.GetSubscriptionAttributes;
import java.util.Comparator;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Lists the CMQ subscriptions of one topic or of all topics, with their filters, backlogs and last errors. */
public final class DescribeSubscriptions implements Action {
    private static final String LIST = "subscriptionList";
    private static final Comparator<Subscription> ORDER = Comparator.comparing(
                    (Subscription one) -> one.topic().value(), String.CASE_INSENSITIVE_ORDER)
            .thenComparing(one -> one.name().value(), String.CASE_INSENSITIVE_ORDER);

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var listing = ListRequest.of(params, queues.inventory());
        var onlyFailing = params.flag("failing").orElse(0) == 1;
        var withWaiting = params.flag("waiting").orElse(0) == 1;
        Predicate<PushStatus> isTroubled = status ->
                status.state() == PushStatus.State.FAILING || (withWaiting && status.awaitsFirstSuccess(listing.now()));
        var allowed = new AllowedMember(queues, params);
        var owner = params.text("owner");
        var topics = queues.topics();
        var candidates = params.text("topicName").isPresent()
                ? topics.subscriptions(topics.get(params.topicName()))
                : topics.visibleSubscriptions();
        var all = candidates.stream()
                .filter(subscription ->
                        owner.isEmpty() || owner.equals(subscription.owner().map(SubscriptionOwner::id)))
                .filter(subscription -> !onlyFailing
                        || topics.holdReason(subscription).isPresent()
                        || topics.pushStatus(subscription).filter(isTroubled).isPresent())
                .sorted(ORDER)
                .toList();
        return listing.page(
                        LIST,
                        all,
                        one -> searchText(topics, one),
                        one -> allowed.of(
                                members(queues, one),
                                AllowedMember.CHANGE,
                                rights -> topics.controls(one)
                                        && rights.onTopic(one.topic().value()).contains(Permission.RECEIVE)))
                .completedReply();
    }

    @Override
    public Route route(RequestParams params) {
        return params.text("topicName").isPresent()
                ? Route.toTopic(params)
                : ListRequest.merged(
                        params,
                        LIST,
                        () -> ListMerger.byName("topicName").thenComparing(ListMerger.byName("subscriptionName")));
    }

    private static String searchText(CmqTopicService topics, Subscription subscription) {
        return String.join(
                " ",
                subscription.topic().value(),
                subscription.name().value(),
                topics.endpointOf(subscription),
                subscription.owner().map(SubscriptionOwner::id).orElse(""));
    }

    private static ResponseBuilder members(CmqQueueService queues, Subscription subscription) {
        var members =
                new ResponseBuilder().put("topicName", subscription.topic().value());
        GetSubscriptionAttributes.members(queues.topics(), subscription).forEach(members::put);
        RevisionMember.of(queues, subscription.revision()).forEach(members::put);
        return members;
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
