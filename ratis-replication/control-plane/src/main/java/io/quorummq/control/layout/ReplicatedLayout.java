/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.layout;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.DurableText;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's layout, which is a replicated file of shard 0. The node keeps a copy outside that shard, so that it can
 * open and route to the other shards after a restart even while shard 0 has no leader.
 */
public final class ReplicatedLayout implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedLayout.class);

    private final ClusterFiles files;
    private final DurableText copy;
    private final Object updates = new Object();
    private volatile @Nullable FileId read;
    private volatile Layout layout;
    private long savedRevision;

    /** Loads the node's copy, if there is one. */
    public ReplicatedLayout(ClusterFiles files, DurableText copy) {
        this.files = files;
        this.copy = copy;
        layout = load(copy);
        savedRevision = layout.revision();
    }

    /** Reads a node's copy of the layout. */
    public static Layout load(DurableText copy) {
        try {
            return copy.read().map(LayoutFormat::parse).orElse(Layout.SINGLE_SHARD);
        } catch (IllegalArgumentException | ConfigurationException e) {
            LOG.warn("Ignoring {}, this node's copy of the layout; it will be rewritten: {}", copy, e.getMessage());
            return Layout.SINGLE_SHARD;
        }
    }

    /**
     * Returns the latest committed layout that this node knows. This is an in-memory lookup unless the replicated file
     * has changed.
     */
    public Layout current() {
        var version = files.version(ClusterFiles.LAYOUT);
        if (version.isPresent() && !version.get().equals(read)) {
            read(version.get());
        }
        return layout;
    }

    private synchronized void read(FileId version) {
        files.text(version).map(LayoutFormat::parse).ifPresent(stored -> {
            // After a restart, the replica's files are older than the copy until the Raft log has been applied.
            if (stored.revision() > layout.revision()) {
                layout = stored;
            }
            read = version;
        });
    }

    /**
     * Changes the layout. The future completes with the new layout when it is committed.
     *
     * @param leader the files of shard 0's leader
     * @param change receives the latest layout, including changes that are not committed yet
     */
    public CompletableFuture<Layout> update(LeaderFiles leader, UnaryOperator<Layout> change) {
        synchronized (updates) {
            try {
                var before = read(leader);
                var after = change.apply(before);
                var committed = after.equals(before)
                        ? leader.barrier()
                        : leader.replace(ClusterFiles.LAYOUT, UTF_8.encode(LayoutFormat.text(after)));
                return committed.thenApply(done -> after);
            } catch (IOException | RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }

    /** Returns the layout on shard 0's leader, including changes that are not committed yet. Writes no log entry. */
    public CompletableFuture<Layout> latest(LeaderFiles leader) {
        synchronized (updates) {
            try {
                return CompletableFuture.completedFuture(read(leader));
            } catch (IOException | RuntimeException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }

    private static Layout read(LeaderFiles leader) throws IOException {
        return leader.readAll(ClusterFiles.LAYOUT)
                .map(bytes -> LayoutFormat.parse(UTF_8.decode(bytes).toString()))
                .orElse(Layout.SINGLE_SHARD);
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("save the layout", this::saveCopy));
    }

    /** Brings the node's copy up to date. */
    private void saveCopy() {
        var now = current();
        if (now.revision() > savedRevision) {
            savedRevision = now.revision();
            try {
                copy.write(LayoutFormat.text(now));
            } catch (ConfigurationException e) {
                LOG.warn("The layout is in effect, but its local copy could not be updated: {}", e.getMessage());
            }
        }
    }
}
