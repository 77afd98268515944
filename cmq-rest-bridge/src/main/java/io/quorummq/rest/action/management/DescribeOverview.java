/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Counts;
import io.quorummq.core.management.Inventory.QueueFigures;
import io.quorummq.core.queue.Queues;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletionStage;

/** Returns the totals of all queues, and the queues that have a backlog but no consumers. */
public final class DescribeOverview implements Action {
    private static final Duration UNATTENDED = Duration.ofMinutes(5);
    private static final int NAMED_MAX = 10;

    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        var inventory = queues.inventory();
        var all = inventory.queues();
        var now = inventory.now();
        var unattended = all.stream()
                .filter(queue -> queue.counts().consumers() + queue.counts().leased() == 0
                        && queue.counts().age(now) >= UNATTENDED.toMillis())
                .sorted(Comparator.comparingLong(queue -> -queue.counts().messages()))
                .limit(NAMED_MAX)
                .map(QueueFigures::name)
                .toList();
        return new Members()
                .put("timeMillis", now)
                .put("queues", all.size())
                .put("topics", inventory.topics().size())
                .put("connections", inventory.connections().size())
                .counts(all.stream().map(QueueFigures::counts).reduce(Counts.NONE, Counts::plus))
                .put("unattendedQueues", unattended)
                .answer();
    }

    @Override
    public boolean onlyReads() {
        return true;
    }
}
