/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.replication.ReplicationSettings;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options of {@code bench queues}. */
final class QueuesOptions {
    private static final int QUEUES_MIN = 100;
    private static final int QUEUES_MAX = 100_000;
    private static final int SHARD_QUEUES_MIN = 50;

    private static final int SHARDS_MAX = ReplicationSettings.SHARDS_MAX;

    @Option(names = "--queues", paramLabel = "N", description = "Number of queues to create (default: 50000)")
    private int queues = 50_000;

    @Option(names = "--shard-queues", paramLabel = "N", description = "Number of queues per shard (default: 10000)")
    private int shardQueues = 10_000;

    @Option(names = "--kills", paramLabel = "N", description = "Number of failovers (default: 1)")
    private int kills = 1;

    /** Until the leaders are spread, one node may hold all queues. */
    @Mixin
    private LocalClusterOptions clusters = new LocalClusterOptions("4g");

    @Option(names = "--json", description = "Print the report as a JSON object")
    private boolean isJson;

    /** Throws {@link IllegalArgumentException} if an option is invalid. */
    QueuesBenchmark.Settings settings() {
        BenchSettings.checkRange("--queues", queues, QUEUES_MIN, QUEUES_MAX);
        var fewest = Math.max(SHARD_QUEUES_MIN, Math.ceilDiv(queues, SHARDS_MAX));
        BenchSettings.checkRange("--shard-queues", shardQueues, fewest, queues / 2);
        BenchSettings.checkRange("--kills", kills, 1, FailoverOptions.KILLS_MAX);
        return new QueuesBenchmark.Settings(queues, shardQueues, kills, clusters.settings());
    }

    boolean isJson() {
        return isJson;
    }
}
