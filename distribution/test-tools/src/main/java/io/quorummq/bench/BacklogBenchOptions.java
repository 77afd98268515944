/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options of {@code bench backlog}. */
final class BacklogBenchOptions {
    private static final int MESSAGES_MAX = 1_000_000_000;
    private static final int MESSAGE_BYTES_MAX = 65_536;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "Number of messages in the queue at the last step (default: 100000000)")
    private long messages = 100_000_000;

    @Option(names = "--message-size", paramLabel = "BYTES", description = "Message body size in bytes (default: 100)")
    private int messageBytes = 100;

    @Mixin
    private LocalClusterOptions clusters = new LocalClusterOptions();

    @Option(names = "--json", description = "Print the report as a JSON object")
    private boolean isJson;

    /** Throws {@link IllegalArgumentException} if an option is invalid or the disk is too small. */
    BacklogBenchmark.Settings settings() {
        return settings(clusters.usableDiskBytes());
    }

    BacklogBenchmark.Settings settings(long usableDiskBytes) {
        BenchSettings.checkRange("--messages", messages, BacklogBenchmark.FIRST_STEP, MESSAGES_MAX);
        BenchSettings.checkRange("--message-size", messageBytes, BenchMessageStamp.BYTES, MESSAGE_BYTES_MAX);
        var template = clusters.settings();
        template.requireDiskSpace(usableDiskBytes, 1, messages, messageBytes);
        return new BacklogBenchmark.Settings(messages, messageBytes, template);
    }

    boolean isJson() {
        return isJson;
    }
}
