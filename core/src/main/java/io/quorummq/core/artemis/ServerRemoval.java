/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import io.quorummq.core.artemis.message.OpenWire;
import java.time.Duration;
import java.util.function.Predicate;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes a server away without a word to its clients, where what it would say could not be relied on. */
final class ServerRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(ServerRemoval.class);

    private final EngineServer server;

    ServerRemoval(EngineServer server) {
        this.server = server;
    }

    /** Lets nobody in and everybody out, without a word: whatever is said now could be taken for an answer. */
    void cutConnections() {
        cut(any -> true);
    }

    /**
     * Before an orderly stop; nobody is let in any more, by any protocol. Artemis closes the sessions of OpenWire and goes on
     * answering for them: it ignores the acknowledgement of what it has taken back, and confirms the commit.
     */
    void cutOpenWire() {
        cut(connection -> OpenWire.PROTOCOL.equals(connection.getProtocolName()));
    }

    private void cut(Predicate<RemotingConnection> chosen) {
        var remoting = server.getRemotingService();
        if (remoting == null) {
            return;
        }
        remoting.pauseAcceptors();
        for (var connection : remoting.getConnections().stream().filter(chosen).toList()) {
            try {
                connection.getTransportConnection().forceClose();
            } catch (RuntimeException e) {
                LOG.warn("Failed to close the connection from {}", connection.getRemoteAddress(), e);
            }
        }
    }

    /** As Artemis does it after an I/O error: counters and ids are not stored. */
    void stop(Duration limit) {
        var stopping = new Thread(this::stopWithoutWriting, "abandon-" + server.getNodeID());
        stopping.setDaemon(true);
        stopping.start();
        try {
            stopping.join(limit.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (stopping.isAlive()) {
            LOG.warn("The abandoned engine did not stop within {}; it will continue stopping in the background", limit);
        }
    }

    private void stopWithoutWriting() {
        try {
            server.stop(false, true, false);
        } finally {
            server.threads().close();
        }
    }
}
