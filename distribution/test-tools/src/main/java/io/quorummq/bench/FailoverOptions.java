/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options of {@code bench failover}. */
final class FailoverOptions {
    static final int KILLS_MAX = 100;
    private static final int IDLE_QUEUES_MIN = 100;
    private static final int IDLE_QUEUES_MAX = 100_000;
    private static final int MESSAGES_MIN = 1000;
    private static final int MESSAGES_MAX = 1_000_000_000;
    private static final int QUEUES_MAX = 1000;
    private static final int MESSAGE_BYTES_MAX = 65_536;

    /** A follower has started its warm-up by this time. */
    private static final int SETTLE_SECONDS_MIN = 3;

    @Option(names = "--kills", paramLabel = "N", description = "Number of leader kills in each case (default: 5)")
    private int kills = 5;

    @Option(
            names = "--idle-queues",
            paramLabel = "N",
            description = "Number of empty queues in the second case; 0 skips the case (default: 10000)")
    private int idleQueues = 10_000;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "Number of waiting messages in the third case; 0 skips the case (default: 10000000)")
    private long messages = 10_000_000;

    @Option(
            names = "--dead-letters",
            paramLabel = "N",
            description = "Add a case with N dead letters, 100 from each queue")
    private int deadLetters;

    @Option(
            names = "--plugin",
            paramLabel = "CLASS",
            description = "Repeat the second case with this plugin of the installation, without settings")
    private String plugin = "";

    @Option(names = "--queues", paramLabel = "N", description = "Number of queues that hold the messages (default: 30)")
    private int queues = 30;

    @Option(names = "--message-size", paramLabel = "BYTES", description = "Message body size in bytes (default: 100)")
    private int messageBytes = 100;

    @Option(
            names = "--settle",
            paramLabel = "S",
            description = "Seconds for which the cluster is left idle before each kill (default: 10)")
    private int settleSeconds = 10;

    @Option(
            names = "--election-timeout",
            paramLabel = "MS",
            description = "Time after which an unresponsive leader is replaced, in milliseconds (default: 500)")
    private int electionTimeout = 500;

    @Mixin
    private LocalClusterOptions clusters = new LocalClusterOptions();

    @Option(names = "--json", description = "Print the report as a JSON object")
    private boolean isJson;

    /** Throws {@link IllegalArgumentException} if an option is invalid or the disk is too small. */
    FailoverBenchmark.Settings settings() {
        return settings(clusters.usableDiskBytes());
    }

    FailoverBenchmark.Settings settings(long usableDiskBytes) {
        BenchSettings.checkRange("--kills", kills, 1, KILLS_MAX);
        checkZeroOrRange("--idle-queues", idleQueues, IDLE_QUEUES_MIN, IDLE_QUEUES_MAX);
        checkZeroOrRange("--messages", messages, MESSAGES_MIN, MESSAGES_MAX);
        checkZeroOrRange("--dead-letters", deadLetters, DeadLetters.PER_QUEUE, IDLE_QUEUES_MAX * DeadLetters.PER_QUEUE);
        if (deadLetters % DeadLetters.PER_QUEUE != 0) {
            throw new IllegalArgumentException(
                    "--dead-letters=" + deadLetters + ", allowed: a multiple of " + DeadLetters.PER_QUEUE);
        }
        BenchSettings.checkRange("--queues", queues, 1, QUEUES_MAX);
        BenchSettings.checkRange("--message-size", messageBytes, BenchMessageStamp.BYTES, MESSAGE_BYTES_MAX);
        BenchSettings.checkRange("--settle", settleSeconds, SETTLE_SECONDS_MIN, 3600);
        BenchSettings.checkRange("--election-timeout", electionTimeout, 100, 60_000);
        if (!plugin.matches("[\\w.]*") || (!plugin.isEmpty() && idleQueues == 0)) {
            throw new IllegalArgumentException(
                    "--plugin=" + plugin + ", allowed: a class name, and not with --idle-queues=0");
        }
        var template = clusters.settings();
        template.requireDiskSpace(
                usableDiskBytes, FailoverBenchmark.NODES, Math.max(messages, deadLetters), messageBytes);
        return new FailoverBenchmark.Settings(
                kills,
                idleQueues,
                plugin,
                messages,
                deadLetters,
                queues,
                messageBytes,
                Duration.ofSeconds(settleSeconds),
                electionTimeout,
                template);
    }

    private static void checkZeroOrRange(String option, long value, long least, long most) {
        if (value != 0 && (value < least || value > most)) {
            throw new IllegalArgumentException(option + "=" + value + ", allowed: 0, or " + least + " to " + most);
        }
    }

    boolean isJson() {
        return isJson;
    }
}
