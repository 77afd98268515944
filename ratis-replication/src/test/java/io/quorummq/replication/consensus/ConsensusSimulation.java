/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.store.SimulatedDisk;
import io.quorummq.replication.store.StoreFailureException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * A deterministic simulation of three replicas and a model of their expected files. Each step applies one small action
 * or fault, chosen from a seed.
 */
final class ConsensusSimulation implements SimulatedRaft.Events {
    static final int SIZE = 3;

    private static final int LAST_STEPS_MAX = 60;
    private static final int HEALING_ROUNDS_MAX = 3000;

    private final SplittableRandom random;
    private final SimulatedRaft raft;
    private final List<SimulatedReplica> replicas = new ArrayList<>();
    private final List<Action> actions = new ArrayList<>();
    private final int weights;
    private final SimulationInvariants promises = new SimulationInvariants();

    private final ArrayDeque<String> lastSteps = new ArrayDeque<>();
    private long steps;

    /** An action that may be applied to a replica, with its relative probability. */
    private record Action(String name, int weight, ReplicaAction happening) {}

    private interface ReplicaAction {
        void to(SimulatedReplica replica) throws IOException;
    }

    ConsensusSimulation(long seed) {
        random = new SplittableRandom(seed);
        raft = new SimulatedRaft(SIZE, random, this);
        for (int i = 0; i < SIZE; i++) {
            replicas.add(new SimulatedReplica(i, this, raft, random));
        }
        declareActions();
        weights = actions.stream().mapToInt(Action::weight).sum();
        replicas.forEach(this::start);
    }

    /**
     * Declares the actions. Faults are rarer in some runs than in others, so that logs grow longer and more work is in
     * flight when a fault occurs.
     */
    private void declareActions() {
        int often = 8 << random.nextInt(4);
        addActionForLiveReplica("write", 13 * often, replica -> replica.broker().write());
        addActionForLiveReplica("submit", 13 * often, SimulatedReplica::submitWaiting);
        addActionForLiveReplica(
                "replicate", 25 * often, replica -> raft.replicate(replica.number, other(replica), upTo(6)));
        addActionForLiveReplica("flush", 15 * often, replica -> raft.flush(replica.number));
        addActionForLiveReplica("commit", 10 * often, replica -> raft.commit(replica.number));
        addActionForLiveReplica("apply", 25 * often, SimulatedReplica::applyOne);
        addActionForLiveReplica("callback", 13 * often, SimulatedReplica::runCallback);
        addActionForLiveReplica("event", 10 * often, SimulatedReplica::runEvent);
        addActionForLiveReplica("read", 3 * often, replica -> replica.broker().read());
        addActionForLiveReplica("late", 2 * often, SimulatedReplica::deliverLate);
        addActionForLiveReplica("verify", often, SimulatedReplica::verify);
        addActionForLiveReplica("checkpoint", 2 * often, SimulatedReplica::beginCheckpoint);
        addActionForLiveReplica("background", 5 * often, SimulatedReplica::runBackground);
        addActionForLiveReplica("purge", 2 * often, SimulatedReplica::purge);
        addActionForLiveReplica("install", 10 * often, replica -> replica.install(replicas.get(other(replica))));
        addActionForLiveReplica("tick", often, SimulatedReplica::tick);
        addActionForLiveReplica("time out", 3 * often, this::electIfLeaderless);
        actions.add(new Action("check", often / 4, this::checkIfUpToDate));
        actions.add(new Action("start", 8 * often, this::startIfDead));
        addActionForLiveReplica(
                "elect", 4, replica -> promises.count("elected", raft.elect(replica.number, random.nextBoolean())));
        addActionForLiveReplica("lose", 2, SimulatedReplica::lose);
        addActionForLiveReplica("cut off", 4, replica -> raft.setCutOff(replica.number, true));
        addActionForLiveReplica("reconnect", 8, replica -> raft.setCutOff(replica.number, false));
        addActionForLiveReplica(
                "die at a step", 3, replica -> replica.disk.cutPowerAt(replica.disk.steps() + upTo(30)));
        addActionForLiveReplica(
                "error at a step",
                1,
                replica -> replica.disk.failAt(replica.disk.steps() + upTo(30), "Input/output error"));
        addActionForLiveReplica("disk full", 1, replica -> replica.disk.setFull(true));
        addActionForLiveReplica("room again", 8, replica -> replica.disk.setFull(false));
        addActionForLiveReplica("die", 1, this::die);
        addActionForLiveReplica(
                "all die",
                1,
                replica -> replicas.stream().filter(SimulatedReplica::isAlive).forEach(this::die));
    }

    private void electIfLeaderless(SimulatedReplica replica) {
        if (replicas.stream().noneMatch(each -> raft.member(each.number).leads())) {
            promises.count("elected", raft.elect(replica.number, false));
        }
    }

    private int upTo(int most) {
        return 1 + random.nextInt(most);
    }

    private void startIfDead(SimulatedReplica replica) {
        if (!replica.isAlive()) {
            start(replica);
        }
    }

    private void addActionForLiveReplica(String name, int weight, ReplicaAction happening) {
        actions.add(new Action(name, weight, replica -> {
            if (replica.isAlive()) {
                happening.to(replica);
            }
        }));
    }

    private int other(SimulatedReplica replica) {
        return (replica.number + 1 + random.nextInt(SIZE - 1)) % SIZE;
    }

    long steps() {
        return steps;
    }

    SimulationInvariants promises() {
        return promises;
    }

    List<String> lastSteps() {
        return List.copyOf(lastSteps);
    }

