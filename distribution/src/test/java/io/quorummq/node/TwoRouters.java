/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.ShardLeader;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.http.JsonResponseCodec;
import io.quorummq.rest.request.AuthenticatedRequest;
import io.quorummq.rest.request.ClientConnection;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.RestSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Two request routers over the shards of one node, which stand for two nodes: the first leads shard 0, and the second
 * all others. Their requests to each other are encoded as they are between nodes. Requests enter at the first.
 */
final class TwoRouters implements AutoCloseable {
    private static final ClientConnection OPEN = new ClientConnection() {
        @Override
        public void watch(Runnable whenClosed) {}

        @Override
        public void stopWatching(Runnable whenClosed) {}
    };

    /** The shards that have no leader. */
    final Set<Integer> unavailable = ConcurrentHashMap.newKeySet();

    private final List<RequestRouter> routers = new ArrayList<>();

    /**
     * Creates routers that wait a second for a leader.
     *
     * @param shardCount how many of the node's shards they know
     * @param ranges their layout's ranges; every tenant's home is shard 0
     */
    TwoRouters(Node node, int shardCount, Function<TenantName, NameRanges> ranges) {
        var settings = RestSettings.of(Map.of("leader-wait-seconds", "1"), MemoryBudget.ofThisProcess());
        for (var index = 0; index < 2; index++) {
            var router = new RequestRouter(
                    settings.requests(),
                    node.assembly().credentials(),
                    tenant -> 0,
                    ranges,
                    List.of(),
                    new JsonResponseCodec(true),
                    new Random(1),
                    new SimpleMeterRegistry());
            for (var shard : node.assembly().shards().all().subList(0, shardCount)) {
                var leader = leaderOf(shard, index);
                router.addShard(new CmqQueueService(leader::broker, settings.limits()), leader);
            }
            routers.add(router);
        }
    }

    private ShardLeader leaderOf(Shard shard, int router) {
        var leading = Math.min(1, shard.number());
        return new ShardLeader() {
            @Override
            public Optional<Broker> broker() {
                return router == leading && !unavailable.contains(shard.number()) ? shard.broker() : Optional.empty();
            }

            @Override
            public Optional<CompletableFuture<byte[]>> forward(byte[] request) {
                return router == leading
                        ? Optional.empty()
                        : Optional.of(routers.get(leading).handleForwarded(shard.number(), request));
            }

            @Override
            public CompletableFuture<Void> nextLeaderChange() {
                return new CompletableFuture<>();
            }
        };
    }

    Reply call(String secretId, String action, Map<String, String> parameters) {
        var all = new HashMap<>(parameters);
        all.put("SecretId", secretId);
        return routers.get(0)
                .handleDecoded(1, OPEN, () -> new AuthenticatedRequest(1, 0, action, all, "host"))
                .join();
    }

    @Override
    public void close() {
        routers.forEach(RequestRouter::close);
    }
}
