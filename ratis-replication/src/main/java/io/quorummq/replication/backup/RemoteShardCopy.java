/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.core.thread.Poller;
import io.quorummq.replication.consensus.RemoteCommittedLog;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.snapshot.SnapshotFetcher;
import io.quorummq.replication.store.Disk;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import io.quorummq.replication.store.TableHash;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a shard from its replicas on other nodes. If one of them fails or is deleted, another continues from the same
 * block or log entry.
 */
final class RemoteShardCopy implements ShardCopy {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteShardCopy.class);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final RemoteShard shard;
    private final long roundsMax;
    private final Poller poller;
    private final Disk disk;
    private final RemoteCommittedLog log;
    private final SnapshotFetcher snapshots;
    private List<NodeAddress> replicas = List.of();

    /** The index of the last entry whose effects may be in the copied blocks. */
    private long copiedUntil = -1;

    /**
     * Prepares a copy.
     *
     * @param retryTimeMax the total pause between the rounds in which all replicas are tried
     */
    RemoteShardCopy(RemoteShard shard, Disk disk, Duration retryTimeMax, Poller poller) {
        this.shard = shard;
        this.poller = poller;
        roundsMax = 1 + retryTimeMax.dividedBy(RETRY_PAUSE);
        this.disk = disk;
        log = new RemoteCommittedLog(shard.name(), shard.peers());
        snapshots = new SnapshotFetcher(shard.name(), shard.peers(), disk);
    }

    /** Works like {@link SnapshotFetcher#yieldToProducers}. */
    void yieldToProducers() {
        snapshots.yieldToProducers();
    }

    @Override
    public void copyCheckpoint() throws IOException, InterruptedException {
        onAnyReplica(
                "files",
                replica -> copiedUntil = snapshots.fetch(replica, replicas).redoUntil());
    }

    @Override
    public TableHash replayUpTo(long indexMin) throws IOException, InterruptedException {
        var redoUntil = Math.max(indexMin, copiedUntil);
        try (var copy = Store.open(disk, StoreSettings.DEFAULT)) {
            copy.recover(redoUntil);
            onAnyReplica("Raft log", replica -> log.redo(replica, copy, redoUntil));
            return ShardCopy.complete(copy);
        }
    }

    private void onAnyReplica(String what, Fetch fetch) throws IOException, InterruptedException {
        for (var round = 1L; ; round++) {
            refreshReplicas();
            var failures = new ArrayList<String>();
            for (var replica : replicas) {
                try {
                    fetch.from(replica);
                    return;
                } catch (IOException e) {
                    LOG.debug("Shard {}: failed to fetch the {} for a backup from {}", shard.name(), what, replica, e);
                    failures.add(replica + ": " + e.getMessage());
                }
            }
            if (round >= roundsMax) {
                throw new IOException("no node sent the " + what + " of shard " + shard.name() + ": "
                        + (failures.isEmpty() ? "its leader is unknown or unreachable" : String.join("; ", failures)));
            }
            poller.sleep(RETRY_PAUSE);
        }
    }

    /** Asks the leader for the current replicas, or else any known replica. The list is kept if none responds. */
    private void refreshReplicas() throws InterruptedException {
        var known = Stream.concat(shard.leader().get().stream(), replicas.stream());
        for (var replica : known.distinct().toList()) {
            try {
                replicas = log.members(replica);
                return;
            } catch (IOException e) {
                LOG.debug("Shard {}: failed to get the list of replicas from {}", shard.name(), replica, e);
            }
        }
    }

    @Override
    public void close() {
        snapshots.close();
    }

    private interface Fetch {
        void from(NodeAddress replica) throws IOException, InterruptedException;
    }
}
