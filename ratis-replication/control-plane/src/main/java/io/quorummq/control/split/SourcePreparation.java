/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.protocol.SplitCopyReport;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.queue.OutboxStatus;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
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
    private static final Logger LOG = LoggerFactory.getLogger(SourcePreparation.class);

    /** How long a majority that is ready waits for nodes that are not copying. Those get a snapshot later. */
    private static final Duration ABSENCE_MAX = Duration.ofSeconds(3);

    /** How long the stopping engine waits for its outboxes. All clients of the shard wait meanwhile. */
    private static final Duration DRAIN_MAX = Duration.ofSeconds(2);

    private static final int LOGINS_SHOWN_MAX = 10;

    private final ShardSplit split;
    private final Shard source;
    private final LeaderContext leader;
    private final CopyPoll poll;
    private final LongSupplier nanoTicker;
    private OptionalLong readySince = OptionalLong.empty();
    private boolean isOver;

    /** The obstacle among the routes, which is found during the engine's stop, when no client can change them. */
    private volatile Optional<String> finalRouteObstacle = Optional.of("the shard did not stop cleanly");

    SourcePreparation(ShardSplit split, Shard source, LeaderContext leader, PeerClient peers, LongSupplier nanoTicker)
            throws IOException {
        this.split = split;
        this.source = source;
        this.leader = leader;
        this.poll = new CopyPoll(split, peers);
        this.nanoTicker = nanoTicker;
        // This node's layout may still show a split that the shard has decided.
        isOver = SplitRecord.read(leader.files())
                .filter(last -> last.split().number() >= split.number())
                .isPresent();
    }

    /** Describes why the running engine's shard cannot be split as planned, if there is a reason. */
    static Optional<String> obstacle(ShardSplit split, Shard source, LeaderContext leader) {
        if (!hasFounders(source, split)) {
            return Optional.of("the nodes of shard " + source.name() + " are being changed");
        }
        var stalled = leader.broker().outboxes().waiting().stream()
                .filter(outbox -> outbox.lastError().isPresent())
                .map(OutboxStatus::address)
                .collect(Collectors.toSet());
        return lastingObstacle(split, leader).or(() -> routeObstacle(split, leader, stalled));
    }

    private static Optional<String> routeObstacle(ShardSplit split, LeaderContext leader, Set<String> waiting) {
        var check = leader.broker().splitCheck();
        return split.range()
                .map(range -> check.crossingRoute(split.tenant(), range)
                        .or(() -> check.waitingCopies(split.tenant(), range, waiting)))
                .orElseGet(() -> check.crossingRoute(split.tenant()));
    }

    /** Describes an obstacle that can also be found after the engine has stopped, when the answer is final. */
    private static Optional<String> lastingObstacle(ShardSplit split, LeaderContext leader) {
        var check = leader.broker().splitCheck();
        var found = split.range().isPresent()
                ? check.obstacle(split.tenant(), split.range().get())
                : check.obstacle(split.tenant());
        return found.or(() -> separatedConsumers(split, leader));
    }

    /** A whole tenant takes its logins along. It leaves only operators behind, which a manual split accepts. */
    private static Optional<String> separatedConsumers(ShardSplit split, LeaderContext leader) {
        var consumers = leader.broker().broker().tenants().orElseThrow().consumerLogins();
        var logins = split.range()
                .map(range -> consumers.separatedBy(split.tenant(), range))
                .orElseGet(() -> split.isAutomatic()
                        ? consumers.separatedBy(split.tenant())
                        : consumers.separatedFromSessionsBy(split.tenant()));
        if (logins.isEmpty() || split.trigger() == ShardSplit.Trigger.CONFIRMED) {
            return Optional.empty();
        }
        var shown = logins.stream().limit(LOGINS_SHOWN_MAX).collect(Collectors.joining(", "))
                + (logins.size() > LOGINS_SHOWN_MAX ? " and " + (logins.size() - LOGINS_SHOWN_MAX) + " more" : "");
        var advice = split.isAutomatic()
                ? ""
                : "; move the logins along with 'quorummq credential set ID --near NAME', or split anyway with --yes";
        var sessions = logins.stream()
                .filter(consumers.sessionOwners()::contains)
                .findFirst()
                .map(login ->
                        ". Persistent MQTT sessions, such as those of " + login + ", do not move with their login")
                .orElse("");
        return Optional.of("the split would separate these logins from queues or topics that they consume: " + shown
                + advice + sessions);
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

    /** Takes the next step if it is due. Must be called periodically, from one thread. */
    void advance() throws IOException {
        if (isOver) {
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
            var obstacle = obstacle(split, source, leader);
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
        leader.broker().afterLastClient(() -> {
            var waiting = leader.broker().outboxes().control().drain(split.tenant(), DRAIN_MAX);
            finalRouteObstacle = routeObstacle(split, leader, waiting);
        });
        leader.broker().afterClose(this::prepare);
        BackgroundTasks.logFailure(
                source.raft().leaderRole().resign(), "stopping shard " + source.name() + " for a split");
    }

    private void prepare() {
        var check = leader.broker().splitCheck();
        try {
            var obstacle = lastingObstacle(split, leader).or(() -> finalRouteObstacle);
            if (obstacle.isPresent()) {
                cancel(obstacle.get());
                return;
            }
            new SplitRecord(
                            split.at(SplitStep.PREPARED),
                            leader.leadership().term(),
                            source.clock().millis(),
                            check.preparedTransactions(split.tenant()),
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