    SimulatedReplica replica(int number) {
        return replicas.get(number);
    }

    /** Makes the disks report a successful fsync of these paths without performing it. */
    void lieAboutFsync(Predicate<String> paths) {
        replicas.forEach(replica -> replica.disk.lieAboutFsync(paths));
    }

    void step() throws IOException {
        int dice = random.nextInt(weights);
        int chosen = 0;
        while (dice >= actions.get(chosen).weight()) {
            dice -= actions.get(chosen++).weight();
        }
        perform(actions.get(chosen), replicas.get(random.nextInt(SIZE)));
    }

    private void perform(Action action, SimulatedReplica replica) throws IOException {
        steps++;
        if (lastSteps.size() == LAST_STEPS_MAX) {
            lastSteps.removeFirst();
        }
        lastSteps.add(steps + " " + action.name() + " " + replica.number);
        try {
            action.happening().to(replica);
        } catch (SimulatedDisk.PowerCut | SimulatedReplica.HaltedError end) {
            promises.require(
                    replicas.stream().anyMatch(SimulatedReplica::hasEnded), () -> "an end without a cause: " + end);
        }
        crashEndedReplicas();
        promises.throwIfViolated();
    }

    private void crashEndedReplicas() {
        for (var replica : replicas) {
            if (replica.hasEnded()) {
                replica.unexplainedEnd().ifPresent(reason -> {
                    throw new AssertionError("replica " + replica.number + " halted: " + reason);
                });
                die(replica);
            }
        }
    }

    private void die(SimulatedReplica replica) {
        promises.count("deaths", true);
        replica.die(random.nextInt(3) > 0);
    }

    private void start(SimulatedReplica replica) {
        if (random.nextInt(4) == 0) {
            replica.disk.cutPowerAt(replica.disk.steps() + 1 + random.nextInt(40));
        }
        try {
            replica.start();
        } catch (SimulatedDisk.PowerCut again) {
            promises.count("deaths while starting", true);
            replica.die(random.nextInt(3) > 0);
        } catch (StoreFailureException failed) {
            promises.require(
                    replica.disk.hasFailed(), () -> "replica " + replica.number + " does not start: " + failed);
            replica.die(random.nextInt(3) > 0);
        } catch (IOException e) {
            throw new AssertionError("replica " + replica.number + " does not start: " + e, e);
        }
    }

    /**
     * Stops injecting faults, and checks that all replicas eventually have all data and keep it through a power
     * failure.
     */
    void healAndCheck() throws IOException {
        heal();
        for (var replica : replicas) {
            promises.checkUpToDate(replica);
            replica.die(true);
            replica.start();
        }
        heal();
        replicas.forEach(promises::checkUpToDate);
    }

    private void heal() throws IOException {
        for (var replica : replicas) {
            raft.setCutOff(replica.number, false);
            replica.disk.setFull(false);
            replica.disk.cutPowerAt(Long.MAX_VALUE);
            replica.disk.failAt(Long.MAX_VALUE, "");
            if (replica.isAlive() && replica.disk.hasFailed()) {
                replica.die(true); // Otherwise the replica would learn of the lost write only at its next checkpoint.
            }
        }
        for (int round = 0; round < HEALING_ROUNDS_MAX; round++) {
            for (var replica : replicas) {
                heal(replica);
            }
            if (healed()) {
                return;
            }
        }
        throw new AssertionError("the replicas do not come together again: "
                + replicas.stream()
                        .map(replica ->
                                replica.store().applied() + (replica.store().redoing() ? " redoing" : ""))
                        .toList()
                + " " + raft);
    }

    private void heal(SimulatedReplica replica) throws IOException {
        if (!replica.isAlive()) {
            replica.start();
        }
        if (replicas.stream().noneMatch(each -> raft.member(each.number).leads())) {
            raft.elect(replica.number, true);
        }
        replica.submitWaiting();
        for (int i = 1; i < SIZE; i++) {
            raft.replicate(replica.number, (replica.number + i) % SIZE, 50);
        }
        raft.flush(replica.number);
        raft.commit(replica.number);
        while (replica.applyOne()) {
            // Apply all committed entries.
        }
        replica.runCallback();
        replica.runEvent();
        replica.runBackground();
        replica.beginCheckpoint();
        replica.install(replicas.get(other(replica)));
        crashEndedReplicas();
        promises.throwIfViolated();
    }

    private boolean healed() {
        int last = raft.committed().size() - 1;
        return last >= 0
                && replicas.stream()
                        .allMatch(replica -> replica.isAlive()
                                && replica.files().isPresent()
                                && replica.store().applied().index() == last)
                && replicas.stream()
                                .filter(each -> raft.member(each.number).leads()
                                        && raft.member(each.number).last() == last)
                                .count()
                        == 1;
    }

    private void checkIfUpToDate(SimulatedReplica replica) {
        if (replica.isAlive()
                && replica.files().isPresent()
                && replica.store().applied().index() == raft.committed().size() - 1) {
            promises.count("checks", true);
            promises.checkUpToDate(replica);
        }
    }

    Instant wall() {
        return Instant.ofEpochMilli(1_000_000 + steps);
    }

    long nanos() {
        return steps * 1_000_000;
    }

    boolean runs(Object process) {
        return replicas.stream().anyMatch(replica -> replica.runs(process));
    }

    @Override
    public void committed(long index, SimulatedRaft.SimulatedEntry logged) {
        promises.committed(index, logged);
    }

    @Override
    public void lost(int member) {
        promises.count("leaderships lost", true);
        replicas.get(member).notLeader();
    }
}
