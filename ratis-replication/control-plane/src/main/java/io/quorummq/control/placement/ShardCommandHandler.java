/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.MetadataPropagation;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.leadership.LeaderBalancer;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.LeadershipTransferResponse;
import io.quorummq.control.protocol.ShardAddedResponse;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerRejectedException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the commands that add a shard and that transfer the leadership of a given shard. */
public final class ShardCommandHandler implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(ShardCommandHandler.class);

    private final Shards shards;
    private final ReplicatedLayout layout;
    private final NewShardCheck newShardCheck;
    private final FounderProvider founderProvider;
    private final MetadataPropagation propagation;
    private final LeaderBalancer balancer;

    public ShardCommandHandler(
            Shards shards,
            ReplicatedLayout layout,
            NewShardCheck newShardCheck,
            FounderProvider founderProvider,
            MetadataPropagation propagation,
            LeaderBalancer balancer) {
        this.balancer = balancer;
        this.shards = shards;
        this.layout = layout;
        this.newShardCheck = newShardCheck;
        this.founderProvider = founderProvider;
        this.propagation = propagation;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(AdminCommands.SHARD_ADD, (request, context) -> add(context.files())),
                CommandHandler.of(
                        AdminCommands.SHARD_TRANSFER, (request, context) -> transfer(request.shard(), request.node())));
    }

    private CompletableFuture<ShardAddedResponse> add(LeaderFiles files) throws PeerRejectedException {
        var planned = layout.current();
        NewShardRules.requireAllowed(planned);
        var number = planned.shardCount();
        return founderProvider
                .foundersFor(0)
                .thenCompose(founders -> newShardCheck.check(number, founders).thenApply(checked -> founders))
                .thenCompose(founders -> layout.update(files, before -> {
                    NewShardRules.requireUnchanged(planned, before, shards.metadata(), founders);
                    return before.withShard(founders);
                }))
                .thenCompose(added -> {
                    LOG.info("Added shard {}", number);
                    return propagation.awaitAllNodes();
                })
                .thenApply(known -> new ShardAddedResponse(number));
    }

    private CompletableFuture<LeadershipTransferResponse> transfer(int shard, String node)
            throws PeerRejectedException {
        var count = layout.current().shardCount();
        if (shard < 0 || shard >= count) {
            throw new PeerRejectedException("there is no shard " + shard + "; allowed: 0 to " + (count - 1));
        }
        balancer.suspend();
        return shards.transferLeadership(shard, node);
    }
}
