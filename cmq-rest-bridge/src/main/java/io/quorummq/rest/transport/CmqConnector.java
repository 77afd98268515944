/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import io.quorummq.core.memory.SocketMemory;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;

/**
 * A Jetty connector for one endpoint. Its connections detect a client that disconnects while its request is waiting.
 */
public final class CmqConnector extends ServerConnector {
    private final ListenEndpoint endpoint;
    private final long headMillisMax;
    private final HeaderMemory headerMemory;
    private final SocketMemory responses;

    /**
     * Creates a connector.
     *
     * @param headMillisMax the maximum time to receive the request line and headers
     */
    public CmqConnector(
            Server server,
            ListenEndpoint endpoint,
            long headMillisMax,
            HeaderMemory headerMemory,
            SocketMemory responses,
            ConnectionFactory... protocols) {
        super(server, 1, 1, protocols);
        this.endpoint = endpoint;
        this.headMillisMax = headMillisMax;
        this.headerMemory = headerMemory;
        this.responses = responses;
        setHost(endpoint.host());
        setPort(endpoint.port());
    }

    public ListenEndpoint endpoint() {
        return endpoint;
    }

    @Override
    protected SocketChannelEndPoint newEndPoint(SocketChannel channel, ManagedSelector selector, SelectionKey key) {
        var endPoint = new CmqEndPoint(
                channel, selector, key, getScheduler(), getExecutor(), headMillisMax, headerMemory, responses);
        endPoint.setIdleTimeout(getIdleTimeout());
        return endPoint;
    }
}
