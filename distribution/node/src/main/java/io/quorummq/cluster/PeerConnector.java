/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cluster;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.ClusterClient;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.socket.SocketOwners;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.GrpcPeerClient;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.TlsFiles;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;

/**
 * Connects CLI commands to the peer port (the port between nodes), which also serves administrative requests. Anyone
 * who can read the files of an instance can use it.
 */
public final class PeerConnector implements ClusterConnector {
    @Override
    public Session open(InstanceDirectory home) {
        if (!Files.exists(home.cluster())) {
            throw new ConfigurationException("no instance directory at " + home.directory()
                    + ": specify one with --home or QUORUMMQ_HOME, or create one with 'quorummq create'");
        }
        ClusterClient.preload();
        SocketOwners.trustOwnerOf(home.directory());
        var cluster = ClusterConfiguration.read(home.cluster());
        try {
            var calls = GrpcPeerClient.forCommandLine(
                    cluster.clusterId(), TlsFiles.in(home.tls()).orElse(null));
            var user = System.getProperty("user.name") + " (command line of " + cluster.self() + ")";
            var client = new ClusterClient(cluster, localEndpoint(home, cluster), calls).withUser(user);
            if (home.isStandby()) {
                client.adviseIfUnreachable(home.standbyAdvice());
            }
            return new PeerSession(client, cluster, calls);
        } catch (IOException e) {
            throw new ConfigurationException("cannot set up TLS for the peer port: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the endpoint that the running node published, because it may have been started on a different port than
     * the configured one. Falls back to the configured endpoint.
     */
    private static NodeAddress localEndpoint(InstanceDirectory home, ClusterConfiguration cluster) throws IOException {
        try {
            return NodeAddress.of(Files.readString(home.peerEndpoint()).strip());
        } catch (NoSuchFileException notRunning) {
            return cluster.own();
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(home.peerEndpoint() + ": " + e.getMessage(), e);
        }
    }

    private record PeerSession(ClusterClient client, ClusterConfiguration cluster, GrpcPeerClient calls)
            implements Session {
        @Override
        public void close() {
            calls.close();
        }
    }
}
