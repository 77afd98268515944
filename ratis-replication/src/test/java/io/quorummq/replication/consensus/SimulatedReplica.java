/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.leadership.LeaderRole;
import io.quorummq.replication.leadership.LeadershipControl;
import io.quorummq.replication.leadership.LogSink;
import io.quorummq.replication.leadership.LogWriter;
import io.quorummq.replication.leadership.LogWriterLimits;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import io.quorummq.replication.state.StoreState;
import io.quorummq.replication.store.SimulatedDisk;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreFailureException;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.time.ClusterClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * One process of a simulated cluster. It wires the production state machine, files, leader role and log writer as a
 * node does, on top of a simulated disk and a simulated Raft group. The test takes the place of every thread.
 */
final class SimulatedReplica implements LogSink, LeadershipControl {
    static final StoreSettings SETTINGS = new StoreSettings(64, 3);
    static final LogWriterLimits LIMITS = new LogWriterLimits(1400, 120, 3, 2000, 0, 2_000_000_000L);

    final int number;
    private final ConsensusSimulation world;
    private final SimulatedRaft raft;
    private final RandomGenerator random;
    private final SimulatedBroker broker;
    SimulatedDisk disk = new SimulatedDisk();
    private @Nullable ProcessState process;
    private final SimulatedSnapshotTransfer installation;
    private boolean beside;

    /** The in-memory state that is lost when the process dies. */
    private final class ProcessState extends NoopGroupEventListener {
        final List<ManualExecutorService> threads = new ArrayList<>();
        final ManualExecutorService callbacks = thread();
        final ManualExecutorService events = thread();
        final List<LogWriter> writers = new ArrayList<>();
        final Map<Long, CompletableFuture<Outcome>> pending = new HashMap<>();
        final ArrayDeque<DelayedEntry> late = new ArrayDeque<>();
        final StoreState state = new StoreState(disk, SETTINGS, this::thread);
        final ClusterClock clock = new ClusterClock(InstantSource.fixed(world.wall()), world::nanos);
        final LogRecovery recovery;
        final FileStateMachine machine;
        final LeaderRole leaderRole;

        @Nullable
        String halted;

        boolean opened;

        ProcessState(RaftLogValidator.Extent log) {
            recovery = new LogRecovery("0", state, log, () -> member().last());
            machine = new FileStateMachine(
                    "0",
                    state,
                    clock,
                    (code, reason, cause) -> {
                        halted = halted == null ? reason : halted;
                        throw new HaltedError(reason, cause);
                    },
                    recovery,
                    ClientId.randomId(),
                    this);
            var around =
                    new LogWriter.WriterEnvironment("0", SimulatedReplica.this, clock::millis, world::nanos, callbacks);
            leaderRole = new LeaderRole(
                    "0",
                    new UUID(0, number),
                    SimulatedReplica.this,
                    broker,
                    (term, onFenced) -> {
                        clock.lead();
                        var writer = new LogWriter(term, LIMITS, around, onFenced, InertThread::new);
                        writers.add(writer);
                        return writer;
                    },
                    events);
        }

        private ManualExecutorService thread() {
            var thread = new ManualExecutorService();
            threads.add(thread);
            return thread;
        }

        @Override
        public void leaderReady(long term) {
            leaderRole.onReady(term);
        }

        @Override
        public void leadershipLost() {
            leaderRole.onLost(member().term());
            clock.follow();
            pending.values().forEach(reply -> reply.completeExceptionally(new IOException("not the leader")));
            pending.clear();
        }
    }

    /** An entry whose arrival in the log is delayed. */
    private record DelayedEntry(ByteBuffer entry, CompletableFuture<Outcome> reply) {}

    /** Thrown to simulate that the process has halted itself. */
    static final class HaltedError extends Error {
        private static final long serialVersionUID = 1L;

        HaltedError(String reason, @Nullable Throwable cause) {
            super(reason, cause);
        }
    }

    /** A thread that never runs. */
    private static final class InertThread extends Thread {
        InertThread(Runnable never) {
            super(never);
        }

        @Override
        public synchronized void start() {
            // The simulation submits entries in place of this thread.
        }
    }

    SimulatedReplica(int number, ConsensusSimulation world, SimulatedRaft raft, RandomGenerator random) {
        this.number = number;
        this.world = world;
        this.raft = raft;
        this.random = random;
        broker = new SimulatedBroker(world, this, random);
        installation = new SimulatedSnapshotTransfer(world, this, random);
    }

