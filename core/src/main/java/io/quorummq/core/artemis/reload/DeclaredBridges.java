/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.reload;

import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.BridgeConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/** Brings the engine's bridges in line with a configuration. An unchanged bridge keeps its connection. */
record DeclaredBridges(ActiveMQServer server, Configuration next) {
    /** Returns the reasons why some of the bridges could not be started. */
    List<String> faults(DeclaredQueues queues) {
        return next.getBridgeConfigurations().stream()
                .filter(bridge -> !queues.willExist(SimpleString.of(bridge.getQueueName())))
                .map(bridge -> "bridge " + bridge.getName() + " reads from queue " + bridge.getQueueName()
                        + ", which would not exist; declare it in <addresses>")
                .toList();
    }

    /** Stops the bridges that are removed or changed, and records the new declarations. */
    void stopOutdated(FailureCollector steps) {
        var running = server.getConfiguration();
        for (var bridge : running.getBridgeConfigurations()) {
            if (!next.getBridgeConfigurations().contains(bridge) || hasChangedConnector(bridge)) {
                steps.attempt("stop bridge " + bridge.getName(), () -> server.destroyBridge(bridge.getName()));
            }
        }
        var connectors = new HashMap<>(running.getConnectorConfigurations());
        connectors.putAll(next.getConnectorConfigurations());
        running.setConnectorConfigurations(connectors).setBridgeConfigurations(next.getBridgeConfigurations());
    }

    private boolean hasChangedConnector(BridgeConfiguration bridge) {
        var names = bridge.getStaticConnectors();
        var before = server.getConfiguration().getConnectorConfigurations();
        return names != null
                && names.stream()
                        .anyMatch(name -> !Objects.equals(
                                before.get(name),
                                next.getConnectorConfigurations().get(name)));
    }

    /** Starts the declared bridges that are not running. They are not stored, so a failover cannot restore old ones. */
    void startMissing(FailureCollector steps) {
        var manager = server.getClusterManager();
        if (!manager.isStarted() && server.isStarted()) {
            // Artemis stops all bridges when another broker rejects the password of one of them.
            steps.attempt("restart the bridges", manager::start);
        }
        for (var bridge : next.getBridgeConfigurations()) {
            var isRunning = manager.getBridges().values().stream()
                    .anyMatch(one ->
                            bridge.getName().equals(one.getConfiguration().getParentName()));
            if (!isRunning) {
                steps.attempt("start bridge " + bridge.getName(), () -> {
                    if (!manager.deployBridge(bridge)) {
                        throw new IllegalStateException("its queue or its connector does not exist");
                    }
                });
            }
        }
    }
}
