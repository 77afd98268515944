/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.site.SiteClient;
import io.quorummq.control.site.SiteCommand;
import io.quorummq.replication.archive.LogBatch;
import io.quorummq.replication.archive.LogSource;
import io.quorummq.replication.backup.RemoteShard;
import io.quorummq.replication.backup.WriteGuard;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** Reads from one node of the primary site, and turns to the next when that fails or is cut off from its cluster. */
final class PrimaryConnection implements LogSource {
    /** Stands for a shard's leader, which only the primary knows. */
    private static final NodeAddress LEADER = new NodeAddress("leader.invalid", 1);

    private final SiteFiles files;
    private final ClusterConfiguration self;
    private final SiteClient client;
    private final AtomicInteger turn;
    private volatile CompletableFuture<byte[]> pending = CompletableFuture.completedFuture(new byte[0]);

    /** The primary has not responded, or has rejected the request. Nothing is wrong with this node's files. */
    static final class NotServedException extends IOException {
        private static final long serialVersionUID = 1;

        NotServedException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    PrimaryConnection(SiteFiles files, ClusterConfiguration self, SiteClient client) {
        this.files = files;
        this.self = self;
        this.client = client;
        turn = new AtomicInteger(List.copyOf(self.nodes().keySet()).indexOf(self.self()));
    }

    private NodeAddress node() {
        var nodes = List.copyOf(files.state().other().nodes().values());
        return nodes.get(Math.floorMod(turn.get(), nodes.size()));
    }

    @Override
    public LogBatch read(List<Long> indexes, List<Long> lastWrites) throws IOException, InterruptedException {
        var node = node();
        var request = new SiteCommand.LogRequest(
                self.clusterId(), self.self(), ReplicatedFeatureLevel.OWN, indexes, lastWrites);
        pending = client.send(node, SiteCommand.LOG, request);
        try {
            var batch = LogBatch.of(ByteBuffer.wrap(pending.get()));
            if (batch.untilMillis() == 0
                    && batch.entries().isEmpty()
                    && batch.missing().isEmpty()) {
                turn.incrementAndGet();
            }
            return batch;
        } catch (ExecutionException | CancellationException e) {
            turn.incrementAndGet();
            throw new NotServedException(SiteClient.describe(node, e), e);
        }
    }

    /** Ends a read that waits for a primary that may be gone. */
    void abortRead() {
        pending.cancel(false);
    }

    @Override
    public RemoteShard shard(int number) {
        PeerClient relay = (replica, service, request, limit) -> client.send(
                node(),
                SiteCommand.COPY,
                new SiteCommand.CopyRequest(
                        number,
                        replica.equals(LEADER) ? null : replica,
                        service,
                        Base64.getEncoder().encodeToString(request)));
        return new RemoteShard(Integer.toString(number), relay, () -> Optional.of(LEADER));
    }

    @Override
    public void seed(int shard, Path staging, WriteGuard guard) throws IOException {
        var former = files.state().former();
        if (former.isPresent() && former.get().isSealed()) {
            new RoleFiles(files.home()).seed(former.get(), shard, staging, guard);
        }
    }
}
