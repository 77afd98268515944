/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.outbox;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.ActiveBroker;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.artemis.feature.outbox.ShardTransport;
import io.quorummq.core.artemis.feature.remote.LinkTransport;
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

/** Carries the batches of outboxes and the requests of remote consumers to the leader of another shard, which may be this node. */
public record PeerShardTransport(Shards shards, ReplicatedLayout layout, PeerClient peers)
        implements ShardTransport, LinkTransport, NodeService {
    private static final String OUTBOX = "outbox";
    private static final String LINK = "link";

    /** Up to this size, a request of a link shares a stream with the others. */
    private static final int BRIEF_BYTES_MAX = 64 << 10;

    /** A batch can always be sent again, so the limit is short enough to leave a frozen leader soon. */
    private static final Duration CALL_MIN = Duration.ofSeconds(5);

    private static final int BYTES_PER_EXTRA_SECOND = 1 << 20;

    /** Makes the shard's leader accept requests from other nodes. */
    @Override
    public void attach(Shard shard) {
        shard.services().add(new EngineService(OUTBOX, shard)).add(new EngineService(LINK, shard));
    }

    @Override
    public int shardOf(TenantName tenant, String name) {
        return layout.current().shardOf(tenant, name);
    }

    @Override
    public CompletableFuture<byte[]> send(int number, byte[] batch) {
        return call(OUTBOX, number, batch);
    }

    @Override
    public CompletableFuture<byte[]> call(int number, byte[] request) {
        return call(LINK, number, request);
    }

    private CompletableFuture<byte[]> call(String service, int number, byte[] request) {
        var limit = CALL_MIN.plusSeconds(request.length / BYTES_PER_EXTRA_SECOND);
        var isBrief = service.equals(LINK) && request.length <= BRIEF_BYTES_MAX;
        var shard = shards.find(number);
        var call = shard.flatMap(Shard::serving)
                .map(leader -> receive(service, leader.broker(), request))
                .or(() -> shard.flatMap(Shard::otherLeader)
                        .map(leader -> isBrief
                                ? peers.callBriefly(leader.peerAddress(), service, request, limit)
                                : peers.call(leader.peerAddress(), service, request, limit)))
                .orElseGet(() -> CompletableFuture.failedFuture(new PeerRejectedException("it has no leader")));
        return call.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).exceptionally(failure -> {
            var cause = FutureFailure.cause(failure);
            var reason = Objects.requireNonNullElse(cause.getMessage(), "its leader did not respond");
            throw new CompletionException(new IOException("failed to forward to shard " + number + ": " + reason));
        });
    }

    private static CompletableFuture<byte[]> receive(String service, ActiveBroker broker, byte[] request) {
        return service.equals(LINK)
                ? broker.remote().receive(request)
                : broker.outboxes().receive(request);
    }

    private record EngineService(String name, Shard shard) implements PeerService {

        @Override
        public CompletableFuture<byte[]> call(byte[] request) {
            var leader = shard.serving();
            if (leader.isEmpty()) {
                return CompletableFuture.failedFuture(new PeerRejectedException("the node is not its leader"));
            }
            // The sender handles every failure and reports the reason, so nothing needs to be logged here.
            return receive(name, leader.get().broker(), request).exceptionally(failure -> {
                throw new CompletionException(new PeerRejectedException(
                        String.valueOf(FutureFailure.cause(failure).getMessage())));
            });
        }
    }
}
