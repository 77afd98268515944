/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A set of JMS connections, through all nodes in turn, that the fault-injection test keeps
 * open until the set is closed.
 */
final class HeldConnections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeldConnections.class);

    private final LocalCluster cluster;
    private final EntryNodes nodes;
    private final List<Connection> connections = new ArrayList<>();

    HeldConnections(FaultContext context) {
        this.cluster = context.cluster();
        this.nodes = new EntryNodes(context);
    }

    /** Opens, authenticates and starts a connection. */
    Connection open(JmsProtocol protocol) throws JMSException {
        var connection = protocol.connect(cluster, nodes.next());
        connections.add(connection);
        connection.start();
        return connection;
    }

    @Override
    public void close() {
        connections.parallelStream().forEach(connection -> {
            try {
                connection.close();
            } catch (JMSException | RuntimeException e) {
                LOG.debug("Failed to close a connection", e);
            }
        });
    }
}
