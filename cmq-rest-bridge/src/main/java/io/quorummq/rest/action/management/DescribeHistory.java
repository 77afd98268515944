/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.Page;
import io.quorummq.core.management.ActivityHistory;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import io.quorummq.rest.json.JsonValues;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Returns the counts of one queue, or of all queues together, during the last hour. */
public final class DescribeHistory implements Action {
    private static final String LIST = "sampleList";

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var inventory = queues.inventory();
        var samples = params.text("queueName").map(inventory::history).orElseGet(inventory::history);
        return new ResponseBuilder()
                .put(LIST, samples.stream().map(DescribeHistory::members).toList())
                .completedReply();
    }

    @Override
    public Route route(RequestParams params) {
        if (params.text("queueName").isPresent()) {
            return Route.toAnyQueue(params);
        }
        return new Route.Merged((shards, queues, caller) -> shards.ask(shard -> new Page.Window(0, Integer.MAX_VALUE))
                .thenApply(parts -> Reply.of(
                        LIST,
                        SampleMerger.merge(parts.values().stream()
                                .map(part -> JsonValues.objects(part, LIST))
                                .toList()))));
    }

    private static Map<String, Object> members(ActivityHistory.Sample sample) {
        var counts = sample.counts();
        return new ResponseBuilder()
                .put(SampleMerger.TIME, sample.timeMillis())
                .put("visible", counts.visible())
                .put("leased", counts.leased())
                .put("delayed", counts.delayed())
                .put("addedTotal", counts.added())
                .put("acknowledgedTotal", counts.acknowledged())
                .put("deadLetteredTotal", counts.deadLettered())
                .map();
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
