/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.thread.Threads;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disconnects clients and stops the embedded Artemis server without sending any further responses. Used when those
 * responses could not be trusted.
 */
record ServerTerminator(EngineServer server) {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTerminator.class);

    /**
     * Stops accepting connections and closes all existing ones without sending anything, because a client could mistake
     * anything sent now for a valid response.
     */
    void closeAllConnections() {
        var remoting = server.getRemotingService();
        if (remoting == null) {
            return;
        }
        remoting.pauseAcceptors();
        for (var connection : remoting.getConnections()) {
            try {
                connection.getTransportConnection().forceClose();
            } catch (RuntimeException e) {
                LOG.warn(
                        "Failed to close the connection from {} while disconnecting clients;"
                                + " the remaining clients are still disconnected",
                        connection.getRemoteAddress(),
                        e);
            }
        }
    }

    /**
     * Stops the server as Artemis does after an I/O error, without storing counters and ids. Waits no longer than the
     * given limit.
     */
    void stop(Duration limit) {
        var stopping = Threads.start("abandon-" + server.getNodeID(), this::stopWithoutWriting);
        try {
            stopping.join(limit.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (stopping.isAlive()) {
            LOG.warn(
                    "The abandoned Artemis engine did not stop within {}; it will continue stopping in the background",
                    limit);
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
