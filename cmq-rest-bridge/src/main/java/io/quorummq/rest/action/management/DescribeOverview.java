/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.Page;
import io.quorummq.core.management.Inventory.QueueSummary;
import io.quorummq.core.management.QueueStatistics;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.ListMerger;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.ReplyMerger;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import io.quorummq.rest.json.JsonValues;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Returns the totals of all queues, and names the queues that need attention. */
public final class DescribeOverview implements Action {
    private static final Duration UNATTENDED = Duration.ofMinutes(5);
    private static final int NAMED_MAX = 10;
    private static final String UNATTENDED_QUEUES = "unattendedQueues";
    private static final String STUCK_QUEUES = "stuckQueues";
    private static final String PAUSED_QUEUES = "pausedQueues";
    private static final String EXPIRING_QUEUES = "expiringQueues";

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var inventory = queues.inventory();
        var all = inventory.queues();
        var now = inventory.now();
        Predicate<QueueSummary> unattended = queue -> isUnattended(queue, now);
        Predicate<QueueSummary> stuck = queue -> queue.delivery().stuckConsumers() > 0;
        Predicate<QueueSummary> paused = queue -> queue.delivery().isPaused();
        Predicate<QueueSummary> expiring = queue -> isExpiring(queue, now);
        return new ResponseBuilder()
                .put("timeMillis", now)
                .put("queues", all.size())
                .put("topics", inventory.topics().size())
                .put("connections", inventory.connections().size())
                .counts(all.stream().map(QueueSummary::counts).reduce(QueueStatistics.NONE, QueueStatistics::plus))
                .put(
                        "stuckConsumers",
                        all.stream()
                                .mapToLong(queue -> queue.delivery().stuckConsumers())
                                .sum())
                .put(UNATTENDED_QUEUES, largest(all, unattended, params))
                .put(STUCK_QUEUES, largest(all, stuck, params))
                .put(PAUSED_QUEUES, largest(all, paused, params))
                .put(EXPIRING_QUEUES, largest(all, expiring, params))
                .put("unattendedQueueCount", all.stream().filter(unattended).count())
                .put("stuckQueueCount", all.stream().filter(stuck).count())
                .put("pausedQueueCount", all.stream().filter(paused).count())
                .put("expiringQueueCount", all.stream().filter(expiring).count())
                .completedReply();
    }

    private static boolean isUnattended(QueueSummary queue, long now) {
        return !queue.delivery().isPaused()
                && queue.counts().consumers() + queue.counts().leased() == 0
                && queue.counts().age(now) >= UNATTENDED.toMillis();
    }

    /** Has the same threshold as the alert QuorumMQRetentionEnding. */
    private static boolean isExpiring(QueueSummary queue, long now) {
        return !queue.retention().isZero()
                && queue.counts().age(now) >= queue.retention().toMillis() * 3 / 4;
    }

    private static List<Object> largest(List<QueueSummary> all, Predicate<QueueSummary> wanted, RequestParams params) {
        return all.stream()
                .filter(wanted)
                .sorted(Comparator.comparingLong(queue -> -queue.counts().messages()))
                .limit(NAMED_MAX)
                .<Object>map(queue -> params.window().isPresent() ? members(queue) : queue.name())
                .toList();
    }

    @Override
    public Route route(RequestParams params) {
        return new Route.Merged((shards, queues, caller) ->
                shards.ask(shard -> new Page.Window(0, NAMED_MAX)).thenApply(parts -> merge(parts.values())));
    }

    /** Describes a named queue to the shard that merges the overview, which ranks it by its backlog. */
    private static Map<String, Object> members(QueueSummary queue) {
        return Map.of("queueName", queue.name(), "messages", queue.counts().messages());
    }

    private static Reply merge(Collection<Map<String, Object>> parts) {
        var members = ReplyMerger.totals(parts);
        for (var list : List.of(UNATTENDED_QUEUES, STUCK_QUEUES, PAUSED_QUEUES, EXPIRING_QUEUES)) {
            members.put(
                    list,
                    parts.stream()
                            .flatMap(part -> JsonValues.objects(part, list).stream())
                            .sorted(ListMerger.byNumber("messages")
                                    .reversed()
                                    .thenComparing(ListMerger.byName("queueName")))
                            .limit(NAMED_MAX)
                            .map(queue -> String.valueOf(queue.get("queueName")))
                            .toList());
        }
        return Reply.of(members);
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
