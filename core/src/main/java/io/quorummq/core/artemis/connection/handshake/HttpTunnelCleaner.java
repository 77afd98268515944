/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.handshake;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.concurrent.ExecutorService;
import org.apache.activemq.artemis.core.remoting.impl.netty.HttpAcceptorHandler;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** Ends the thread that Artemis starts for a core connection with {@code httpEnabled}, which would outlive it. */
public final class HttpTunnelCleaner implements ActiveMQServerConnectionPlugin {
    @Override
    public void afterCreateConnection(RemotingConnection connection) {
        if (connection.getTransportConnection() instanceof NettyConnection netty) {
            var tunnel = netty.getChannel().pipeline().get(HttpAcceptorHandler.class);
            if (tunnel != null) {
                var executor = (ExecutorService) ArtemisFields.HTTP_TUNNEL_EXECUTOR.get(tunnel);
                var _ = netty.getChannel().closeFuture().addListener(closed -> executor.shutdownNow());
            }
        }
    }
}
