/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Management.DeadLetterGroup;
import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.concurrent.CompletionStage;

/** Lists dead letters grouped by their current queue, their source queue and the reason. */
public final class DescribeDeadLetters implements Action {

    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        var listing = Listing.of(params, queues.inventory());
        return queues.management()
                .deadLetters()
                .thenApply(all -> listing.page(
                                "groupList", all.groups(), DescribeDeadLetters::words, DescribeDeadLetters::members)
                        .put(
                                "msgCount",
                                all.groups().stream()
                                        .mapToLong(DeadLetterGroup::count)
                                        .sum())
                        .flag("counting", all.isCounting())
                        .reply());
    }

    private static String words(DeadLetterGroup group) {
        return String.join(
                " ", group.queue(), group.cause().sourceQueue(), group.cause().reason());
    }

    private static Members members(DeadLetterGroup group) {
        return new Members()
                .put("queueName", group.queue())
                .cause(group.cause())
                .put("count", group.count())
                .put("firstMillis", group.first())
                .put("lastMillis", group.last());
    }

    @Override
    public boolean onlyReads() {
        return true;
    }
}
