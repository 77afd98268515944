/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.core.credential.Credential;
import io.quorummq.endpoints.RandomNodes;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import org.jspecify.annotations.Nullable;

/**
 * The connection and session of one client of the fault-injection test that takes part in
 * distributed transactions.
 */
final class LoadXaConnection implements AutoCloseable {
    private final RandomNodes nodes;
    private final Credential credential;
    private @Nullable XAConnection connection;
    private @Nullable XASession session;

    LoadXaConnection(RandomNodes nodes, Credential credential) {
        this.nodes = nodes;
        this.credential = credential;
    }

    /** Returns the session, creating it if necessary. */
    XASession session() throws JMSException {
        var made = session;
        if (made == null) {
            var opened =
                    RandomNodes.core(nodes.next()).createXAConnection(credential.secretId(), credential.secretKey());
            connection = opened;
            opened.start();
            made = opened.createXASession();
            session = made;
        }
        return made;
    }

    /**
     * Closes the connection so that the next session uses a new one, because a connection that received an error may
     * still hold its branch.
     */
    void disconnect() {
        var old = connection;
        connection = null;
        session = null;
        if (old != null) {
            try {
                old.close();
            } catch (JMSException | RuntimeException e) {
                // The connection is already gone, so there is nothing left to close.
            }
        }
    }

    @Override
    public void close() {
        disconnect();
    }
}
