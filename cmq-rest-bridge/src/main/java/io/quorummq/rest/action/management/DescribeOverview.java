/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Inventory.QueueSummary;
import io.quorummq.core.management.QueueStatistics;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletionStage;

/** Returns the totals of all queues, and the queues that have a backlog but no consumers. */
public final class DescribeOverview implements Action {
    private static final Duration UNATTENDED = Duration.ofMinutes(5);
    private static final int NAMED_MAX = 10;

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var inventory = queues.inventory();
        var all = inventory.queues();
        var now = inventory.now();
        var unattended = all.stream()
                .filter(queue -> queue.counts().consumers() + queue.counts().leased() == 0
                        && queue.counts().age(now) >= UNATTENDED.toMillis())
                .sorted(Comparator.comparingLong(queue -> -queue.counts().messages()))
                .limit(NAMED_MAX)
                .map(QueueSummary::name)
                .toList();
        return new ResponseBuilder()
                .put("timeMillis", now)
                .put("queues", all.size())
                .put("topics", inventory.topics().size())
                .put("connections", inventory.connections().size())
                .counts(all.stream().map(QueueSummary::counts).reduce(QueueStatistics.NONE, QueueStatistics::plus))
                .put("unattendedQueues", unattended)
                .completedReply();
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
