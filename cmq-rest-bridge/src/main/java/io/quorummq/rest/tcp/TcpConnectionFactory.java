/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.tcp;

import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.CmqEndPoint;
import java.nio.ByteBuffer;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;

/**
 * The Jetty connection factory for CMQ's TCP protocol. It serves a dedicated port and also shares ports with HTTP,
 * which is possible because no HTTP request begins with a zero byte.
 */
public final class TcpConnectionFactory extends AbstractConnectionFactory implements ConnectionFactory.Detecting {
    private final RequestRouter requests;
    private final TcpAuthenticator logins;
    private final TcpConnection.TcpLimits bounds;

    public TcpConnectionFactory(RequestRouter requests, TcpAuthenticator logins, TcpConnection.TcpLimits bounds) {
        super("cmq-tcp");
        this.requests = requests;
        this.logins = logins;
        this.bounds = bounds;
    }

    @Override
    public Detection detect(ByteBuffer first) {
        if (!first.hasRemaining()) {
            return Detection.NEED_MORE_BYTES;
        }
        return first.get(first.position()) == 0 ? Detection.RECOGNIZED : Detection.NOT_RECOGNIZED;
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
        return configure(
                new TcpConnection(CmqEndPoint.of(endPoint), connector.getExecutor(), requests, logins, bounds),
                connector,
                endPoint);
    }
}
