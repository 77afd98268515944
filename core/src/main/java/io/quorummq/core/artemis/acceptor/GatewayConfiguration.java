/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.acceptor;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.gateway.AcceptorSettings;
import io.quorummq.core.artemis.gateway.GatewaySettings;
import io.quorummq.core.memory.MemoryBudget;

/** Reads the settings of the gateway from a node's configuration. */
public final class GatewayConfiguration {
    private GatewayConfiguration() {}

    /**
     * Returns the settings, and loads the acceptors' key stores.
     *
     * @throws ConfigurationException if an acceptor's option is invalid, such as its list of trusted proxies
     */
    public static GatewaySettings of(BrokerConfiguration configuration, MemoryBudget budget) {
        var acceptors = configuration.artemis().getAcceptorConfigurations().stream()
                .filter(AcceptorSettings::listensOnTcp)
                .map(acceptor -> new AcceptorSettings(acceptor, new ConfiguredLogins(acceptor)))
                .toList();
        var engine = EngineSettings.of(configuration.pluginSettings(new QueuePlugin()), budget);
        return new GatewaySettings(acceptors, engine.budget(), engine.drainTimeout(), engine.readCoalescing());
    }
}
