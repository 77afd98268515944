/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A fault that keeps a follower down until the other nodes have purged the log entries that it needs, which forces a
 * snapshot transfer. During the transfer, either the follower or the leader is killed, chosen at random.
 */
final class SnapshotTransferFault implements Fault {
    private static final int BALLAST_MEGABYTES = 16;
    private static final int BALLAST_MEGABYTES_MAX = 256;
    private static final Duration PURGED_MAX = Duration.ofSeconds(100);
    private static final Duration BEGUN_MAX = Duration.ofSeconds(60);
    private static final String INSTALLED = "blocks were fetched";

    @Override
    public String name() {
        return "snapshot-installation";
    }

    @Override
    public String description() {
        return "a follower is down for so long that it needs a snapshot transfer; it or the leader is killed"
                + " during the transfer";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var placement = context.cluster().placement();
        if (context.shard() == 0 || !placement.isPartial()) {
            interruptTransfer(context);
            return;
        }
        // The follower's replica would otherwise be rebuilt on another node while it is down.
        placement.beginMaintenance();
        interruptTransfer(context);
        placement.endMaintenance();
    }

    private static void interruptTransfer(FaultContext context) throws Exception {
        var away = FaultTargetRole.FOLLOWER.pickNode(context);
        var others = context.replicasExcept(away);
        context.markDisruption();
        away.kill();
        context.awaitService();
        var installed = snapshotTransfers(away, context.shard());
        try (var ballast = FillerQueue.create(context)) {
            awaitPurge(context, ballast, others);
            away.start();
            killDuringTransfer(context, away);
            context.awaitHealthy();
            context.awaitService();
        }
        ReplicaAdmin.awaitEqual(context);
        if (snapshotTransfers(away, context.shard()) == installed) {
            throw new FaultFailure("%s rejoined after a long downtime without a snapshot transfer:%n%s"
                    .formatted(away.label(), away.recentOutput()));
        }
    }

    /** Adds data until each of the other nodes has purged its current Raft log segment. */
    private static void awaitPurge(FaultContext context, FillerQueue ballast, List<LocalNode> others) throws Exception {
        var newest = new HashMap<LocalNode, Long>();
        for (var node : others) {
            var segments = NodeFiles.of(node, context.shard()).segments();
            newest.put(node, firstIndex(segments, segments.size() - 1));
        }
        for (int added = 0;
                added < BALLAST_MEGABYTES_MAX && !isPurged(newest, context.shard());
                added += BALLAST_MEGABYTES) {
            ballast.add(BALLAST_MEGABYTES);
        }
        FaultWaits.until(
                context,
                PURGED_MAX,
                "the other nodes have not purged their Raft logs",
                () -> isPurged(newest, context.shard()));
    }

    private static boolean isPurged(Map<LocalNode, Long> newest, int shard) throws IOException {
        for (var node : newest.entrySet()) {
            if (firstIndex(NodeFiles.of(node.getKey(), shard).segments(), 0) <= node.getValue()) {
                return false;
            }
        }
        return true;
    }

    private static long firstIndex(List<Path> segments, int at) {
        return NodeFiles.firstIndex(segments.get(at)).orElseThrow();
    }

    private static void killDuringTransfer(FaultContext context, LocalNode away) throws Exception {
        var begun = FaultWaits.holdsWithin(
                context,
                BEGUN_MAX,
                () -> Files.exists(NodeFiles.of(away, context.shard()).installation()));
        var killed = context.random().nextBoolean() ? away : context.awaitLeader(FaultWaits.RECOVERY_MAX);
        context.note("%s is killed %s"
                .formatted(
                        killed.label(),
                        begun ? "during the snapshot transfer to " + away.label() : "after the snapshot transfer"));
        context.markDisruption();
        killed.kill();
        killed.start();
    }

    private static long snapshotTransfers(LocalNode node, int shard) throws IOException {
        try (var lines = Files.lines(NodeFiles.log(node))) {
            return lines.filter(line -> line.contains("Shard " + shard + ": ") && line.contains(INSTALLED))
                    .count();
        }
    }
}
