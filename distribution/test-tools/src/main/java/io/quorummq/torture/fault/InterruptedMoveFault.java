/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.control.protocol.PlacementStatus.MoveEntry;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.PlacementSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A fault that drains a node three times, and each time kills or cuts the power to another participant of a move. The
 * drain must finish after the victim has been restarted.
 */
final class InterruptedMoveFault implements Fault {
    /** Spreads the strikes over the phases of a move. */
    private static final Duration DELAY_MAX = Duration.ofSeconds(1);

    private int interrupted;
    private int missed;

    @Override
    public String name() {
        return "move-interrupted";
    }

    @Override
    public String description() {
        return "during three drains, the target of a move, its shard's leader or the leader of shard 0 is killed or loses power";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.DISKS);
    }

    @Override
    public boolean targetsAnyShard() {
        return false;
    }

    @Override
    public int nodesMin() {
        return PlacementSnapshot.REPLICAS + 1;
    }

    @Override
    public int shardsMin() {
        return 2;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var changes = new PlacementChanges(context);
        for (var participant : Participant.values()) {
            var drained = changes.pickNode();
            changes.perform("draining " + drained, () -> drainAndStrike(context, drained, participant));
            changes.cancelDrain(drained);
            context.awaitHealthy();
        }
    }

    private void drainAndStrike(FaultContext context, LocalNode drained, Participant participant) throws Exception {
        var losesPower = context.random().nextBoolean();
        var delay = context.randomDuration(Duration.ZERO, DELAY_MAX);
        context.cluster().placement().drain(drained);
        var found = awaitMove(context, drained, participant);
        if (found.isEmpty()) {
            context.note("the moves had ended before one could be interrupted");
            missed++;
            return;
        }
        var victim = found.get();
        context.pause(delay);
        context.markDisruption();
        if (losesPower) {
            PowerCutFault.cutPower(List.of(victim));
            victim.disk().remount();
        } else {
            victim.kill();
        }
        interrupted++;
        context.note("%s, %s, %s %d ms after a move was seen"
                .formatted(
                        victim, participant.description, losesPower ? "lost power" : "was killed", delay.toMillis()));
        context.markDisruption();
        context.awaitService();
        context.markDisruption();
        victim.start();
    }

    /** Returns the participant of a running move, or empty if the node has been drained without one being seen. */
    private static Optional<LocalNode> awaitMove(FaultContext context, LocalNode drained, Participant participant)
            throws Exception {
        var victims = new ArrayList<String>();
        FaultWaits.until(context, FaultWaits.RECOVERY_MAX, "no replica has begun to leave " + drained, () -> {
            var snapshot = context.cluster().placement().snapshot();
            var remaining = snapshot.shardsOn(drained.label());
            snapshot.status().running().stream()
                    .filter(move -> drained.label().equals(move.from()) && remaining.contains(move.shard()))
                    .flatMap(move -> participant.of(move, snapshot).stream())
                    .forEach(victims::add);
            return !victims.isEmpty() || remaining.isEmpty();
        });
        return victims.stream().findFirst().map(context.cluster()::node);
    }

    @Override
    public Optional<String> summary() {
        return Optional.of("%d drains were interrupted, %d ended too soon for that".formatted(interrupted, missed));
    }

    /** A node on which a move depends. */
    private enum Participant {
        TARGET("the target") {
            @Override
            Optional<String> of(MoveEntry move, PlacementSnapshot snapshot) {
                return Optional.ofNullable(move.to());
            }
        },
        SHARD_LEADER("the leader of the moving shard") {
            @Override
            Optional<String> of(MoveEntry move, PlacementSnapshot snapshot) {
                return snapshot.leaderOf(move.shard());
            }
        },
        PLANNER("the leader of shard 0") {
            @Override
            Optional<String> of(MoveEntry move, PlacementSnapshot snapshot) {
                return snapshot.leaderOf(0);
            }
        };

        final String description;

        Participant(String description) {
            this.description = description;
        }

        abstract Optional<String> of(MoveEntry move, PlacementSnapshot snapshot);
    }
}
