/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.protocol.amqp.broker.AmqpInterceptor;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPRoutingHandler;
import org.apache.activemq.artemis.protocol.amqp.sasl.PlainSASL;
import org.apache.activemq.artemis.protocol.amqp.sasl.PlainServerSASLFactory;
import org.apache.activemq.artemis.protocol.amqp.sasl.ServerSASL;
import org.apache.activemq.artemis.spi.core.protocol.ProtocolManager;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.remoting.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Replaces Artemis' SASL mechanism {@code PLAIN} with one that slows down failed logins, and that does not let a client
 * believe that it acts as another user. Artemis finds it as a service.
 */
public final class CredentialPlainFactory extends PlainServerSASLFactory {
    @Override
    public ServerSASL create(
            ActiveMQServer server,
            ProtocolManager<AmqpInterceptor, AMQPRoutingHandler> manager,
            Connection transport,
            RemotingConnection connection) {
        if (!(server.getSecurityManager() instanceof CredentialSecurityManager security)) {
            return super.create(server, manager, transport, connection);
        }
        return new PlainSASL(
                server.getSecurityStore(), manager.getSecurityDomain(), transport.getProtocolConnection()) {
            private boolean claimsOtherUser;

            @Override
            public byte @Nullable [] processSASL(byte[] response) {
                var fields = new String(response, UTF_8).split("\0", -1);
                claimsOtherUser = fields.length == 3 && !fields[0].isEmpty() && !fields[0].equals(fields[1]);
                return super.processSASL(response);
            }

            @Override
            protected boolean authenticate(@Nullable String user, @Nullable String password) {
                if (claimsOtherUser) {
                    security.loginFailures()
                            .add(
                                    user,
                                    connection.getRemoteAddress(),
                                    () -> "the authorization identity names another user");
                } else if (super.authenticate(user, password)) {
                    return true;
                }
                security.slowDown(connection);
                return false;
            }
        };
    }

    @Override
    public int getPrecedence() {
        return super.getPrecedence() + 1;
    }
}