    private SimulatedRaft.Member member() {
        return raft.member(number);
    }

    boolean isAlive() {
        return process != null;
    }

    /** Returns whether the process cannot continue, because of its disk or because it halted itself. */
    boolean hasEnded() {
        return process != null && (process.halted != null || !process.opened || disk.isDead());
    }

    /** Returns the reason why the process halted, if no injected fault explains it. */
    Optional<String> unexplainedEnd() {
        return disk.isDead() || disk.hasFailed() || process == null
                ? Optional.empty()
                : Optional.ofNullable(process.halted);
    }

    /** Returns the store if the process is running and has finished replaying its log. */
    Optional<Store> files() {
        return process == null || process.state.store().redoing()
                ? Optional.empty()
                : Optional.of(process.state.store());
    }

    Store store() {
        return running().state.store();
    }

    SimulatedBroker broker() {
        return broker;
    }

    /** Starts the process, recovering first the files and then the log. */
    void start() throws IOException {
        var log = member().last() < member().first()
                ? RaftLogValidator.Extent.EMPTY
                : new RaftLogValidator.Extent(
                        member().first(),
                        member().last(),
                        OptionalLong.empty(),
                        member().terms(),
                        Collections.emptyNavigableMap());
        broker.processBegins();
        var begun = new ProcessState(log);
        process = begun;
        begun.machine.load();
        var applied = begun.machine.getLastAppliedTermIndex();
        if (applied.getIndex() + 1 < member().first()) {
            throw new AssertionError(
                    "replica " + number + " starts at entry " + applied + ", its log at " + member().first());
        }
        raft.start(number, applied.getIndex(), applied.getTerm(), begun.recovery.isLogObsolete());
        begun.opened = true;
        disk.onSync(path -> applyDuringDiskWait());
    }

    /** Randomly applies an entry while a simulated background thread is waiting for the disk. */
    private void applyDuringDiskWait() {
        if (beside && process != null && random.nextInt(3) == 0) {
            beside = false;
            try {
                applyOne();
            } finally {
                beside = true;
            }
        }
    }

    boolean runs(Object source) {
        return process == source;
    }

    /** Returns a token for the current process, for which {@link #runs} is true until the process dies. */
    Object process() {
        return running();
    }

    /** Kills the process, discarding all of its pending tasks. */
    void die(boolean powerCut) {
        var dying = process;
        process = null;
        raft.crash(number, powerCut);
        if (dying != null) {
            dying.threads.forEach(ManualExecutorService::drop);
        }
        installation.forget();
        disk.startAgain();
        disk.setFull(false);
        if (powerCut) {
            disk = disk.afterPowerCut(random);
        }
    }

    /** Closes the Raft group gracefully and reopens it, as is done after a snapshot transfer. */
    private void reopen() throws IOException {
        var closing = running();
        raft.stepDown(number);
        closing.machine.expectClose();
        closing.leaderRole.close();
        closing.machine.close();
        raft.crash(number, false);
        process = null;
        try {
            start();
        } catch (StoreFailureException e) {
            throw new HaltedError("its part in the group could not be opened again", e);
        }
    }

    private ProcessState running() {
        if (process == null) {
            throw new IllegalStateException("replica " + number + " is down");
        }
        return process;
    }

