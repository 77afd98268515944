/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.PlacementSnapshot;
import io.quorummq.replication.ReplicationSettings;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options of {@code bench scale}. */
final class ScaleOptions {
    private static final double CPU_MIN = 0.1;
    private static final int ROUNDS_MAX = 1000;
    private static final int SECONDS_MAX = 3600;
    private static final int MESSAGE_BYTES_MAX = 65_536;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description =
                    "Nodes of the measured cluster. If either cluster has more than three, both get an additional shard 0 without load (default: 3)")
    private int nodes = 3;

    @Option(names = "--shards", paramLabel = "N", description = "Shards of the measured cluster (default: 3)")
    private int shards = 3;

    @Option(
            names = "--baseline-nodes",
            paramLabel = "N",
            description = "Nodes of the cluster that it is compared with (default: 3)")
    private int baselineNodes = 3;

    @Option(
            names = "--baseline-shards",
            paramLabel = "N",
            description = "Shards of the cluster that it is compared with (default: 1)")
    private int baselineShards = 1;

    @Option(names = "--cpu", paramLabel = "CORES", description = "CPU quota of each node (default: 0.25)")
    private double cpu = 0.25;

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            description = "Protocol of the clients: core or amqp (default: amqp)")
    private String protocol = "amqp";

    @Option(
            names = "--through",
            paramLabel = "NODE",
            description =
                    "Node that a client connects to: any, for all nodes in turn, or leader, for that of its shard (default: any)")
    private String through = "any";

    @Option(
            names = "--sends",
            paramLabel = "KIND",
            split = ",",
            description = "Comma-separated kinds of producers to measure: streaming or blocking (default: both)")
    private List<String> sends = List.of("streaming", "blocking");

    @Option(names = "--message-size", paramLabel = "BYTES", description = "Message body size in bytes (default: 1024)")
    private int messageBytes = 1024;

    @Option(names = "--rounds", paramLabel = "N", description = "Rounds per cluster and kind of producer (default: 5)")
    private int rounds = 5;

    @Option(names = "--duration", paramLabel = "SECONDS", description = "Measured time of a round (default: 6)")
    private int durationSeconds = 6;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description =
                    "Time for which each cluster is loaded without the quota before the first round (default: 120)")
    private int warmUpSeconds = 120;

    @Mixin
    private LocalClusterOptions clusters = new LocalClusterOptions();

    @Option(names = "--json", description = "Print the report as a JSON object")
    private boolean isJson;

    /** Throws {@link IllegalArgumentException} if an option is invalid or this machine cannot limit CPU time. */
    ScaleSettings settings() {
        var baseline = size("--baseline-", baselineNodes, baselineShards);
        var measured = size("--", nodes, shards);
        var processors = Runtime.getRuntime().availableProcessors();
        if (!(cpu >= CPU_MIN && cpu * Math.max(nodes, baselineNodes) < processors)) {
            throw new IllegalArgumentException(
                    "--cpu=%s, allowed: at least %s, and less than this machine's %d cores for all nodes of a cluster together"
                            .formatted(cpu, CPU_MIN, processors));
        }
        requireOneOf("--protocol", protocol, "core", "amqp");
        requireOneOf("--through", through, "any", "leader");
        sends.forEach(kind -> requireOneOf("--sends", kind, "streaming", "blocking"));
        BenchSettings.checkRange("--message-size", messageBytes, BenchMessageStamp.BYTES, MESSAGE_BYTES_MAX);
        BenchSettings.checkRange("--rounds", rounds, 1, ROUNDS_MAX);
        BenchSettings.checkRange("--duration", durationSeconds, 1, SECONDS_MAX);
        BenchSettings.checkRange("--warm-up", warmUpSeconds, 0, SECONDS_MAX);
        FaultPrerequisite.PROCESSORS.missing().ifPresent(reason -> {
            throw new IllegalArgumentException(
                    reason
                            + ": bench scale needs Linux and write access to the cpu controller of its control group, usually as root");
        });
        return new ScaleSettings(
                baseline,
                measured,
                cpu,
                BenchTarget.Protocol.valueOf(protocol.toUpperCase(Locale.ROOT)),
                through.equals("leader"),
                sends.stream()
                        .distinct()
                        .map(kind -> ScaleSettings.Sends.valueOf(kind.toUpperCase(Locale.ROOT)))
                        .toList(),
                messageBytes,
                rounds,
                Duration.ofSeconds(durationSeconds),
                Duration.ofSeconds(warmUpSeconds),
                clusters.settings());
    }

    boolean isJson() {
        return isJson;
    }

    private ScaleSettings.ClusterSize size(String prefix, int nodeCount, int shardCount) {
        // With more than three nodes, shard 0 is created in addition.
        var idleShards = Math.max(nodes, baselineNodes) > PlacementSnapshot.REPLICAS ? 1 : 0;
        BenchSettings.checkRange(prefix + "nodes", nodeCount, 1, LocalCluster.NODES_MAX);
        BenchSettings.checkRange(prefix + "shards", shardCount, 1, ReplicationSettings.SHARDS_MAX - idleShards);
        return new ScaleSettings.ClusterSize(nodeCount, shardCount);
    }

    private static void requireOneOf(String option, String value, String... allowed) {
        if (!List.of(allowed).contains(value)) {
            throw new IllegalArgumentException(option + "=" + value + ", allowed: " + String.join(", ", allowed));
        }
    }
}
