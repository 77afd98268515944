/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A fault that sends to one shard as fast as possible until it has compacted its journal. The shards share each node's heap, CPU and disk, but the others must keep their leaders.
 */
final class ShardFloodFault implements Fault {
    private static final String PAGED = "flood-paged";
    private static final String CHURNED = "flood-churned";
    private static final String KEPT = "flood-kept";
    private static final List<String> QUEUES = List.of(PAGED, CHURNED, KEPT);
    private static final int CHURNING_CLIENTS = 8;
    private static final Duration COMPACTION_MAX = Duration.ofMinutes(3);
    private static final Duration CLEAR_PERIOD = Duration.ofSeconds(2);
    private static final String COMPACTED = "Finished compacting on journal";

    /** Artemis reports a compaction only in its debug log. */
    private static final String LOGGING = """

        logger.compaction.name = org.apache.activemq.artemis.core.journal.impl.JournalImpl
        logger.compaction.level = DEBUG
        """;

    private final Duration length;

    ShardFloodFault(Duration length) {
        this.length = length;
    }

    @Override
    public String name() {
        return "flood-shard";
    }

    @Override
    public String description() {
        return "one shard is flooded for " + length.toSeconds()
                + " s and until it has compacted its journal; no other shard may hold an election";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public int shardsMin() {
        return 2;
    }

    @Override
    public boolean acceptsCompanion() {
        return false;
    }

    @Override
    public void prepare(LocalCluster cluster) throws IOException {
        for (var node : cluster.nodes()) {
            Files.writeString(node.home().resolve("etc/log4j2.properties"), LOGGING, StandardOpenOption.APPEND);
        }
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var before = context.cluster().shards().terms();
        context.markDisruption();
        try (var admin = new QueueAdmin(context, context.loginOn(context.shard()))) {
            for (var queue : QUEUES) {
                admin.perform("create " + queue, cmq -> cmq.createQueue(queue, Map.of()));
            }
            flood(context, admin);
            admin.deleteAll(QUEUES);
        }
        context.awaitService();
        context.awaitHealthy();
        var after = context.cluster().shards().terms();
        for (var shard = 0; shard < before.size(); shard++) {
            if (shard != context.shard() && !after.get(shard).equals(before.get(shard))) {
                context.reportLimitViolation("the term of shard %d rose from %d to %d while shard %d was flooded"
                        .formatted(shard, before.get(shard), after.get(shard), context.shard()));
            }
        }
    }

    private void flood(FaultContext context, QueueAdmin admin) throws Exception {
        var leader = FaultTargetRole.LEADER.pickNode(context);
        var earlier = compactions(leader);
        var begun = System.nanoTime();
        try (var flood = new FloodingProducers()) {
            flood.add(admin.cmq(), PAGED);
            for (var i = 0; i < CHURNING_CLIENTS; i++) {
                flood.addJournalChurn(admin.cmq(), CHURNED, KEPT);
            }
            FaultWaits.until(
                    context, length.plus(COMPACTION_MAX), "the flooded shard has not compacted its journal", () -> {
                        context.pause(CLEAR_PERIOD);
                        // The backlog would otherwise fill the disks.
                        admin.perform("clear " + PAGED, cmq -> cmq.clearQueue(PAGED));
                        return System.nanoTime() - begun >= length.toNanos() && compactions(leader) > earlier;
                    });
            context.note("%d messages, %d compactions on %s"
                    .formatted(flood.accepted(), compactions(leader) - earlier, leader));
        }
    }

    private static long compactions(LocalNode node) throws IOException {
        try (var lines = Files.lines(NodeFiles.log(node))) {
            return lines.filter(line -> line.contains(COMPACTED)).count();
        }
    }
}
