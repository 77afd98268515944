/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.Transport;
import org.eclipse.jetty.util.Promise;
import org.eclipse.jetty.util.SocketAddressResolver;

/**
 * Connects to endpoints through a proxy tunnel to the IP address that {@link EndpointGuard} has checked. Jetty's own
 * proxy support sends the host name instead, which the proxy could resolve to a forbidden address.
 */
final class ProxyTransport extends Transport.Wrapper {
    private static final String TARGET = ProxyTransport.class.getName() + ".target";

    private final PushProxy proxy;
    private final SocketAddressResolver names;
    private final Executor executor;

    /**
     * Creates the transport.
     *
     * @param names resolves the proxy's host, which the guard does not check because the operator chose it
     */
    ProxyTransport(PushProxy proxy, SocketAddressResolver names, Executor executor) {
        super(Transport.TCP_IP);
        this.proxy = proxy;
        this.names = names;
        this.executor = executor;
    }

    @Override
    public void connect(SocketAddress address, Map<String, Object> context) {
        var target = (InetSocketAddress) address;
        if (proxy.bypassed().contains(target.getAddress())) {
            context.remove(TARGET); // All IP addresses of a host share one context.
            super.connect(target, context);
            return;
        }
        context.put(TARGET, target);
        Promise<List<InetSocketAddress>> resolved =
                Promise.from(found -> super.connect(found.get(0), context), failure -> fail(context, failure));
        names.resolve(proxy.host(), proxy.port(), context, resolved);
    }

    @Override
    public Connection newConnection(EndPoint endPoint, Map<String, Object> context) throws IOException {
        if (!(context.get(TARGET) instanceof InetSocketAddress target)) {
            return super.newConnection(endPoint, context);
        }
        // TLS reads the server name, and the name that the certificate must match, from this entry.
        context.put(ClientConnector.REMOTE_SOCKET_ADDRESS_CONTEXT_KEY, target);
        return new TunnelHandshake(
                endPoint,
                executor,
                proxy,
                target,
                () -> super.newConnection(endPoint, context),
                failure -> fail(context, failure));
    }

    private void fail(Map<String, Object> context, Throwable cause) {
        if (context.get(ClientConnector.CONNECTION_PROMISE_CONTEXT_KEY) instanceof Promise<?> connection) {
            connection.failed(new IOException("failed to open a tunnel through proxy " + proxy + ": " + cause, cause));
        }
    }
}
