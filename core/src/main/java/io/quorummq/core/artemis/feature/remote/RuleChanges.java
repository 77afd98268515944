/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.memory.BoundedMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerAddressPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.utils.CompositeAddress;

/**
 * Makes other shards forget their {@linkplain RemoteTargets copies of the rules} of a queue or topic that was changed or
 * deleted. The change is confirmed when they have, so every later send is checked against it.
 */
public final class RuleChanges implements ActiveMQServerQueuePlugin, ActiveMQServerAddressPlugin {
    private final RemoteContext context;
    private final ProxyLinks links;

    /** The shards that have asked about each destination since its last change. */
    private final Map<SimpleString, Set<Integer>> readers = BoundedMap.lru(RemoteTargets.REMEMBERED_MAX);

    RuleChanges(RemoteContext context, ProxyLinks links) {
        this.context = context;
        this.links = links;
    }

    /** Must be called before the rules are read. */
    void addReader(SimpleString destination, int shard) {
        readers.computeIfAbsent(destination, first -> ConcurrentHashMap.newKeySet())
                .add(shard);
    }

    /** Must be called after the change. Holds this thread's operation context, and so its client's responses. */
    public void announce(Queue queue) {
        announce(CompositeAddress.toFullyQualified(queue.getAddress(), queue.getName()));
        if (queue.getRoutingType() == RoutingType.ANYCAST) {
            announce(queue.getAddress());
        }
    }

    @Override
    public void afterDestroyQueue(
            Queue queue, SimpleString address, SecurityAuth client, boolean ifUnused, boolean closes, boolean all) {
        announce(queue);
    }

    @Override
    public void afterRemoveAddress(SimpleString address, AddressInfo removed) {
        announce(address);
    }

    private void announce(SimpleString destination) {
        var shards = readers.remove(destination);
        if (shards == null || !context.engine().level().allows(FeatureLevel.RULE_CHANGES)) {
            return;
        }
        for (int shard : shards) {
            // The copies of a shard that does not respond expire.
            var forgotten = links.with(shard, reader -> reader.query(Frame.Operation.FORGET_TARGETS, List.of()))
                    .<Void>handle((answer, unavailable) -> null)
                    .completeOnTimeout(null, RemoteTargets.AGE_MAX.toMillis(), TimeUnit.MILLISECONDS);
            context.responses().hold(context.server().getStorageManager().getContext(), forgotten);
        }
    }
}
