/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cluster;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.ClusterClient;
import io.quorummq.replication.identity.ClusterConfiguration;

/**
 * Connects a CLI command to the running cluster that its instance directory belongs to, so that it can send
 * administrative requests.
 */
@FunctionalInterface
public interface ClusterConnector {
    /** Opens a session. Connections are established on demand and use the instance's certificate if it has one. */
    Session open(InstanceDirectory home);

    /** The connection of one CLI command to the cluster. */
    interface Session extends AutoCloseable {
        ClusterClient client();

        /** Returns the cluster configuration of the instance. */
        ClusterConfiguration cluster();

        @Override
        void close();
    }
}
