/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import java.security.NoSuchAlgorithmException;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.protocol.amqp.broker.AmqpInterceptor;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPRoutingHandler;
import org.apache.activemq.artemis.protocol.amqp.sasl.ServerSASL;
import org.apache.activemq.artemis.protocol.amqp.sasl.ServerSASLFactory;
import org.apache.activemq.artemis.protocol.amqp.sasl.scram.SHA256SCRAMServerSASLFactory;
import org.apache.activemq.artemis.spi.core.protocol.ProtocolManager;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.remoting.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Provides SCRAM-SHA-256 authentication against QuorumMQ's credentials to the AMQP clients of a broker that has a
 * {@link CredentialSecurityManager}. Other brokers in the same process keep Artemis' own SCRAM.
 *
 * <p>Artemis discovers this factory through the service loader and prefers it because of its precedence. It replaces a
 * JAAS login module and therefore needs no process-wide configuration. As with Artemis' own implementation, an acceptor
 * offers the mechanism only if its {@code saslMechanisms} parameter lists it.
 */
public final class CredentialScramFactory implements ServerSASLFactory {
    private static final int PRECEDENCE = 1_000;

    private final SHA256SCRAMServerSASLFactory artemisOwn = new SHA256SCRAMServerSASLFactory();

    @Override
    public String getMechanism() {
        return artemisOwn.getMechanism();
    }

    @Override
    public @Nullable ServerSASL create(
            ActiveMQServer server,
            ProtocolManager<AmqpInterceptor, AMQPRoutingHandler> manager,
            Connection connection,
            RemotingConnection remotingConnection) {
        if (!(server.getSecurityManager() instanceof CredentialSecurityManager credentials)) {
            return artemisOwn.create(server, manager, connection, remotingConnection);
        }
        try {
            return new CredentialScramExchange(
                    credentials.scramSecrets(),
                    credentials.loginFailures(),
                    remotingConnection.getRemoteAddress(),
                    user -> credentials.closeIfMisrouted(user, remotingConnection),
                    () -> credentials.slowDown(remotingConnection));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime does not support " + getMechanism(), e);
        }
    }

    @Override
    public int getPrecedence() {
        return PRECEDENCE;
    }

    @Override
    public boolean isDefaultPermitted() {
        return false;
    }
}
