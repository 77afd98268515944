/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.artemis.gateway.Gateway;
import java.time.Duration;
import java.util.List;

/**
 * Ends the connections that this node relays when it stops. A relay does not decode the protocols, so it asks each
 * leader to drain them, and passes on the last responses.
 */
public record RelayDrain(String self, Gateway gateway, Shards shards) implements NodeService {
    private static final CommandType<StoppingNode, Empty> DRAIN = CommandType.writing(
            "drain-relayed", Target.SHARD_LEADER, StoppingNode.class, Empty.class, Duration.ofSeconds(10));

    record StoppingNode(String node) {}

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.immediate(DRAIN, (request, context) -> {
            gateway.drainRelayedFrom(context.shard().number(), request.node());
            return Empty.INSTANCE;
        }));
    }

    @Override
    public void close() {
        gateway.drainRelays(shard -> shards.execute(shard, Call.of(DRAIN, new StoppingNode(self))));
    }
}
