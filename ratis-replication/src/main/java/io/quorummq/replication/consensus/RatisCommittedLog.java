/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.snapshot.DiskSpace;
import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongUnaryOperator;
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

    private final LogReaders readers;
    private final LongUnaryOperator bytesAfter;

    RatisCommittedLog(Supplier<RaftLog> log, DiskSpace space, LogReaders readers, LongUnaryOperator bytesAfter) {
        this.readers = readers;
        this.bytesAfter = bytesAfter;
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

    @Override
    public Optional<CommittedEntry> read(long index) throws IOException {
        return Optional.ofNullable(log.get().get(index)).map(CommittedEntry::of);
    }

    @Override
    public long bytesAfter(long index) {
        return bytesAfter.applyAsLong(index);
    }

    @Override
    public void retain(String reader, long index, long logBytesMax) {
        readers.retain(reader, index, logBytesMax);
    }

    /** Works like {@link LogReaders#limit}. */
    long purgeLimit(long wanted) {
        return readers.limit(wanted);
    }
}
