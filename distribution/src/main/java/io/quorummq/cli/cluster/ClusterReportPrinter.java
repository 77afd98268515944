/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.output.Terminal;
import io.quorummq.cli.output.TextTable;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.ClusterFeatureLevels;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.control.protocol.VerifyReport;
import io.quorummq.control.protocol.VerifyReport.ReplicaReport;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.peer.ClusterIds;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Prints the cluster status and verification reports as human-readable text. */
final class ClusterReportPrinter {
    private static final List<String> HEADING =
            List.of("NODE", "ADDRESS", "ROLE", "APPLIED", "FSYNCED", "LAG ENTRIES", "LAG BYTES", "CLOCK", "STATE");
    private static final int HASH_CHARACTERS_MAX = 16;

    private ClusterReportPrinter() {}

    /** Prints the status. A terminal is told about going back only while an upgrade is in progress. */
    static void print(ClusterStatus status, Terminal terminal, PrintWriter out) {
        out.println("cluster " + ClusterIds.shortForm(status.cluster()));
        var levels = status.levels();
        out.println(level(levels));
        if (!terminal.isPresent() || !levels.heldBackBy().isEmpty() || levels.inForce() != ReplicatedFeatureLevel.OWN) {
            out.println("going back: " + downgradeStatus(status));
        }
        for (var shard : status.shards()) {
            out.println(heading(shard));
            var rows = new ArrayList<List<String>>();
            rows.add(HEADING);
            shard.replicas().forEach(replica -> rows.add(row(replica)));
            table(rows, out);
        }
        var standby = status.standby();
        if (standby != null) {
            out.println(String.format(
                    Locale.ROOT,
                    "standby: %.1f s and %,d bytes behind, %d of %d nodes following",
                    standby.seconds(),
                    standby.bytes(),
                    standby.following(),
                    standby.nodes()));
        }
        if (!status.hasLeader()) {
            out.println("A shard without a leader needs a majority of its replicas. " + Shard.RECOVERY_HINT);
        }
        status.warnings().forEach(warning -> out.println("warning: " + warning));
    }

    private static String level(ClusterFeatureLevels levels) {
        var behind = levels.heldBackBy().stream()
                .map(node ->
                        node + " (" + number(levels.nodes().getOrDefault(node, ClusterFeatureLevels.UNKNOWN)) + ")")
                .toList();
        return "level " + levels.inForce() + (behind.isEmpty() ? "" : ", held back by " + String.join(", ", behind));
    }

    private static String downgradeStatus(ClusterStatus status) {
        var levels = status.levels();
        var inForce = levels.inForce();
        // A replica without contact to a leader may have missed an increase of the feature level.
        if (status.shards().get(0).leader() == null) {
            return "not known while nobody leads";
        }
        if (!status.awaitedShards().isEmpty()) {
            return "still possible to a version of level " + inForce + ", until every shard serves";
        }
        if (levels.highestCommonLevel() > inForce) {
            return "too late, every node is upgraded and new formats are about to be written";
        }
        if (!levels.heldBackBy().isEmpty()) {
            return "still possible to a version of level " + inForce + ", until the last node is upgraded";
        }
        return "not possible to a version below level " + inForce + ", which cannot read what is written now";
    }

    static void print(VerifyReport report, PrintWriter out) {
        for (var shard : report.shards()) {
            out.println("shard " + shard.shard() + " at index " + shard.index());
            var rows = new ArrayList<List<String>>();
            rows.add(List.of("NODE", "HASH", "STATE"));
            shard.replicas().forEach(one -> rows.add(List.of(one.id(), abbreviate(one.hash()), one.state())));
            table(rows, out);
            for (var one : shard.replicas()) {
                damage(one, out);
            }
        }
        out.println(report.isAgreed() ? "all replicas agree" : "the replicas do not agree");
    }

    private static void damage(ReplicaReport replica, PrintWriter out) {
        replica.damage().forEach(line -> out.println("damage on " + replica.id() + ": " + line));
    }

    private static String heading(ShardStatus shard) {
        var leader = shard.leader();
        return "shard " + shard.shard() + (leader == null ? ": no leader" : ": leader " + leader) + ", term "
                + shard.term();
    }

    private static List<String> row(ReplicaStatus replica) {
        return List.of(
                replica.id(),
                replica.address(),
                replica.role(),
                number(replica.applied()),
                number(replica.fsynced()),
                number(replica.lagEntries()),
                number(replica.lagBytes()),
                ahead(replica.clockAheadSeconds()),
                replica.state());
    }

    static String number(long number) {
        return number < 0 ? "?" : String.format(Locale.ROOT, "%,d", number);
    }

    private static String ahead(@Nullable Double seconds) {
        return seconds == null ? "?" : String.format(Locale.ROOT, "%+.1f s", seconds);
    }

    private static String abbreviate(String hash) {
        return hash.isEmpty() ? "?" : hash.substring(0, Math.min(hash.length(), HASH_CHARACTERS_MAX));
    }

    private static void table(List<List<String>> rows, PrintWriter out) {
        new TextTable(rows).lines(column -> false).forEach(line -> out.println("  " + line));
    }
}
