/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.DurableText;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileId;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest configuration revision that this node knows, which is a replicated file of shard 0. The node keeps a copy
 * outside that shard, for the time after a restart in which the shard's log is not applied yet, and for commands that
 * read the instance directory.
 */
public final class ReplicatedRevision {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedRevision.class);

    private final ClusterFiles files;
    private final DurableText copy;
    private final Object saving = new Object();
    private volatile @Nullable FileId read;
    private volatile Optional<ConfigRevision> current;
    private long savedRevision;

    /** Loads the node's copy, if there is one. */
    public ReplicatedRevision(ClusterFiles files, DurableText copy) {
        this.files = files;
        this.copy = copy;
        this.current = load(copy);
        this.savedRevision = current.map(ConfigRevision::number).orElse(0L);
    }

    static Optional<ConfigRevision> load(DurableText copy) {
        try {
            return copy.read().map(ConfigRevision::parse);
        } catch (IllegalArgumentException | ConfigurationException e) {
            LOG.warn("Ignoring {}, this node's copy of the applied configuration: {}", copy, e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Returns the latest committed revision, or empty if the nodes use their own files. This is an in-memory lookup
     * unless the replicated file has changed.
     */
    public Optional<ConfigRevision> current() {
        var version = files.version(ClusterFiles.REVISION);
        if (version.isPresent() && !version.get().equals(read)) {
            read(version.get());
        }
        return current;
    }

    private synchronized void read(FileId version) {
        files.text(version).map(ConfigRevision::parse).ifPresent(stored -> {
            // After a restart, the replica's files are older than the copy until the Raft log has been applied.
            if (current.filter(known -> known.number() >= stored.number()).isEmpty()) {
                current = Optional.of(stored);
            }
            read = version;
        });
    }

    /** Returns the number of the {@linkplain #current() current} revision, or 0 if there is none. */
    long number() {
        return current().map(ConfigRevision::number).orElse(0L);
    }

    /**
     * Returns the revision with which a new leader starts its engine, after storing it in the shard. The shard may have
     * missed a revision while it had no leader, and so may this node.
     */
    public Optional<ConfigRevision> forNewLeader(LeaderFiles leader) throws IOException {
        var stored = new RevisionFiles(leader);
        var newest = Stream.concat(stored.current().stream(), current().stream())
                .max(Comparator.comparingLong(ConfigRevision::number));
        if (newest.isPresent()) {
            stored.advanceTo(newest.get());
        }
        return newest;
    }

    /** Brings the node's copy up to date. */
    public void saveCopy() {
        synchronized (saving) {
            var now = current().filter(revision -> revision.number() > savedRevision);
            if (now.isPresent()) {
                savedRevision = now.get().number();
                try {
                    copy.write(now.get().text());
                } catch (ConfigurationException e) {
                    LOG.warn("Failed to update this node's copy of {}: {}", now.get(), e.getMessage());
                }
            }
        }
    }
}
