/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection;

import java.net.InetSocketAddress;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateSessionMessage;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.ConfigurationHelper;

/**
 * Lets a core client send its password only to accepted endpoints.
 *
 * @param accepts must not throw, because Artemis would then send the packet
 */
public record OutgoingLoginFilter(Predicate<InetSocketAddress> accepts) implements Interceptor {
    @Override
    public boolean intercept(Packet packet, RemotingConnection connection) {
        if (!(packet instanceof CreateSessionMessage)) {
            return true;
        }
        var connector = connection.getTransportConnection().getConnectorConfig().getParams();
        return accepts.test(new InetSocketAddress(
                ConfigurationHelper.getStringProperty(
                        TransportConstants.HOST_PROP_NAME, TransportConstants.DEFAULT_HOST, connector),
                ConfigurationHelper.getIntProperty(
                        TransportConstants.PORT_PROP_NAME, TransportConstants.DEFAULT_PORT, connector)));
    }
}
