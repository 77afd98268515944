/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;

/**
 * Closes the sessions of finished STOMP transactions. Artemis keeps one for every transaction id until the connection closes, so a
 * client that uses each id once would reach the session limit.
 */
final class StompSessionCleaner {
    private StompSessionCleaner() {}

    /**
     * Closes the connection's finished transaction sessions. Must be called on the thread that handles the connection's
     * frames.
     */
    static void closeFinished(StompConnection connection) {
        var sessions = connection.getManager().getTransactedSessions().get(connection.getID());
        if (sessions == null) {
            return;
        }
        for (var each = sessions.values().iterator(); each.hasNext(); ) {
            var session = each.next();
            if (!session.isTxPending()) {
                each.remove();
                try {
                    session.getCoreSession().close(false);
                } catch (Exception e) {
                    throw new IllegalStateException("Failed to close the session of a finished STOMP transaction", e);
                }
            }
        }
    }
}
