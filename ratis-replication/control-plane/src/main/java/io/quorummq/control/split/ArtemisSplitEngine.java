/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.artemis.split.JournalPruner;
import io.quorummq.core.queue.OutboxStatus;
import io.quorummq.replication.artemis.SplitFiles;
import io.quorummq.replication.leadership.LeaderFiles;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Finds the obstacles to a split in the embedded broker, and divides its journals and pages. */
public record ArtemisSplitEngine(int journalFileBytes) implements SplitEngine {
    /** How long the stopping engine waits for its outboxes, and for the transactions of other shards. All clients of the shard wait meanwhile. */
    private static final Duration DRAIN_MAX = Duration.ofSeconds(2);

    private static final int LOGINS_SHOWN_MAX = 10;

    @Override
    public Optional<String> obstacle(ShardSplit split, LeaderContext leader) {
        var stalled = leader.broker().outboxes().waiting().stream()
                .filter(outbox -> outbox.lastError().isPresent())
                .map(OutboxStatus::address)
                .collect(Collectors.toSet());
        return lastingObstacle(split, leader).or(() -> routeObstacle(split, leader, stalled));
    }

    @Override
    public void afterStop(ShardSplit split, LeaderContext leader, Consumer<SplitEngine.Verdict> action) {
        var broker = leader.broker();
        if (split.range().isPresent()) {
            broker.splitCheck().drainTransactions(split.tenant());
        }
        // The routes are checked during the engine's stop, when no client can change them.
        var ofRoutes = new AtomicReference<>(Optional.of("the shard did not stop cleanly"));
        broker.afterLastClient(() -> {
            broker.remote().branches().awaitOutcomes(DRAIN_MAX);
            ofRoutes.set(
                    routeObstacle(split, leader, broker.outboxes().control().drain(split.tenant(), DRAIN_MAX)));
        });
        broker.afterClose(() -> action.accept(new SplitEngine.Verdict(
                lastingObstacle(split, leader).or(ofRoutes::get),
                broker.splitCheck().preparedTransactions(split.tenant()))));
    }

    @Override
    public void prune(LeaderFiles files, JournalPruner pruner) throws Exception {
        SplitFiles.prune(files, journalFileBytes, pruner);
    }

    private static Optional<String> routeObstacle(ShardSplit split, LeaderContext leader, Set<String> waiting) {
        var check = leader.broker().splitCheck();
        return split.range()
                .map(range -> check.crossingRoute(split.tenant(), range)
                        .or(() -> check.waitingCopies(split.tenant(), range, waiting)))
                .orElseGet(() -> check.crossingRoute(split.tenant()));
    }

    @Override
    public ErrorKind obstacleKind(ShardSplit split, LeaderContext leader) {
        return split.range().isPresent() && leader.broker().splitCheck().needsSpreading(split.tenant())
                ? ErrorKind.TENANT_NOT_SPREAD
                : ErrorKind.OTHER;
    }

    /** Describes an obstacle that can also be found after the engine has stopped, when the answer is final. */
    private static Optional<String> lastingObstacle(ShardSplit split, LeaderContext leader) {
        var check = leader.broker().splitCheck();
        var found = split.range().isPresent()
                ? check.obstacle(split.tenant(), split.range().get())
                : check.obstacle(split.tenant());
        if (split.isAutomatic()
                && check.operators().isReducedBy(split.tenant(), split.range().orElse(null))) {
            return Optional.of("the split would cut off an operator from a tenant");
        }
        return found.or(() -> separatedConsumers(split, leader));
    }

    /** A whole tenant takes its logins along. It leaves only operators behind, which a manual split accepts. */
    private static Optional<String> separatedConsumers(ShardSplit split, LeaderContext leader) {
        var consumers = leader.engine().tenants().consumerLogins();
        var logins = split.range()
                .map(range -> consumers.separatedBy(split.tenant(), range))
                .orElseGet(() -> consumers.separatedFromSessionsBy(split.tenant()));
        if (logins.isEmpty() || split.trigger() == ShardSplit.Trigger.CONFIRMED) {
            return Optional.empty();
        }
        var shown = logins.stream().limit(LOGINS_SHOWN_MAX).collect(Collectors.joining(", "))
                + (logins.size() > LOGINS_SHOWN_MAX ? " and " + (logins.size() - LOGINS_SHOWN_MAX) + " more" : "");
        var sessionOwners = consumers.sessionOwners();
        var move = sessionOwners.containsAll(logins)
                ? ""
                : "move the logins along with 'quorummq credential set ID --near NAME', or ";
        var advice = split.isAutomatic() ? "" : "; " + move + "split anyway with --yes";
        var sessions = logins.stream()
                .filter(sessionOwners::contains)
                .findFirst()
                .map(login ->
                        ". Persistent MQTT sessions, such as those of " + login + ", do not move with their login")
                .orElse("");
        return Optional.of("the split would separate these logins from queues or topics that they use: " + shown
                + advice + sessions);
    }
}
