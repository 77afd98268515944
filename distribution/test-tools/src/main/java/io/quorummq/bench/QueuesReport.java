/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The results of {@code bench queues}, as tables or as JSON.
 *
 * @param sampled the number of queues that were sent to and received from
 * @param heapBytes the live heap of each node before the failover
 */
record QueuesReport(int queues, int sampled, List<ShardQueues> shards, Map<String, Long> heapBytes, List<Step> steps)
        implements ClusterReport {
    QueuesReport {
        shards = List.copyOf(shards);
        heapBytes = Collections.unmodifiableMap(new TreeMap<>(heapBytes));
        steps = List.copyOf(steps);
    }

    @Override
    public void print(PrintWriter out) {
        out.println("shard  leader   queues");
        for (var shard : shards) {
            out.printf(Locale.ROOT, "%5d  %-6s %,8d%n", shard.shard(), shard.leader(), shard.queues());
        }
        out.println();
        out.println("node  live heap MB");
        heapBytes.forEach((node, bytes) -> out.printf(Locale.ROOT, "%-5s %,12d%n", node, bytes >> 20));
        out.println();
        out.println("step                          ms");
        for (var step : steps) {
            out.printf(Locale.ROOT, "%-22s %,9d%n", step.name(), step.time().toMillis());
        }
        out.println();
        out.printf(
                Locale.ROOT,
                "%,d queues of one tenant on %d shards; all are listed, and a sample of %d delivered its messages%n",
                queues,
                shards.size(),
                sampled);
        out.flush();
    }

    @Override
    public void printJson(PrintWriter out) throws IOException {
        try (var json = JsonReport.JSON.createGenerator(out)) {
            json.writeStartObject();
            json.writeNumberField("queues", queues);
            json.writeNumberField("sampledQueues", sampled);
            json.writeArrayFieldStart("shards");
            for (var shard : shards) {
                json.writeStartObject();
                json.writeNumberField("shard", shard.shard());
                json.writeStringField("leader", shard.leader());
                json.writeNumberField("queues", shard.queues());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeObjectFieldStart("liveHeapBytes");
            for (var heap : heapBytes.entrySet()) {
                json.writeNumberField(heap.getKey(), heap.getValue().longValue());
            }
            json.writeEndObject();
            json.writeArrayFieldStart("steps");
            for (var step : steps) {
                json.writeStartObject();
                json.writeStringField("step", step.name());
                json.writeNumberField("millis", step.time().toMillis());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        out.println();
        out.flush();
    }

    /** The number of queues in a shard's engine, including the broker's own. */
    record ShardQueues(int shard, String leader, int queues) {}

    /** How long one step of the benchmark took. */
    record Step(String name, Duration time) {}
}
