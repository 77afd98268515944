/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterClient;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.control.protocol.SplitCopyReport;
import io.quorummq.control.protocol.SplitStatus;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.core.thread.Poller;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;

/** Prints the progress of a shard split until it has ended. The split does not depend on this process. */
record SplitFollower(ClusterClient client, Poller poller, PrintWriter out) {

    private static final Duration POLL_PERIOD = Duration.ofMillis(200);
    private static final int FAILED_POLLS_MAX = 300;
    private static final int PERCENT_STEP = 5;

    /** Describes a split that has been planned or has just started. */
    static String plan(SplitStatus split) {
        var bytes = split.copies().stream()
                .mapToLong(SplitCopyReport::totalBytes)
                .max()
                .orElse(0);
        var nodes = split.copies().stream().map(SplitCopyReport::node).toList();
        return "tenant " + split.subject() + " from shard " + split.source() + " to the new shard " + split.target()
                + "; " + ((bytes >> 20) + 1) + " MB will be copied on " + (nodes.size() > 1 ? "each of " : "")
                + String.join(", ", nodes);
    }

    /** Returns the final state of the split, or empty if another split has replaced it before it was seen. */
    Optional<SplitStatus> follow(SplitStatus started) throws InterruptedException {
        var printed = "";
        while (true) {
            var now = poll();
            if (now.number() > started.number()) {
                return Optional.empty();
            }
            if (now.number() == started.number()) {
                if (now.step().hasEnded()) {
                    return Optional.of(now);
                }
                var line = progress(now);
                if (!line.isEmpty() && !line.equals(printed)) {
                    out.println(line);
                    printed = line;
                }
            }
        }
    }

    private SplitStatus poll() throws InterruptedException {
        for (var failures = 1; ; failures++) {
            poller.sleep(POLL_PERIOD);
            try {
                return client.call(Call.of(AdminCommands.SHARD_SPLIT_STATUS));
            } catch (ClusterException e) {
                if (failures == FAILED_POLLS_MAX) {
                    throw e;
                }
            }
        }
    }

    private static String progress(SplitStatus split) {
        if (split.step() == SplitStep.PREPARED) {
            return "Shard " + split.source() + " is paused while the nodes complete their copies";
        }
        if (split.step() == SplitStep.DONE) {
            return "Starting shards " + split.source() + " and " + split.target();
        }
        return split.copies().isEmpty()
                ? ""
                : split.copies().stream()
                        .map(SplitFollower::progress)
                        .collect(Collectors.joining(", ", "Copying: ", ""));
    }

    private static String progress(SplitCopyReport copy) {
        var percent = copy.isReady() ? 100 : 100 * copy.copiedBytes() / Math.max(1, copy.totalBytes());
        return copy.node() + " " + percent / PERCENT_STEP * PERCENT_STEP + "%";
    }
}
