/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.handshake;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.gateway.login.ClientProtocol;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import org.apache.activemq.artemis.utils.ProxyProtocolUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disconnects clients whose protocol an acceptor does not serve, and logs how to enable it. Artemis would mistake them
 * for core clients and wait, or for AMQP clients without a user name.
 */
public final class DisabledProtocols {
    private static final Logger LOG = LoggerFactory.getLogger(DisabledProtocols.class);

    private final String acceptor;
    private final Set<String> enabled;
    private final LogLimiter warnings;

    /**
     * Creates the check for one acceptor.
     *
     * @param enabled the protocols that the acceptor serves
     */
    public DisabledProtocols(String acceptor, Set<String> enabled, InstantSource clock) {
        this.acceptor = acceptor;
        this.enabled = Set.copyOf(enabled);
        this.warnings = new LogLimiter(Duration.ofMinutes(1), clock);
    }

    /** Returns a handler for one new connection. It must be added before the handler that selects the protocol. */
    public ChannelHandler newHandler() {
        return new ProtocolCheck(this);
    }

    boolean contain(ClientProtocol protocol) {
        return !enabled.contains(protocol.name());
    }

    /** Logs at most once a minute for each protocol. */
    void warn(ClientProtocol protocol, Channel client) {
        if (!warnings.allows(protocol)) {
            return;
        }
        if (protocol == ClientProtocol.AMQP_0) {
            LOG.warn(
                    "Closed the connection from {} to acceptor '{}': the client uses AMQP 0-9-1 (as RabbitMQ clients do) or another"
                            + " version before 1.0, which is not supported. It needs an AMQP 1.0 library",
                    ProxyProtocolUtil.getRemoteAddress(client),
                    acceptor);
        } else {
            LOG.warn(
                    "Closed the connection from {} to acceptor '{}': the client uses {}, which is not enabled there. To enable it, add"
                            + " {} to the acceptor's protocols in broker.xml on every node and restart the nodes",
                    ProxyProtocolUtil.getRemoteAddress(client),
                    acceptor,
                    protocol,
                    protocol);
        }
    }
}
