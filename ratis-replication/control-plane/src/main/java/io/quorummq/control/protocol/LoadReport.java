/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.List;
import java.util.Map;

/**
 * What a node tells the leader of shard 0 about its load. Percentages and rates cover the time since the previous report.
 *
 * @param busyPercent how much of its processors or its CPU quota the node has used
 * @param sparePercent how much more of them it could have used, given the other processes of its machine
 * @param shards the shards of which it is the leader
 */
public record LoadReport(
        long heapBytes, long busyPercent, long sparePercent, boolean isBackingUp, List<ShardLoad> shards) {
    /** The command that requests the report. Only nodes send it. */
    public static final String COMMAND = "load-report";

    /**
     * The load of one shard.
     *
     * @param queues the count that {@code queuesMax} limits
     * @param rate the messages that are enqueued or acknowledged per second
     */
    public record ShardLoad(int shard, long queues, long queuesMax, long connections, long rate) {
        private Map<String, Object> members() {
            return Map.of(
                    "shard", shard, "queues", queues, "queuesMax", queuesMax, "connections", connections, "rate", rate);
        }

        private static ShardLoad of(Json json) {
            return new ShardLoad(
                    Math.toIntExact(json.number("shard")),
                    json.number("queues"),
                    json.number("queuesMax"),
                    json.number("connections"),
                    json.number("rate"));
        }
    }

    public LoadReport {
        shards = List.copyOf(shards);
    }

    /** Returns the sum of the rates of the shards. */
    public long rate() {
        return shards.stream().mapToLong(ShardLoad::rate).sum();
    }

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static LoadReport parse(byte[] bytes) {
        var json = Json.of(Json.parse(bytes));
        return new LoadReport(
                json.number("heapBytes"),
                json.number("busyPercent"),
                json.number("sparePercent"),
                json.bool("backingUp"),
                json.objects("shards").stream().map(ShardLoad::of).toList());
    }

    public byte[] bytes() {
        return Json.bytes(Map.of(
                "heapBytes", heapBytes,
                "busyPercent", busyPercent,
                "sparePercent", sparePercent,
                "backingUp", isBackingUp,
                "shards", shards.stream().map(ShardLoad::members).toList()));
    }
}
