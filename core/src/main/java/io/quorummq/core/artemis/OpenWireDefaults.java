/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import io.quorummq.core.artemis.message.OpenWire;
import java.util.Map;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;

/** What an acceptor that speaks OpenWire needs beside Artemis' defaults; {@code broker.xml} may say otherwise. */
final class OpenWireDefaults {
    /** As in ActiveMQ Classic: the queue {@code Consumer.NAME.VirtualTopic.X} gets what is sent to the topic {@code VirtualTopic.X}. */
    private static final String VIRTUAL_TOPICS = "VirtualTopic.#";

    private static final Map<String, String> PARAMETERS = Map.of(
            "virtualTopicConsumerWildcards",
            "Consumer.*.VirtualTopic.>;2",
            // Artemis would reserve as much memory as a frame claims to take, before anybody has logged in
            "openwireMaxPacketChunkSize",
            "0");

    private OpenWireDefaults() {}

    /** Changes nothing where no acceptor speaks it. */
    static void applyTo(Configuration configuration) {
        var acceptors = configuration.getAcceptorConfigurations().stream()
                .filter(OpenWireDefaults::speaksOpenWire)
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

    private static boolean speaksOpenWire(TransportConfiguration acceptor) {
        return NettyAcceptorFactory.class.getName().equals(acceptor.getFactoryClassName())
                && AcceptorProtocols.serves(acceptor, OpenWire.PROTOCOL);
    }
}
