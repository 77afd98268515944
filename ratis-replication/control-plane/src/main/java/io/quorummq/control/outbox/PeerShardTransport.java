/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.outbox;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.ActiveBroker;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.artemis.feature.outbox.ShardTransport;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Carries the batches of outboxes and the requests of remote consumers to the leader of another shard, which may be
 * this node. Each request and response ends with its sender's shard and applied index, which the receiver records as a
 * {@linkplain ShardDependencies dependency}.
 */
public record PeerShardTransport(Shards shards, ReplicatedLayout layout, PeerClient peers) implements NodeService {
    /** A batch can always be sent again, so the limit is short enough to leave a frozen leader soon. */
    private static final Duration CALL_MIN = Duration.ofSeconds(5);

    private static final int BYTES_PER_EXTRA_SECOND = 1 << 20;
    private static final int STAMP_BYTES = 1 + Long.BYTES;

    /** The peer services of an engine. */
    private enum Service {
        OUTBOX("stamped-outbox"),
        LINK("link");

        private final String id;

        Service(String id) {
            this.id = id;
        }
    }

    /** Makes the shard's leader accept requests from other nodes. */
    @Override
    public void attach(Shard shard) {
        Stream.of(Service.values()).forEach(service -> shard.services().add(new EngineService(service, shard)));
    }

    /** Gives the engine of a shard's new leader its way to the other shards. */
    public void connect(ActiveBroker broker, int shard, LeaderFiles files) {
        var sender = new Endpoint(shard, files);
        broker.remote().connect((owner, request) -> call(sender, Service.LINK, owner, request));
        broker.outboxes().connect(new ShardTransport() {
            @Override
            public int shardOf(TenantName tenant, String name) {
                return layout.current().shardOf(tenant, name);
            }

            @Override
            public CompletableFuture<byte[]> send(int owner, byte[] batch) {
                return call(sender, Service.OUTBOX, owner, batch);
            }
        });
    }

    private CompletableFuture<byte[]> call(Endpoint sender, Service service, int number, byte[] request) {
        return call(service, number, sender.stamp(request)).thenApply(sender::accept);
    }

    private CompletableFuture<byte[]> call(Service service, int number, byte[] request) {
        var limit = CALL_MIN.plusSeconds(request.length / BYTES_PER_EXTRA_SECOND);
        var shard = shards.find(number);
        var call = shard.flatMap(Shard::serving)
                .map(leader -> receive(service, number, leader, request))
                .or(() -> shard.flatMap(Shard::otherLeader)
                        .map(leader -> peers.call(leader.peerAddress(), service.id, request, limit)))
                .orElseGet(() -> CompletableFuture.failedFuture(new PeerRejectedException("it has no leader")));
        return call.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).exceptionally(failure -> {
            var cause = FutureFailure.cause(failure);
            var reason = Objects.requireNonNullElse(cause.getMessage(), "its leader did not respond");
            throw new CompletionException(new IOException("failed to forward to shard " + number + ": " + reason));
        });
    }

    private static CompletableFuture<byte[]> receive(Service service, int shard, LeaderContext leader, byte[] request) {
        var broker = leader.broker();
        var receiver = new Endpoint(shard, leader.files());
        return CompletableFuture.completedFuture(request)
                .thenApply(receiver::accept)
                .thenCompose(plain -> service == Service.LINK
                        ? broker.remote().receive(plain)
                        : broker.outboxes().receive(plain))
                .thenApply(receiver::stamp);
    }

    /** The leader of a shard, as the sender or the receiver of a message. */
    private record Endpoint(int shard, LeaderFiles files) {
        byte[] stamp(byte[] message) {
            return ByteBuffer.allocate(message.length + STAMP_BYTES)
                    .put(message)
                    .put((byte) shard)
                    .putLong(files.appliedIndex())
                    .array();
        }

        /** Records the stamp of a message before the engine can act on it, and returns the message without it. */
        byte[] accept(byte[] stamped) {
            var length = stamped.length - STAMP_BYTES;
            try {
                if (stamped[length] != shard) {
                    files.dependencies()
                            .add(stamped[length], ByteBuffer.wrap(stamped).getLong(length + 1));
                }
            } catch (IOException fenced) {
                throw new CompletionException(fenced);
            }
            return Arrays.copyOf(stamped, length);
        }
    }

    private record EngineService(Service service, Shard shard) implements PeerService {
        @Override
        public String name() {
            return service.id;
        }

        @Override
        public CompletableFuture<byte[]> call(byte[] request) {
            var leader = shard.serving();
            if (leader.isEmpty()) {
                return CompletableFuture.failedFuture(new PeerRejectedException("the node is not its leader"));
            }
            // The sender handles every failure and reports the reason, so nothing needs to be logged here.
            return receive(service, shard.number(), leader.get(), request).exceptionally(failure -> {
                throw new CompletionException(new PeerRejectedException(
                        String.valueOf(FutureFailure.cause(failure).getMessage())));
            });
        }
    }
}
