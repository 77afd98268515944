/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import java.util.EnumSet;
import java.util.List;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.AddressQueryResult;
import org.apache.activemq.artemis.core.server.BindingQueryResult;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.impl.QueueConfigurationUtils;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.utils.CompositeAddress;

/**
 * Responds to the queries that producers make about an address of another shard. Only the owner knows whether the address
 * exists, so the responses let a client send without creating anything first.
 */
public final class RemoteQueries {
    private RemoteQueries() {}

    /** Reports the address as a topic and as a queue. */
    public static BindingQueryResult bindings(SimpleString address) {
        var name = CompositeAddress.extractAddressName(address);
        return new BindingQueryResult(
                true,
                new AddressInfo(name, EnumSet.allOf(RoutingType.class)),
                List.of(CompositeAddress.extractQueueName(address), address),
                true,
                true,
                false,
                -1,
                false,
                false,
                null,
                false,
                0,
                -1L);
    }

    /** Reports an address whose owner has no queue for it. */
    public static BindingQueryResult withoutQueue(ActiveMQServer server, SimpleString address, boolean exists) {
        var name = CompositeAddress.extractAddressName(address);
        var settings = server.getAddressSettingsRepository().getMatch(name.toString());
        return new BindingQueryResult(
                exists,
                exists ? new AddressInfo(name, EnumSet.allOf(RoutingType.class)) : null,
                List.of(),
                settings.isAutoCreateQueues(),
                settings.isAutoCreateAddresses(),
                false,
                -1,
                false,
                false,
                null,
                false,
                0,
                -1L);
    }

    public static AddressQueryResult address(SimpleString address) {
        return new AddressQueryResult(address, EnumSet.allOf(RoutingType.class), -1, false, true, true, false, -1);
    }

    /**
     * Reports the queue as missing but usable. It must not exist, because the name may also be that of a new subscription
     * to a local topic.
     */
    public static QueueQueryResult missingQueue(SimpleString name, AddressSettings settings) {
        var missing = QueueConfiguration.of(name);
        QueueConfigurationUtils.applyDynamicDefaults(missing, settings);
        return new QueueQueryResult(missing, 0, 0, true, false, settings.getDefaultConsumerWindowSize());
    }
}
