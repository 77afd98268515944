/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import java.util.Map;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Closes the sessions of finished STOMP transactions. Artemis keeps one for every transaction id until the connection closes, so
 * a client that uses each id once would reach the session limit.
 */
final class StompSessions {
    private StompSessions() {}

    /** Must be called on the thread that handles the connection's frames. This module does not depend on the STOMP classes. */
    static void closeFinished(RemotingConnection connection) {
        try {
            var byConnection = (Map<?, ?>) call(call(connection, "getManager"), "getTransactedSessions");
            if (byConnection.get(connection.getID()) instanceof Map<?, ?> sessions) {
                for (var each = sessions.values().iterator(); each.hasNext(); ) {
                    var session = each.next();
                    if (!(Boolean) call(session, "isTxPending")) {
                        each.remove();
                        ((ServerSession) call(session, "getCoreSession")).close(false);
                    }
                }
            }
        } catch (Exception e) {
            throw new IllegalStateException("Failed to close the sessions of finished STOMP transactions", e);
        }
    }

    private static Object call(Object target, String name) throws ReflectiveOperationException {
        var method = target.getClass().getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(target);
    }
}
