/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.protocol.amqp.broker.AmqpInterceptor;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPRoutingHandler;
import org.apache.activemq.artemis.protocol.amqp.sasl.OAuthBearerServerSASLFactory;
import org.apache.activemq.artemis.protocol.amqp.sasl.SASLResult;
import org.apache.activemq.artemis.protocol.amqp.sasl.ServerSASL;
import org.apache.activemq.artemis.protocol.amqp.sasl.ServerSASLFactory;
import org.apache.activemq.artemis.protocol.amqp.sasl.XOAuth2ServerSASLFactory;
import org.apache.activemq.artemis.spi.core.protocol.ProtocolManager;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.remoting.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Slows down the failed logins of Artemis' SASL mechanisms for tokens, which also accept keys and passwords. Artemis
 * finds the subclasses as services.
 */
public abstract class TokenSaslFactory implements ServerSASLFactory {
    private final ServerSASLFactory artemisOwn;

    private TokenSaslFactory(ServerSASLFactory artemisOwn) {
        this.artemisOwn = artemisOwn;
    }

    @Override
    public String getMechanism() {
        return artemisOwn.getMechanism();
    }

    @Override
    public ServerSASL create(
            ActiveMQServer server,
            ProtocolManager<AmqpInterceptor, AMQPRoutingHandler> manager,
            Connection transport,
            RemotingConnection connection) {
        var exchange = artemisOwn.create(server, manager, transport, connection);
        return server.getSecurityManager() instanceof CredentialSecurityManager security
                ? new PacedExchange(exchange, () -> security.slowDown(connection))
                : exchange;
    }

    @Override
    public int getPrecedence() {
        return artemisOwn.getPrecedence() + 1;
    }

    @Override
    public boolean isDefaultPermitted() {
        return artemisOwn.isDefaultPermitted();
    }

    /** Provides {@code XOAUTH2}. */
    public static final class Xoauth2 extends TokenSaslFactory {
        public Xoauth2() {
            super(new XOAuth2ServerSASLFactory());
        }
    }

    /** Provides {@code OAUTHBEARER}. */
    public static final class OauthBearer extends TokenSaslFactory {
        public OauthBearer() {
            super(new OAuthBearerServerSASLFactory());
        }
    }

    private record PacedExchange(ServerSASL exchange, Runnable onFailure) implements ServerSASL {
        @Override
        public String getName() {
            return exchange.getName();
        }

        @Override
        public byte @Nullable [] processSASL(byte[] response) {
            var challenge = exchange.processSASL(response);
            if (!result().isSuccess()) {
                onFailure.run();
            }
            return challenge;
        }

        @Override
        public SASLResult result() {
            return exchange.result();
        }

        @Override
        public void done() {
            exchange.done();
        }
    }
}
