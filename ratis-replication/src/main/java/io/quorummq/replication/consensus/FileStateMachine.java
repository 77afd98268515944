/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.ratis.VoteDurability;
import io.quorummq.replication.state.ReplicatedState;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.time.ClusterClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ratis state machine of a shard (Raft group). It applies committed entries to the replicated state in order, and
 * forwards Raft's leadership and failure events.
 */
final class FileStateMachine extends BaseStateMachine {
    static final Message APPLIED = Message.valueOf(ByteString.copyFromUtf8("A"));
    static final Message DROPPED = Message.valueOf(ByteString.copyFromUtf8("D"));

    private static final Logger LOG = LoggerFactory.getLogger(FileStateMachine.class);

    private final String shard;
    private final ReplicatedState state;
    private final ClusterClock clock;
    private final HaltHandler halt;
    private final LogRecovery recovery;
    private final ClientId writer;
    private final GroupEventListener events;
    private final StateCheckpoints checkpoints;
    private final AtomicLong transferRequested = new AtomicLong(-1);
    private volatile boolean closing;
    private volatile @Nullable Path currentDirectory;
    private volatile long keptConfigurationIndex = -1;
    private long lastConfigurationTerm;

    /**
     * Creates the state machine.
     *
     * @param writer the only Raft client whose entries are accepted
     */
    FileStateMachine(
            String shard,
            ReplicatedState state,
            ClusterClock clock,
            HaltHandler halt,
            LogRecovery recovery,
            ClientId writer,
            GroupEventListener events) {
        this.shard = shard;
        this.state = state;
        this.clock = clock;
        this.halt = halt;
        this.recovery = recovery;
        this.writer = writer;
        this.events = events;
        checkpoints = new StateCheckpoints(
                shard, state, halt, events, () -> getLastAppliedTermIndex().getIndex());
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        VoteDurability.install(storage, (reason, failure) -> halt.halt(HaltHandler.LOG_FAILED, reason, failure));
        var current = storage.getStorageDir().getCurrentDir().toPath();
        currentDirectory = current;
        keptConfigurationIndex = RaftConfigurationFiles.keptIndex(current);
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            load();
                            recovery.dropCoveredLog(current, getLastAppliedTermIndex());
                            recovery.reconcileConfiguration(
                                    current, getLastAppliedTermIndex().getIndex());
                        },
                        IOException.class);
    }

    /** Ratis requires the state machine to make the transitions around a snapshot transfer itself. */
    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().startAndTransition(this::load, IOException.class);
    }

    void load() throws IOException {
        var position = recovery.recover();
        if (position.index() >= 0) {
            var termIndex = TermIndex.valueOf(position.term(), position.index());
            setLastAppliedTermIndex(termIndex);
            checkpoints.recovered(termIndex);
        }
        clock.observe(state.clockMillis());
    }

    /**
     * Accepts entries only from this node's own writer. Otherwise any Raft client could submit entries through the peer
     * port.
     */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        var transaction = super.startTransaction(request);
        if (!request.getClientId().equals(writer)) {
            transaction.setException(new IOException("shard " + shard + " does not accept entries from client "
                    + request.getClientId() + "; only this node's own log writer may submit Raft log entries"));
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        var entry = transaction.getLogEntry();
        // On the leader, this is the same array that the writer filled, so nothing is read back or decoded again.
        var data = entry.getStateMachineLogEntry().getLogData();
        Message reply;
        try {
            discardConfigurationAt(entry.getIndex());
            reply = apply(entry.getIndex(), entry.getTerm(), EntryBytes.of(data));
            recovery.applied(entry.getIndex(), entry.getTerm());
        } catch (IOException | RuntimeException | Error e) {
            throw applyFailed(entry.getIndex(), entry.getTerm(), e);
        }
        clock.observe(state.clockMillis());
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        checkpoints.applied(data.size());
        events.applied(entry.getIndex(), data.size());
        return CompletableFuture.completedFuture(reply);
    }

    /** Discards a configuration from a snapshot notice if a data entry was committed in its place. */
    private void discardConfigurationAt(long index) throws IOException {
        var directory = currentDirectory;
        if (index == keptConfigurationIndex && directory != null) {
            RaftConfigurationFiles.discardUncommitted(directory, index);
        }
    }

    private Message apply(long index, long term, ByteBuffer entry) throws IOException {
        if (VerificationEntry.is(entry)) {
            var position = new LogPosition(term, index);
            state.verify(position);
            return Message.valueOf(UnsafeByteOperations.unsafeWrap(position.encode()));
        }
        return state.apply(index, term, entry) == Outcome.APPLIED ? APPLIED : DROPPED;
    }

    /** Returns the log position of a verification entry, decoded from its reply. */
    static LogPosition position(Message reply) {
        return LogPosition.decode(reply.getContent().asReadOnlyByteBuffer());
    }

    /** Advances the applied position past one of Raft's internal entries. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        try {
            state.skip(new LogPosition(term, index));
            recovery.applied(index, term);
        } catch (IOException | RuntimeException | Error e) {
            throw applyFailed(index, term, e);
        }
        super.notifyTermIndexUpdated(term, index);
    }

    /**
     * Halts the process. The returned exception matters only if halting returns, as it does in tests; the Ratis
     * division must then stop as well.
     */
    private IllegalStateException applyFailed(long index, long term, Throwable failure) {
        halt.halt(
                HaltHandler.APPLY_FAILED,
                "shard " + shard + ": committed entry " + index + " of term " + term + " could not be applied: "
                        + failure,
                failure);
        return new IllegalStateException(
                "entry " + index + " could not be applied"
                        + " from the Raft log to this node's files, so the node halts with exit code 72;"
                        + " check the disk and the cause of this exception before restarting the node",
                failure);
    }

    StateCheckpoints checkpoints() {
        return checkpoints;
    }

    @Override
    public long takeSnapshot() throws IOException {
        checkpoints.beginIfRequested();
        // Ratis would purge the log up to the returned index. We purge it ourselves once the entries are no longer
        // needed.
        return RaftLog.INVALID_LOG_INDEX;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return checkpoints.latest();
    }

    /** Makes the new configuration durable. Ratis calls this right after writing the configuration to disk. */
    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        lastConfigurationTerm = term;
        var directory = currentDirectory;
        if (directory != null) {
            try {
                RaftConfigurationFiles.makeDurable(
                        directory,
                        LogEntryProto.newBuilder()
                                .setTerm(term)
                                .setIndex(index)
                                .setConfigurationEntry(configuration)
                                .build());
                keptConfigurationIndex = RaftConfigurationFiles.keptIndex(directory);
            } catch (IOException e) {
                configurationFailed(e);
            }
        }
    }

    private void configurationFailed(IOException e) {
        halt.halt(
                HaltHandler.LOG_FAILED, "shard " + shard + ": failed to persist the membership configuration: " + e, e);
    }

    /**
     * Reports that this node is ready to act as leader. Ratis calls this right after the configuration entry that
     * starts a term, on the same thread.
     */
    @Override
    public void notifyLeaderReady() {
        events.leaderReady(lastConfigurationTerm);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        events.leaderChanged();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        events.leadershipLost();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failedEntry) {
        halt.halt(
                HaltHandler.LOG_FAILED,
                "shard " + shard + ": the Raft log could not be written"
                        + (failedEntry == null ? "" : " at index " + failedEntry.getIndex()) + ": " + cause,
                cause);
    }

    @Override
    public CompletableFuture<@Nullable TermIndex> notifyInstallSnapshotFromLeader(
            RoleInfoProto role, TermIndex firstInLog) {
        if (firstInLog.getIndex() <= 0) {
            // Ratis asks every joining node once, even if the log has everything that the node needs. In all other
            // cases, the leader keeps asking until it learns of a state from which it can continue.
            return CompletableFuture.completedFuture(null);
        }
        if (transferRequested.getAndSet(firstInLog.getIndex()) != firstInLog.getIndex()) {
            LOG.warn(
                    "Shard {}: this node is too far behind and needs a snapshot transfer: it has"
                            + " applied {}, but the leader's log begins at {}",
                    shard,
                    getLastAppliedTermIndex(),
                    firstInLog);
        }
        return events.snapshotTransferNeeded(
                role.getFollowerInfo().getLeaderInfo().getId().getAddress(), firstInLog.getIndex());
    }

    /**
     * Returns the first index that the leader still has, if this node's log ends before that index, or -1 otherwise.
     */
    long requestedSnapshotIndex() {
        return transferRequested.get();
    }

    /** Marks the shutdown as intentional, so that the closing of the Ratis division is not treated as a failure. */
    void expectClose() {
        closing = true;
        checkpoints.close();
    }

    @Override
    public void close() throws IOException {
        if (!closing) {
            expectClose();
            events.closedByRatis();
            reportFullDisk();
        }
        state.close();
    }

    /** Ratis gives no cause when it fails to write the configuration, and only a full disk lets the node return by itself. */
    private void reportFullDisk() {
        var directory = currentDirectory;
        try {
            if (directory != null) {
                RaftConfigurationFiles.requireLastWriteFitted(directory);
            }
        } catch (IOException e) {
            configurationFailed(e);
        }
    }

    /** Reports that Ratis closed the group because this node is not a member of it. */
    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServers) {
        if (!allServers) {
            events.notAMember();
        }
    }
}
