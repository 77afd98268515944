/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.snapshot;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.snapshot.SnapshotDownload.DownloadedSnapshot;
import io.quorummq.replication.store.Disk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Downloads a snapshot of a shard into a directory that belongs to no replica, such as that of a backup. The replicas
 * retain their logs after the snapshot until the fetcher is closed.
 */
public final class SnapshotFetcher implements AutoCloseable {
    private static final Duration HOLD_INTERVAL = Duration.ofSeconds(10);

    /** The directory need not be on the data disk, so no reserve is kept. A full disk fails the download. */
    private static final DiskSpace UNCHECKED = new DiskSpace(() -> Long.MAX_VALUE, 0);

    private final String shard;
    private final UUID id = UUID.randomUUID();
    private final PeerClient peers;
    private final ScheduledExecutorService timer;
    private final SnapshotDownload download;
    private volatile List<NodeAddress> keepers = List.of();
    private volatile boolean isLogAtRisk;

    public SnapshotFetcher(String shard, PeerClient peers, Disk disk) {
        this.shard = shard;
        this.peers = peers;
        timer = Threads.timer("snapshot-fetcher-" + shard);
        download = new SnapshotDownload(
                peers,
                timer,
                shard,
                id,
                disk,
                UNCHECKED,
                SnapshotDownload.Mode.CLOSED,
                snapshot -> {},
                new JoinThrottle(shard, () -> 0),
                bytes -> {});
    }

    /**
     * Downloads the last checkpoint of one replica. After a failure, the next call fetches only the missing blocks.
     *
     * @param replicas all replicas that should retain their logs, including the source
     * @throws IOException if the source failed or has no checkpoint yet, in which case it starts one
     */
    public DownloadedSnapshot fetch(NodeAddress source, List<NodeAddress> replicas)
            throws IOException, InterruptedException {
        keepers = List.copyOf(replicas);
        try {
            var snapshot = download.downloadFrom(source, replicas, 0, position -> true);
            var index = snapshot.position().index();
            BackgroundTasks.every(
                    timer, HOLD_INTERVAL, () -> SnapshotDownload.holdLogs(peers, shard, id, replicas, index));
            return snapshot;
        } catch (PeerRejectedException e) {
            throw new IOException(e.getMessage(), e);
        } catch (CancellationException e) {
            throw isLogAtRisk
                    ? new CancellationException(
                            "the copy of shard " + shard + " is so slow that the log retained for it would fill a disk")
                    : e;
        }
    }

    /** Makes the download fail when a replica's retained log has taken half of the space that its producers may fill. */
    public void yieldToProducers() {
        var request = SnapshotCall.RETAINED_LOG.request(shard, id);
        BackgroundTasks.every(
                timer,
                HOLD_INTERVAL,
                () -> keepers.forEach(keeper -> BackgroundTasks.whenDone(
                        peers.call(keeper, SnapshotCall.service(shard), request, HOLD_INTERVAL),
                        (response, failure) -> {
                            if (failure == null && RetainedLog.decode(response).isAtRisk()) {
                                isLogAtRisk = true;
                                download.cancel();
                            }
                        })));
    }

    /** Stops renewing the holds on the logs, which then expire within {@link SnapshotService#LEASE}. */
    @Override
    public void close() {
        timer.shutdownNow();
    }
}
