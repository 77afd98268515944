/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.ProtonHandler;
import org.apache.qpid.proton.engine.EndpointState;

/**
 * Closes a connection whose SASL frames cannot be parsed. Artemis would keep feeding the remaining bytes to the failed
 * parser forever, on a thread that other connections share.
 */
final class SaslFailureHandler implements Runnable {
    private final ActiveMQProtonRemotingConnection connection;
    private final ProtonHandler handler;

    SaslFailureHandler(ActiveMQProtonRemotingConnection connection) {
        this.connection = connection;
        handler = connection.getAmqpConnection().getHandler();
    }

    /** Checks for a parse failure. Runs after each read until the connection is open. */
    @Override
    public void run() {
        var transport = handler.getTransport();
        if (handler.getConnection().getRemoteState() != EndpointState.UNINITIALIZED) {
            return;
        }
        if (transport.getCondition() == null) {
            handler.afterFlush(this);
        } else {
            handler.runLater(connection.getTransportConnection()::forceClose);
            transport.close_tail();
        }
    }
}
