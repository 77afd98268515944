/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;

/** A plain in-memory Artemis broker without QuorumMQ, listening on a free port. */
public final class PlainArtemis implements AutoCloseable {
    private final ActiveMQServer server;

    public PlainArtemis() throws Exception {
        this("");
    }

    /** Starts a broker with further acceptor options, each preceded by a semicolon. */
    PlainArtemis(String acceptorOptions) throws Exception {
        var configuration = new ConfigurationImpl()
                .setPersistenceEnabled(false)
                .setSecurityEnabled(false)
                .setJMXManagementEnabled(false)
                .addAcceptorConfiguration("all", "tcp://127.0.0.1:0?protocols=CORE,AMQP" + acceptorOptions);
        configuration.addAddressSetting(
                "#",
                new AddressSettings()
                        .setDefaultQueueRoutingType(RoutingType.ANYCAST)
                        .setDefaultAddressRoutingType(RoutingType.ANYCAST)
                        .setAutoDeleteQueues(false)
                        .setAutoDeleteAddresses(false));
        server = ActiveMQServers.newActiveMQServer(configuration, false);
        server.start();
    }

    public int port() {
        return ((NettyAcceptor) server.getRemotingService().getAcceptor("all")).getActualPort();
    }

    ActiveMQServer server() {
        return server;
    }

    /** Returns the number of connections accepted so far. */
    public long totalConnections() {
        return server.getTotalConnectionCount();
    }

    @Override
    public void close() {
        try {
            server.stop();
        } catch (Exception e) {
            throw new IllegalStateException("the broker did not stop", e);
        }
    }
}
