/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.outbox;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.artemis.feature.outbox.ShardTransport;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Carries the batches of outboxes to the leader of another shard, which may be this node. */
public record PeerShardTransport(Shards shards, ReplicatedLayout layout, PeerClient peers)
        implements ShardTransport, NodeService {
    private static final String SERVICE = "outbox";

    /** A batch can always be sent again, so the limit is short enough to leave a frozen leader soon. */
    private static final Duration CALL_MIN = Duration.ofSeconds(5);

    private static final int BYTES_PER_EXTRA_SECOND = 1 << 20;

    /** Makes the shard's leader accept batches from other nodes. */
    @Override
    public void attach(Shard shard) {
        shard.services().add(new BatchService(shard));
    }

    @Override
    public int shardOf(TenantName tenant, String name) {
        return layout.current().shardOf(tenant, name);
    }

    @Override
    public CompletableFuture<byte[]> send(int number, byte[] batch) {
        var limit = CALL_MIN.plusSeconds(batch.length / BYTES_PER_EXTRA_SECOND);
        var shard = shards.find(number);
        var call = shard.flatMap(Shard::serving)
                .map(leader -> leader.broker().outboxes().receive(batch))
                .or(() -> shard.flatMap(Shard::otherLeader)
                        .map(leader -> peers.call(leader.peerAddress(), SERVICE, batch, limit)))
                .orElseGet(() -> CompletableFuture.failedFuture(new PeerRejectedException("it has no leader")));
        return call.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).exceptionally(failure -> {
            var cause = FutureFailure.cause(failure);
            var reason = Objects.requireNonNullElse(cause.getMessage(), "its leader did not respond");
            throw new CompletionException(new IOException("failed to forward to shard " + number + ": " + reason));
        });
    }

    private record BatchService(Shard shard) implements PeerService {
        @Override
        public String name() {
            return SERVICE;
        }

        @Override
        public CompletableFuture<byte[]> call(byte[] batch) {
            var leader = shard.serving();
            if (leader.isEmpty()) {
                return CompletableFuture.failedFuture(new PeerRejectedException("the node is not its leader"));
            }
            // The sender repeats a batch after any failure and reports the reason, so nothing needs to be logged here.
            return leader.get().broker().outboxes().receive(batch).exceptionally(failure -> {
                throw new CompletionException(new PeerRejectedException(
                        String.valueOf(FutureFailure.cause(failure).getMessage())));
            });
        }
    }
}
