/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.SplitCopyReport;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.shard.DataDirectory;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.snapshot.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Creates this node's copy for the split that the layout names, hands it to the new replica, and deletes leftovers. */
final class NodeCopies implements AutoCloseable {

    /** Requests the report on a node's copy. */
    static final CommandType<CopyRequest, SplitCopyReport> REPORT = CommandType.reading(
            "split-copy", Target.NODE, CopyRequest.class, SplitCopyReport.class, Duration.ofSeconds(2));

    /** Requests the size of the copy, and is rejected if the disk has no room for it. */
    static final CommandType<PlanRequest, SplitCopyReport> ESTIMATE = CommandType.reading(
            "split-estimate", Target.NODE, PlanRequest.class, SplitCopyReport.class, Duration.ofSeconds(10));

    /** The room for the new shard's Raft log and first journal files. */
    private static final long NEW_SHARD_BYTES = 64 << 20;

    /** The rest between passes while the source shard serves. */
    private static final long REST_NANOS = 200_000_000;

    private final String node;
    private final Shards shards;
    private final ReplicatedLayout layout;
    private final CopyDirectories directories;
    private final DiskSpace space;
    private final LongSupplier nanoTicker;

    /** Fair, so that a replica that is being opened does not wait for more than one pass. */
    private final Lock lock = new ReentrantLock(true);

    private volatile @Nullable LocalCopy current;
    private volatile boolean isClosed;
    private long restUntil;

    /** Gives the number of a split. */
    record CopyRequest(long number) {}

    /** Holds the text of a split that has not begun. */
    record PlanRequest(String plan) {}

    NodeCopies(
            String node,
            Shards shards,
            ReplicatedLayout layout,
            DataDirectory data,
            DiskSpace space,
            LongSupplier nanoTicker) {
        this.node = node;
        this.shards = shards;
        this.layout = layout;
        this.directories = new CopyDirectories(data);
        this.space = space;
        this.nanoTicker = nanoTicker;
        restUntil = nanoTicker.getAsLong();
    }

    /** Does the next piece of work, which may take minutes, and returns whether there will be more. */
    boolean advance() throws IOException {
        lock.lock();
        try {
            var now = layout.current();
            var copying = copying(now);
            var copy = current;
            if (copy != null
                    && copying.filter(split -> split.number() == copy.splitNumber())
                            .isEmpty()) {
                current = null;
                copy.close();
            }
            if (copying.isPresent()) {
                advance(copying.get());
            }
            return deleteLeftovers(now) || copying.isPresent();
        } finally {
            lock.unlock();
        }
    }

    private Optional<ShardSplit> copying(Layout now) {
        return now.lastSplit().filter(split -> split.step() == SplitStep.COPYING && !isClosed);
    }

    private void advance(ShardSplit split) {
        var source = shards.find(split.source());
        var self = shards.metadata().member().map(GroupMember::id);
        // A node that has replaced a founder cannot found the new shard, so its copy must not count.
        if (source.isEmpty() || split.founders().stream().noneMatch(one -> self.equals(Optional.of(one.id())))) {
            return;
        }
        var copy = current;
        if (copy == null) {
            copy = new LocalCopy(
                    node,
                    split,
                    source.get(),
                    directories,
                    space,
                    () -> copying(layout.current()).equals(Optional.of(split)));
            current = copy;
        }
        if (nanoTicker.getAsLong() - restUntil >= 0
                || SplitRecord.committed(source.get(), split).isPresent()) {
            copy.advance();
            restUntil = nanoTicker.getAsLong() + REST_NANOS;
        }
    }

    /** Deletes the copies that no replica can need any more, and returns whether others are left. */
    private boolean deleteLeftovers(Layout now) throws IOException {
        var areAllOpen = shards.all().stream()
                        .filter(shard -> !shard.hasReplica() || shard.member().isPresent())
                        .count()
                >= now.shardCount();
        var isAnyLeft = false;
        for (var number : directories.list()) {
            // A layout that is older than the copy says nothing about it.
            var isDecided = now.lastSplit()
                    .filter(last ->
                            last.number() > number || (last.number() == number && last.step() != SplitStep.COPYING))
                    .isPresent();
            if (isDecided && areAllOpen) {
                directories.delete(number);
            } else {
                isAnyLeft = true;
            }
        }
        return isAnyLeft;
    }

    /** Gives a new replica its initial files, and returns false if this node does not have them. */
    boolean adopt(String hash, Path files) throws IOException {
        lock.lock();
        try {
            return directories.moveTo(files, hash);
        } finally {
            lock.unlock();
        }
    }

    SplitCopyReport report(long number) throws PeerRejectedException {
        return Optional.ofNullable(current)
                .filter(copy -> copy.splitNumber() == number)
                .flatMap(LocalCopy::report)
                .orElseThrow(() -> new PeerRejectedException("node " + node + " is not copying for split " + number));
    }

    SplitCopyReport estimate(ShardSplit split) throws PeerRejectedException {
        var number = split.source();
        var bytes = shards.find(number)
                .flatMap(shard -> bytesToCopy(shard, split))
                .orElseThrow(() -> new PeerRejectedException("its replica of shard " + number + " is not open"));
        var room = Math.max(0, LocalCopy.roomBytes(space));
        if (bytes + NEW_SHARD_BYTES > room) {
            throw new PeerRejectedException(
                    "its disk has no room: the new shard needs " + ((bytes + NEW_SHARD_BYTES) >> 20) + " MB, and "
                            + (room >> 20) + " MB can be written before producers are rejected");
        }
        return new SplitCopyReport(node, 0, bytes, false, "", "");
    }

    private static Optional<Long> bytesToCopy(Shard source, ShardSplit split) {
        try {
            return Optional.of(LocalCopy.image(source.state().store(), split).bytes());
        } catch (IllegalStateException closedOrReplaying) {
            return Optional.empty();
        }
    }

    /** Stops copying, and returns when no file is being written any more. */
    @Override
    public void close() {
        isClosed = true;
        lock.lock();
        try {
            Optional.ofNullable(current).ifPresent(LocalCopy::close);
        } finally {
            lock.unlock();
        }
    }
}
