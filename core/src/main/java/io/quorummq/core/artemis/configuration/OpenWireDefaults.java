/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.artemis.message.OpenWire;
import java.util.Map;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;

/**
 * Applies the defaults that OpenWire acceptors need in addition to Artemis' own. Settings in {@code broker.xml} take
 * precedence.
 */
public final class OpenWireDefaults {
    /**
     * The address pattern of virtual topics. As in ActiveMQ Classic, the queue {@code Consumer.NAME.VirtualTopic.X}
     * receives messages sent to the topic {@code VirtualTopic.X}.
     */
    private static final String VIRTUAL_TOPICS = "VirtualTopic.#";

    private static final Map<String, String> PARAMETERS = Map.of(
            "virtualTopicConsumerWildcards",
            "Consumer.*.VirtualTopic.>;2",
            // Otherwise Artemis would allocate as much memory as a frame declares, even before authentication.
            "openwireMaxPacketChunkSize",
            "0");

    private OpenWireDefaults() {}

    /** Applies the defaults. Does nothing if no acceptor serves OpenWire. */
    public static void applyTo(Configuration configuration) {
        var acceptors = configuration.getAcceptorConfigurations().stream()
                .filter(OpenWireDefaults::servesOpenWire)
                .toList();
        for (var acceptor : acceptors) {
            PARAMETERS.forEach((name, value) -> {
                if (!acceptor.getParams().containsKey(name)) {
                    acceptor.getExtraParams().putIfAbsent(name, value);
                }
            });
        }
        if (!acceptors.isEmpty()) {
            configuration
                    .getAddressSettings()
                    .computeIfAbsent(VIRTUAL_TOPICS, match -> new AddressSettings())
                    .merge(new AddressSettings()
                            .setDefaultAddressRoutingType(RoutingType.MULTICAST)
                            .setDefaultQueueRoutingType(RoutingType.MULTICAST));
        }
    }

    private static boolean servesOpenWire(TransportConfiguration acceptor) {
        return NettyAcceptorFactory.class.getName().equals(acceptor.getFactoryClassName())
                && AcceptorProtocols.serves(acceptor, OpenWire.PROTOCOL);
    }
}
