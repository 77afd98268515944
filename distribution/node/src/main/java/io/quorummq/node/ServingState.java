/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.control.routing.ClientRouter;
import io.quorummq.control.service.NodeService;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.TrialMode;
import io.quorummq.core.socket.OpenPorts;
import io.quorummq.core.socket.SocketOwners;
import io.quorummq.node.monitoring.AcceptorPortChecks;
import io.quorummq.rest.http.CmqHttpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells commands and load balancers that the node serves clients. It starts last and closes first, so no new client
 * arrives while the other services start or stop.
 */
final class ServingState implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final NodeResources node;
    private final CmqHttpServer cmq;
    private final ClientRouter router;
    private volatile boolean isServing;

    ServingState(NodeResources node, CmqHttpServer cmq, ClientRouter router) {
        this.node = node;
        this.cmq = cmq;
        this.router = router;
    }

    boolean isServing() {
        return isServing;
    }

    /** Lets commands reach the node while it is still waiting for its cluster. */
    void announcePeerPort() {
        announce(node.home().peerEndpoint(), node.address());
    }

    @Override
    public void start() {
        var acceptors = node.configuration().acceptors();
        AcceptorPortChecks.warnAboutPlaintextAcceptors(acceptors);
        if (TrialMode.isEnabled()) {
            LOG.warn(
                    "{} is true, so the REST API and the console accept logins without TLS. Publish their ports only on loopback",
                    TrialMode.VARIABLE);
        }
        if (!SocketOwners.isSupported()) {
            announceOpenPorts();
        }
        announce(node.home().cmqEndpoint(), cmq.endpoints().get(0));
        isServing = true;
        LOG.info(
                "Serving CMQ at {}; JMS and AMQP are served at {} while this node reaches a leader",
                cmq.endpoints(),
                acceptors.stream()
                        .map(acceptor -> acceptor.host() + ":" + acceptor.port())
                        .toList());
    }

    /** The acceptors are not among them, because they close while the node has no leader. */
    private void announceOpenPorts() {
        var file = node.home().openPorts();
        try {
            OpenPorts.announce(file, cmq.endpoints());
        } catch (IOException e) {
            throw new ConfigurationException(
                    "cannot write " + file + ", which CLI commands need: " + e.getMessage(), e);
        }
    }

    private static void announce(Path file, Object where) {
        try {
            Files.writeString(file, where.toString());
        } catch (IOException e) {
            throw new ConfigurationException(
                    "cannot write " + file + ", from which CLI commands read this node's endpoint: " + e.getMessage(),
                    e);
        }
    }

    @Override
    public void close() {
        isServing = false;
        for (var file : List.of(
                node.home().openPorts(), node.home().cmqEndpoint(), node.home().peerEndpoint())) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                LOG.error("Failed to delete {}; the node's shutdown continues", file, e);
            }
        }
        router.close();
    }
}
