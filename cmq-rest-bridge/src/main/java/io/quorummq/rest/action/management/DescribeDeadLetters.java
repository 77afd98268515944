/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.Page;
import io.quorummq.core.management.QueueManagement.DeadLetterGroup;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.ListMerger;
import io.quorummq.rest.action.Pagination;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Lists dead letters grouped by their current queue, their source queue and the reason. */
public final class DescribeDeadLetters implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var listing = ListRequest.of(params, queues.inventory());
        var allowed = new AllowedMember(queues, params);
        return queues.management()
                .deadLetters()
                .thenApply(all -> listing.page(
                                "groupList",
                                Pagination.after(params)
                                        .map(after -> Page.following(after, all.groups(), DescribeDeadLetters::key))
                                        .orElse(all.groups()),
                                DescribeDeadLetters::searchText,
                                group -> allowed.ofDeadLetters(
                                        members(group),
                                        group.queue(),
                                        group.cause().sourceQueue()))
                        .put(
                                "msgCount",
                                all.groups().stream()
                                        .mapToLong(DeadLetterGroup::count)
                                        .sum())
                        .flag("counting", all.isCounting())
                        .reply());
    }

    @Override
    public Route route(RequestParams params) {
        return ListRequest.merged(
                params,
                "groupList",
                () -> Pagination.after(params).isPresent()
                        ? ListMerger.byKey("queueName", "sourceQueue", "reason")
                        : ListMerger.byNumber("count").reversed().thenComparing(ListMerger.byKey("sourceQueue")));
    }

    private static String key(DeadLetterGroup group) {
        return Pagination.key(List.of(
                group.queue(), group.cause().sourceQueue(), group.cause().reason()));
    }

    private static String searchText(DeadLetterGroup group) {
        return String.join(
                " ", group.queue(), group.cause().sourceQueue(), group.cause().reason());
    }

    private static ResponseBuilder members(DeadLetterGroup group) {
        var failures = new ResponseBuilder();
        group.failures().forEach((kind, count) -> failures.put(kind.label(), count));
        return new ResponseBuilder()
                .put("queueName", group.queue())
                .cause(group.cause())
                .put("count", group.count())
                .put("firstMillis", group.first())
                .put("lastMillis", group.last())
                .put("failures", failures.map());
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
