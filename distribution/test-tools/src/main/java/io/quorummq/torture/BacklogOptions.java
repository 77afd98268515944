/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.torture.fault.BacklogSize;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of the fault-injection test that set the size of the message backlog that the
 * fault {@code many-queues} builds.
 */
final class BacklogOptions {
    private static final Pattern SIZE = Pattern.compile("([0-9]{1,9})([KMG]?)");
    private static final int QUEUES_MAX = 10_000;
    private static final long QUEUE_BYTES_MAX = 1L << 40;
    private static final long BODY_BYTES_MAX = 1L << 20;

    @Option(
            names = "--backlog-queues",
            paramLabel = "N",
            description = "Number of queues that the many-queues fault fills (default: 12)")
    private int queues = BacklogSize.DEFAULT.queues();

    @Option(
            names = "--backlog-queue-size",
            paramLabel = "SIZE",
            description = "Total size of the message bodies in each backlog queue, in bytes or with the suffix K, M"
                    + " or G (default: 25M)")
    private @Nullable String queueSize;

    @Option(
            names = "--backlog-bodies",
            paramLabel = "SIZE",
            split = ",",
            description = "Comma-separated body sizes that the messages of each backlog queue cycle through"
                    + " (default: 50K)")
    private @Nullable List<String> bodies;

    /**
     * Returns the backlog size. Throws an {@code IllegalArgumentException} that names the option if a value is not
     * allowed.
     */
    BacklogSize size() {
        if (queues < 1 || queues > QUEUES_MAX) {
            throw new IllegalArgumentException("--backlog-queues=" + queues + ", allowed: 1 to " + QUEUES_MAX);
        }
        return new BacklogSize(
                queues,
                queueSize == null
                        ? BacklogSize.DEFAULT.queueBytes()
                        : bytes("--backlog-queue-size", queueSize, 1, QUEUE_BYTES_MAX),
                bodies == null
                        ? BacklogSize.DEFAULT.bodyBytes()
                        : bodies.stream().map(BacklogOptions::bodyBytes).toList());
    }

    private static int bodyBytes(String text) {
        return (int) bytes("--backlog-bodies", text, BacklogSize.BODY_BYTES_MIN, BODY_BYTES_MAX);
    }

    private static long bytes(String option, String text, long min, long max) {
        var size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
        if (size.matches()) {
            var bytes = Long.parseLong(size.group(1))
                    << (10 * List.of("", "K", "M", "G").indexOf(size.group(2)));
            if (bytes >= min && bytes <= max) {
                return bytes;
            }
        }
        throw new IllegalArgumentException(
                "%s=%s, allowed: %d to %d bytes, as a number or with K, M or G".formatted(option, text, min, max));
    }
}
