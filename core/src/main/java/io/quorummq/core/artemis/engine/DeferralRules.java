/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.extension.InternalQueues;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.persistence.AddressBindingInfo;
import org.apache.activemq.artemis.core.persistence.QueueBindingInfo;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.settings.impl.DeletionPolicy;

/**
 * Decides which stored queues may be {@linkplain DeferredQueues deferred}: the only queue of an address of the same
 * name, if it has no pages and nothing has to happen to it at startup.
 */
final class DeferralRules {
    private final ActiveMQServer server;
    private final Set<SimpleString> excluded = new HashSet<>();

    DeferralRules(ActiveMQServer server, List<QueueBindingInfo> queues) {
        this.server = server;
        excluded.addAll(Arrays.asList(server.getPagingManager().getStoreNames()));
        // An unroutable notification goes to these under a lock that comes after the post office's monitor.
        for (var settings : server.getAddressSettingsRepository().values()) {
            excluded.add(settings.getDeadLetterAddress());
            excluded.add(settings.getExpiryAddress());
        }
        var addresses = new HashSet<SimpleString>();
        for (var stored : queues) {
            var queue = stored.getQueueConfiguration();
            if (!addresses.add(queue.getAddress()) || !queue.getName().equals(queue.getAddress())) {
                excluded.add(queue.getAddress());
                excluded.add(queue.getName());
            }
        }
    }

    /**
     * Returns whether a broker with this configuration may defer queues. Plugins, connections to other brokers and some
     * address settings act on all queues at startup. Must be called before the engine registers its own plugins.
     */
    static boolean allowDeferral(Configuration configuration) {
        return configuration.getBrokerPlugins().isEmpty()
                && configuration.getAMQPConnection().isEmpty()
                && configuration.getFederationConfigurations().isEmpty()
                && configuration.getClusterConfigurations().isEmpty()
                && configuration.getAddressSettings().values().stream().noneMatch(DeferralRules::actsAtStartup);
    }

    private static boolean actsAtStartup(AddressSettings settings) {
        return settings.getConfigDeleteAddresses() == DeletionPolicy.FORCE || settings.getRetroactiveMessageCount() > 0;
    }

    boolean mayDefer(QueueBindingInfo stored, AddressBindingInfo address) {
        var queue = stored.getQueueConfiguration();
        var name = queue.getName();
        return !excluded.contains(name)
                && queue.getRoutingType() == RoutingType.ANYCAST
                && address.getRoutingTypes().equals(EnumSet.of(RoutingType.ANYCAST))
                && !queue.isInternal()
                && !queue.isAutoDelete()
                && !queue.isConfigurationManaged()
                && stored.getQueueStatusEncodings() == null
                && address.getAddressStatusEncoding() == null
                && InternalQueues.of(name).isEmpty()
                && !server.getConfiguration().getWildcardConfiguration().isWild(name);
    }
}