    /** Applies the next committed entry, if there is one. */
    boolean applyOne() {
        var now = running();
        long index = now.machine.getLastAppliedTermIndex().getIndex() + 1;
        if (index > member().commit()) {
            return false;
        }
        var entry = member().at(index);
        var bytes = entry.bytes();
        if (bytes == null) {
            now.machine.notifyTermIndexUpdated(entry.term(), index);
            now.machine.notifyConfigurationChanged(entry.term(), index, RaftConfigurationProto.getDefaultInstance());
            ready(entry.term());
            if (random.nextInt(3) == 0) {
                ready(entry.term());
            }
            return true;
        }
        var reply = now.machine
                .applyTransaction(TransactionContext.newBuilder()
                        .setServerRole(RaftPeerRole.FOLLOWER)
                        .setStateMachine(now.machine)
                        .setLogEntry(LogEntryProto.newBuilder()
                                .setTerm(entry.term())
                                .setIndex(index)
                                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                        .setLogData(UnsafeByteOperations.unsafeWrap(bytes.duplicate())))
                                .build())
                        .build())
                .join();
        if (VerificationEntry.is(bytes)) {
            var unused = now.state
                    .verification(index)
                    .thenAccept(hash -> world.promises().hashed(number, index, hash.sha256()));
        }
        completeReply(index, reply);
        return true;
    }

    private void ready(long term) {
        if (member().leads() && member().term() == term) {
            running().machine.notifyLeaderReady();
        }
    }

    private void completeReply(long index, Message reply) {
        var waiting = running().pending.remove(index);
        if (waiting != null) {
            waiting.complete(reply.equals(FileStateMachine.APPLIED) ? Outcome.APPLIED : Outcome.DROPPED);
        }
    }

    /**
     * Submits an entry, which usually enters the log immediately. It may instead be rejected, arrive late, arrive
     * twice, or arrive although it was reported as failed.
     */
    @Override
    public CompletableFuture<Outcome> submit(ByteBuffer entry) {
        world.promises().sent(entry);
        var reply = new CompletableFuture<Outcome>();
        int dice = random.nextInt(600);
        if (dice == 0 || !member().leads()) {
            return CompletableFuture.failedFuture(new IOException("refused"));
        }
        if (dice < 15) {
            running().late.add(new DelayedEntry(entry, reply));
        } else if (dice == 15) {
            running().late.add(new DelayedEntry(entry, new CompletableFuture<>()));
            return CompletableFuture.failedFuture(new IOException("no answer"));
        } else {
            running().pending.put(raft.append(number, entry), reply);
            if (dice == 16) {
                running().late.add(new DelayedEntry(entry, new CompletableFuture<>()));
            }
        }
        return reply;
    }

    /** Appends a delayed entry to the log in whatever term is current by now, or rejects it. */
    void deliverLate() {
        var late = running().late.poll();
        if (late == null) {
            return;
        }
        if (member().leads()) {
            running().pending.put(raft.append(number, late.entry()), late.reply());
        } else if (random.nextInt(4) == 0) {
            running().late.add(late);
        } else {
            late.reply().completeExceptionally(new IOException("not the leader"));
        }
    }

    void verify() {
        if (member().leads()) {
            raft.append(number, VerificationEntry.encode());
        }
    }

    void submitWaiting() {
        for (var writer : running().writers) {
            writer.submitOne();
        }
    }

    void runCallback() {
        running().callbacks.runOne();
    }

    void runEvent() {
        running().events.runOne();
    }

    void tick() {
        running().writers.forEach(LogWriter::fenceIfOverdue);
        running().leaderRole.stepDownIfStuck();
    }

    void lose() {
        raft.stepDown(number);
    }

    /** Notifies the state machine, which is the first to learn from Raft that a leadership has ended. */
    void notLeader() {
        if (process != null) {
            process.machine.notifyNotLeader(List.of());
        }
    }

    void beginCheckpoint() throws IOException {
        if (running().machine.checkpoints().request()) {
            running().machine.takeSnapshot();
        }
    }

    /** Runs one task of a background thread, as opposed to the apply thread. */
    void runBackground() {
        beside = true;
        try {
            for (var thread : List.copyOf(running().threads)) {
                if (thread != running().callbacks && thread != running().events && thread.runOne()) {
                    return;
                }
            }
        } finally {
            beside = false;
        }
    }

    void purge() {
        long checkpoint = running().machine.checkpoints().index();
        if (checkpoint >= member().first() && !installation.isUnderWay()) {
            raft.purge(number, checkpoint - random.nextInt(3));
        }
    }

    /** Performs one step of a snapshot transfer if one is needed: its start, one block, or its end. */
    void install(SimulatedReplica source) throws IOException {
        boolean complete;
        beside = true;
        try {
            complete = installation.advance(source, member().neededFrom());
        } finally {
            beside = false;
        }
        if (complete) {
            world.promises().installed();
            reopen();
        }
    }

    @Override
    public CompletableFuture<Void> stepDown(long term) {
        if (isLeaderInTerm(term)) {
            raft.stepDown(number);
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> transfer(UUID successor, Duration limit) {
        return raft.elect((int) successor.getLeastSignificantBits(), true)
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new IOException("not elected"));
    }

    @Override
    public Optional<UUID> successor() {
        return random.nextBoolean()
                ? Optional.empty()
                : Optional.of(new UUID(0, (number + 1 + random.nextInt(2)) % ConsensusSimulation.SIZE));
    }

    @Override
    public boolean isLeaderInTerm(long term) {
        return member().leads() && member().term() == term;
    }
}
