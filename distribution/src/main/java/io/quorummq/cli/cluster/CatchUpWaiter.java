/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdmissionResponse;
import io.quorummq.control.protocol.ClusterClient;
import io.quorummq.control.protocol.ClusterException;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.core.thread.Poller;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;

/** Waits until an admitted node has caught up and become a voting member, and prints its progress. */
final class CatchUpWaiter {
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

    private final ClusterClient client;
    private final Poller poller;
    private final PrintWriter out;
    private String printed = "";

    CatchUpWaiter(ClusterClient client, Poller poller, PrintWriter out) {
        this.client = client;
        this.poller = poller;
        this.out = out;
    }

    /** Returns whether the node caught up within the time limit. */
    boolean await(AdmissionResponse admitted, Duration limit) throws InterruptedException {
        return poller.until(limit, PAUSE, () -> {
            var line = progress(admitted);
            if (line.isEmpty()) {
                out.println(admitted.node() + " has caught up");
            } else if (!line.equals(printed)) {
                out.println(admitted.node() + ": " + line);
                out.flush();
                printed = line;
            }
            return line.isEmpty();
        });
    }

    /** Returns a progress description, or an empty string once the node has caught up. */
    private String progress(AdmissionResponse admitted) {
        ClusterStatus status;
        try {
            status = client.call(AdminCommands.status(false).withTimeout(ANSWER_MAX));
        } catch (ClusterException e) {
            // A leader change may be in progress.
            return "status unavailable: " + e.getMessage();
        }
        var member = status.shards().get(0).replicas().stream()
                .filter(replica -> replica.uuid().equals(admitted.member().toString()))
                .findFirst();
        if (member.isEmpty()) {
            return "waiting for the node to be started";
        }
        if (!member.get().isUpToDate()) {
            return line(member.get());
        }
        return status.shards().stream()
                .skip(1)
                .flatMap(shard -> progress(shard, admitted.node()).stream())
                .findFirst()
                .orElse("");
    }

    /** A data shard lists the node's lost replica until it is rebuilt. Other shards do not list the node. */
    private static Optional<String> progress(ShardStatus shard, String node) {
        var prefix = "shard " + shard.shard() + ": ";
        if (shard.replicas().isEmpty()) {
            return Optional.of(prefix + "status unavailable");
        }
        return shard.replicas().stream()
                .filter(replica -> replica.id().equals(node) && !replica.isUpToDate())
                .findFirst()
                .map(replica -> prefix + line(replica));
    }

    private static String line(ReplicaStatus replica) {
        return replica.lagEntries() < 0
                ? replica.state()
                : replica.state() + ", " + ClusterReportPrinter.number(replica.lagEntries()) + " entries behind";
    }
}
