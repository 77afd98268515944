/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.SplitCopyReport;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the source shard's leader does for one split during one term. When the copies are nearly current, it stops its
 * engine, writes "prepared" and gives up leadership. The end of the term guarantees that nothing of that engine is
 * written later, and leaves every decision to {@link SplitActivation}, whether or not this leader crashes.
 */
final class SourcePreparation {
    /** Is rejected if the source shard's leader finds the split impossible. */
    static final CommandType<NodeCopies.PlanRequest, Empty> CHECK = CommandType.reading(
            "split-check", Target.SHARD_LEADER, NodeCopies.PlanRequest.class, Empty.class, Duration.ofMinutes(5));

    private static final Logger LOG = LoggerFactory.getLogger(SourcePreparation.class);

    /** How long a majority that is ready waits for nodes that are not copying. Those get a snapshot later. */
    private static final Duration ABSENCE_MAX = Duration.ofSeconds(3);

    private final ShardSplit split;
    private final Shard source;
    private final LeaderContext leader;
    private final SplitEngine engine;
    private final CopyPoll poll;
    private final LongSupplier nanoTicker;
    private OptionalLong readySince = OptionalLong.empty();
    private boolean isOver;

    SourcePreparation(
            ShardSplit split,
            Shard source,
            LeaderContext leader,
            SplitEngine engine,
            PeerClient peers,
            LongSupplier nanoTicker)
            throws IOException {
        this.split = split;
        this.source = source;
        this.leader = leader;
        this.engine = engine;
        this.poll = new CopyPoll(split, peers);
        this.nanoTicker = nanoTicker;
        // This node's layout may still show a split that the shard has decided.
        isOver = SplitRecord.read(leader.files())
                .filter(last -> last.split().number() >= split.number())
                .isPresent();
    }

    /** Describes why the running engine's shard cannot be split as planned, if there is a reason. */
    static Optional<PeerRejectedException> obstacle(
            ShardSplit split, Shard source, LeaderContext leader, SplitEngine engine) {
        if (!hasFounders(source, split)) {
            return Optional.of(new PeerRejectedException("the nodes of shard " + source.name() + " are being changed"));
        }
        return engine.obstacle(split, leader)
                .map(reason -> new PeerRejectedException(engine.obstacleKind(split, leader), reason));
    }

    /** Returns whether the shard has a replica on each founder of the split, and no others unless it is shard 0. */
    private static boolean hasFounders(Shard source, ShardSplit split) {
        return source.number() == 0
                ? source.members().containsAll(split.founders())
                : labels(source.members()).equals(labels(split.founders()));
    }

    private static Set<String> labels(List<Member> members) {
        return members.stream().map(Member::label).collect(Collectors.toSet());
    }

    boolean isFor(ShardSplit planned, LeaderContext serving) {
        return split.equals(planned) && leader.equals(serving);
    }

    /**
     * Takes the next step if it is due. Must be called periodically, from one thread.
     *
     * @param nodes the members of the cluster, or none if they are unknown
     */
    void advance(List<Member> nodes) throws IOException {
        if (isOver) {
            return;
        }
        if (!nodes.isEmpty() && split.founders().stream().noneMatch(nodes::contains)) {
            isOver = true;
            cancel("the cluster has been restored or promoted since the split began");
            return;
        }
        poll.refresh();
        var reports = poll.reports();
        var failed =
                reports.stream().filter(report -> !report.failure().isEmpty()).findAny();
        if (failed.isPresent()) {
            isOver = true;
            cancel("node " + failed.get().node() + " failed to copy the files: "
                    + failed.get().failure());
        } else if (areReady(reports) || !hasFounders(source, split)) {
            var obstacle = obstacle(split, source, leader, engine).map(Throwable::getMessage);
            isOver = true;
            if (obstacle.isPresent()) {
                cancel(obstacle.get());
            } else {
                stopEngine();
            }
        }
    }

    private boolean areReady(List<SplitCopyReport> reports) {
        if (reports.size() < split.majority() || !reports.stream().allMatch(SplitCopyReport::isReady)) {
            readySince = OptionalLong.empty();
            return false;
        }
        var now = nanoTicker.getAsLong();
        readySince = OptionalLong.of(readySince.orElse(now));
        return reports.size() == split.founders().size() || now - readySince.getAsLong() >= ABSENCE_MAX.toNanos();
    }

    private void stopEngine() {
        LOG.info("Stopping shard {} to move {} to shard {}", source.name(), split.subject(), split.target());
        engine.afterStop(split, leader, this::prepare);
        BackgroundTasks.logFailure(source.raft().resign(), "stopping shard " + source.name() + " for a split");
    }

    private void prepare(SplitEngine.Verdict verdict) {
        try {
            var obstacle = verdict.obstacle();
            if (obstacle.isPresent()) {
                cancel(obstacle.get());
                return;
            }
            new SplitRecord(
                            split.at(SplitStep.PREPARED),
                            leader.files().term(),
                            source.clock().millis(),
                            verdict.transactions(),
                            "")
                    .write(leader.files());
        } catch (IOException e) {
            LOG.info(
                    "Shard {} lost its leader during a split, which the next leader continues: {}",
                    source.name(),
                    e.getMessage());
        }
    }

    private void cancel(String reason) throws IOException {
        LOG.warn("Cancelling the split of {} from shard {}: {}", split.subject(), source.name(), reason);
        SplitRecord.cancelled(split, reason).write(leader.files());
    }
}
