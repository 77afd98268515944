/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options of {@code bench split}. */
final class SplitOptions {
    private static final int MEGABYTES_MAX = 100 << 10;
    private static final int QUEUES_MAX = 1000;
    private static final int MESSAGE_BYTES_MAX = 65_536;
    /** Three nodes, each with the backlog and its copy. */
    private static final int COPIES = 6;

    @Option(
            names = "--backlog",
            paramLabel = "MB",
            description = "Total size of the message bodies in the backlog (default: 5120)")
    private int megabytes = 5120;

    @Option(names = "--queues", paramLabel = "N", description = "Number of queues that hold the backlog (default: 30)")
    private int queues = 30;

    @Option(names = "--message-size", paramLabel = "BYTES", description = "Message body size in bytes (default: 1024)")
    private int messageBytes = 1024;

    @Option(
            names = "--election-timeout",
            paramLabel = "MS",
            description = "Time after which an unresponsive leader is replaced, in milliseconds (default: 1500)")
    private int electionTimeout = 1500;

    @Mixin
    private LocalClusterOptions clusters = new LocalClusterOptions();

    @Option(names = "--json", description = "Print the report as a JSON object")
    private boolean isJson;

    /** Throws {@link IllegalArgumentException} if an option is invalid or the disk is too small. */
    SplitBenchmark.Settings settings() {
        BenchSettings.checkRange("--backlog", megabytes, 1, MEGABYTES_MAX);
        BenchSettings.checkRange("--queues", queues, 1, QUEUES_MAX);
        BenchSettings.checkRange("--message-size", messageBytes, BenchMessageStamp.BYTES, MESSAGE_BYTES_MAX);
        BenchSettings.checkRange("--election-timeout", electionTimeout, 100, 60_000);
        var template = clusters.settings();
        var room = (template.parent().toFile().getUsableSpace() >> 20) / COPIES;
        if (megabytes > room) {
            throw new IllegalArgumentException(
                    "--backlog=%d, allowed: at most %d, because the disk of %s must hold %d copies"
                            .formatted(megabytes, room, template.parent(), COPIES));
        }
        return new SplitBenchmark.Settings(
                ((long) megabytes << 20) / messageBytes, queues, messageBytes, electionTimeout, template);
    }

    boolean isJson() {
        return isJson;
    }
}
