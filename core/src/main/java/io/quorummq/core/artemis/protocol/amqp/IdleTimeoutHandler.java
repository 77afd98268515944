/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.qpid.proton.engine.Connection;

/**
 * Shortens the broker's idle timeout to match that of an AMQP client. A client that wants to detect a dead broker
 * quickly is itself detected as dead just as quickly, so its prefetched messages are redelivered to other consumers.
 * All other clients keep the acceptor's idle timeout.
 */
final class IdleTimeoutHandler implements EventHandler {
    /** The minimum idle timeout. With a shorter one, a busy machine would be mistaken for a dead one. */
    private static final int MILLIS_MIN = 5_000;

    private final AMQPConnectionContext connection;

    IdleTimeoutHandler(AMQPConnectionContext connection) {
        this.connection = connection;
    }

    /**
     * Adjusts the idle timeout. The broker's open frame, which announces the timeout to the client, is written after
     * this.
     */
    @Override
    public void onRemoteOpen(Connection opened) {
        var transport = connection.getHandler().getTransport();
        var announced = transport.getRemoteIdleTimeout();
        // Each side announces half of its actual timeout.
        var wanted = Math.max(MILLIS_MIN, 2L * announced);
        if (announced > 0 && wanted < transport.getIdleTimeout()) {
            transport.setIdleTimeout((int) wanted);
        }
    }
}
