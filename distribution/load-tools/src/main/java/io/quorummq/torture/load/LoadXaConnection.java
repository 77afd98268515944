/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.endpoints.RandomNodes;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import org.jspecify.annotations.Nullable;

/**
 * The connection and session of one client of the fault-injection test ({@code quorummq torture}) that takes part in
 * distributed transactions.
 */
final class LoadXaConnection implements AutoCloseable {
    private final RandomNodes nodes;
    private @Nullable XAConnection connection;
    private @Nullable XASession session;

    LoadXaConnection(RandomNodes nodes) {
        this.nodes = nodes;
    }

    /** Returns the session, creating it if necessary. */
    XASession session() throws JMSException {
        var made = session;
        if (made == null) {
            var order = nodes.next();
            var credential = order.credential();
            var opened = RandomNodes.core(order).createXAConnection(credential.secretId(), credential.secretKey());
            connection = opened;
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
