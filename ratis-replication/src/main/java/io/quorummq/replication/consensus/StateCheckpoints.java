/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.state.ReplicatedState;
import io.quorummq.replication.store.LogPosition;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the checkpoints that make the replicated files durable up to a Raft log entry, one at a time. A requested
 * checkpoint starts between two log entries, and a disk failure during it halts the node.
 */
final class StateCheckpoints {
    private static final Logger LOG = LoggerFactory.getLogger(StateCheckpoints.class);

    private final String shard;
    private final ReplicatedState state;
    private final HaltHandler halt;
    private final GroupEventListener events;
    private final LongSupplier appliedIndex;
    private final AtomicLong bytesSince = new AtomicLong();
    private final AtomicLong entriesApplied = new AtomicLong();
    private final AtomicBoolean wanted = new AtomicBoolean();
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile @Nullable SnapshotInfo latest;
    private volatile boolean closed;

    StateCheckpoints(
            String shard,
            ReplicatedState state,
            HaltHandler halt,
            GroupEventListener events,
            LongSupplier appliedIndex) {
        this.shard = shard;
        this.state = state;
        this.halt = halt;
        this.events = events;
        this.appliedIndex = appliedIndex;
    }

    /** Records the checkpoint from which the files were recovered. */
    void recovered(TermIndex end) {
        latest = new CheckpointSnapshotInfo(end);
    }

    void applied(int bytes) {
        bytesSince.addAndGet(bytes);
        entriesApplied.incrementAndGet();
    }

    /** Returns the number of log bytes applied since the last checkpoint started. */
    long bytesSince() {
        return bytesSince.get();
    }

    long entriesApplied() {
        return entriesApplied.get();
    }

    /**
     * Requests that the next call of {@link #beginIfRequested} starts a checkpoint, unless one is running. Returns whether
     * it will.
     */
    boolean request() {
        wanted.set(!running.get());
        return wanted.get();
    }

    /**
     * Returns whether a checkpoint has been requested, has not started, and is able to start. Ratis does not even
     * trigger one if nothing has been applied since the last.
     */
    boolean isWaiting() {
        return wanted.get() && appliedIndex.getAsLong() > Math.max(0, index());
    }

    /** Starts a requested checkpoint without waiting for it to finish. Runs on the thread that applies entries. */
    void beginIfRequested() throws IOException {
        if (wanted.getAndSet(false) && running.compareAndSet(false, true)) {
            bytesSince.set(0);
            events.checkpointBegins();
            BackgroundTasks.whenDone(state.checkpoint(), this::ended);
        }
    }

    private void ended(@Nullable LogPosition position, @Nullable Throwable failure) {
        running.set(false);
        if (closed) {
            return;
        }
        if (failure != null || position == null) {
            halt.halt(
                    HaltHandler.APPLY_FAILED,
                    "shard " + shard + ": a checkpoint could not be made durable: " + failure,
                    failure);
            return;
        }
        if (position.index() >= 0) {
            latest = new CheckpointSnapshotInfo(TermIndex.valueOf(position.term(), position.index()));
            LOG.info("Shard {}: checkpoint at index {} of term {}", shard, position.index(), position.term());
            events.checkpointEnds(position.index());
        }
    }

    /** Returns the index at which the last finished checkpoint ends, or -1 if there is none. */
    long index() {
        var last = latest;
        return last == null ? -1 : last.getIndex();
    }

    /** Returns the last finished checkpoint as a Ratis snapshot. */
    @Nullable
    SnapshotInfo latest() {
        return latest;
    }

    /** Marks the member as closing, so that an interrupted checkpoint is no longer treated as a failure. */
    void close() {
        closed = true;
    }

    /** Presents a checkpoint to Ratis as a snapshot without any snapshot files. */
    private record CheckpointSnapshotInfo(TermIndex termIndex) implements SnapshotInfo {
        @Override
        public TermIndex getTermIndex() {
            return termIndex;
        }

        @Override
        public List<FileInfo> getFiles() {
            return List.of();
        }
    }
}
