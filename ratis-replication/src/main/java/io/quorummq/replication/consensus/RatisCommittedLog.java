/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.snapshot.DiskSpace;
import io.quorummq.replication.store.LogPosition;
import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads committed entries from the Ratis log, and prevents them from being purged while they are needed. */
final class RatisCommittedLog implements CommittedLog {
    private static final Logger LOG = LoggerFactory.getLogger(RatisCommittedLog.class);

    private final Supplier<RaftLog> log;
    private final DiskSpace space;
    private final AtomicInteger holds = new AtomicInteger();

    RatisCommittedLog(Supplier<RaftLog> log, DiskSpace space) {
        this.log = log;
        this.space = space;
    }

    /** Returns whether the log may be purged, because there is no hold on it or the disk is too full to retain it. */
    boolean canPurge() {
        if (holds.get() == 0) {
            return true;
        }
        var isShort = space.isLow();
        if (isShort) {
            LOG.warn(
                    "No longer retaining the Raft log for a running backup because the disk is nearly full; the backup may fail");
        }
        return isShort;
    }

    @Override
    public Hold hold() {
        holds.incrementAndGet();
        var held = new AtomicBoolean(true);
        return () -> {
            if (held.getAndSet(false)) {
                holds.decrementAndGet();
            }
        };
    }

    @Override
    public void redo(Store into, long lastIndex) throws IOException {
        for (var index = into.applied().index() + 1; index <= lastIndex; index++) {
            var entry = read(index);
            if (entry.isEmpty()) {
                throw new IOException("entry " + index
                        + " is no longer in the Raft log, but the backup needs it; take the backup again");
            }
            entry.get().applyTo(into);
        }
    }

    long lastCommittedIndex() {
        return log.get().getLastCommittedIndex();
    }

    /** Returns an entry that is known to be committed, or empty if it has been purged. */
    Optional<CommittedEntry> read(long index) throws IOException {
        var entry = log.get().get(index);
        if (entry == null) {
            return Optional.empty();
        }
        var bytes = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
        var changesFiles = entry.hasStateMachineLogEntry() && !VerificationEntry.is(bytes);
        return Optional.of(new CommittedEntry(
                new LogPosition(entry.getTerm(), index), changesFiles ? bytes : ByteBuffer.allocate(0)));
    }
}
