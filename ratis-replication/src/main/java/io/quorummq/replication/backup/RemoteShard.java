/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import io.quorummq.core.thread.Poller;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A shard that a backup fetches from other nodes.
 *
 * @param leader supplies the endpoint of the shard's current leader, if it is known
 */
public record RemoteShard(String name, PeerClient peers, Supplier<Optional<NodeAddress>> leader) {
    private static final Duration RETRY_TIME_MAX = Duration.ofSeconds(10);

    /**
     * Copies the shard into a directory, for an archive. Blocks that are already there are not fetched again. The copy
     * fails before the log that the replicas retain for it can endanger their producers.
     */
    public void copyInto(Path files, WriteGuard guard, Poller poller) throws IOException, InterruptedException {
        try (var disk = new BackupDisk(files, guard);
                var copy = new RemoteShardCopy(this, disk, RETRY_TIME_MAX, poller)) {
            Store.finishImport(disk);
            copy.yieldToProducers();
            copy.copyCheckpoint();
            copy.replayUpTo(0);
        }
    }
}
