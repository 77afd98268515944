/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyProtocolException;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol.AddressFamily;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.quorummq.core.thread.CauseChain;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettySNIHostnameHandler;
import org.apache.activemq.artemis.utils.CertificateUtil;
import org.apache.activemq.artemis.utils.SocketAddressUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the PROXY header and completes the TLS handshake of a new connection, reports its client and removes itself. */
final class ClientHandshake extends ChannelInboundHandlerAdapter {
    /** The name under which Artemis looks for the handler that has the client's certificates. */
    static final String TLS_HANDLER = "ssl";

    private static final Logger LOG = LoggerFactory.getLogger(ClientHandshake.class);

    private final AcceptorSettings acceptor;
    private final ThrottledLog log;
    private final Consumer<ClientIdentity> onIdentified;
    private @Nullable NettySNIHostnameHandler serverName;
    private ClientIdentity client = new ClientIdentity("", "", null, null);

    ClientHandshake(AcceptorSettings acceptor, ThrottledLog log, Consumer<ClientIdentity> onIdentified) {
        this.acceptor = acceptor;
        this.log = log;
        this.onIdentified = onIdentified;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.fireChannelActive();
        var channel = context.channel();
        if (!(channel.remoteAddress() instanceof InetSocketAddress remote)) {
            // The client has already reset the connection.
            var _ = context.close();
            return;
        }
        client = new ClientIdentity(
                SocketAddressUtil.toString(remote),
                String.valueOf(SocketAddressUtil.toString(channel.localAddress())),
                null,
                null);
        var proxies = acceptor.proxies();
        if (proxies.isPresent()) {
            var isProxy = proxies.get().include(remote.getAddress());
            context.pipeline()
                    .addBefore(
                            context.name(),
                            null,
                            new ProxyHeaderDetector(isProxy, acceptor.name(), log, () -> startTls(context)));
        } else {
            startTls(context);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!(message instanceof HAProxyMessage header)) {
            context.fireChannelRead(message);
            return;
        }
        try {
            var family = header.proxiedProtocol().addressFamily();
            if (header.command() == HAProxyCommand.PROXY
                    && (family == AddressFamily.AF_IPv4 || family == AddressFamily.AF_IPv6)) {
                client = new ClientIdentity(
                        header.sourceAddress() + ":" + header.sourcePort(),
                        header.destinationAddress() + ":" + header.destinationPort(),
                        header.protocolVersion().toString(),
                        null);
                client.setAddressesOf(context.channel());
                startTls(context, header.sourceAddress(), header.sourcePort());
            } else {
                // The proxy connects for itself, as for a health check, or does not know its client's address.
                startTls(context);
            }
        } finally {
            header.release();
        }
    }

    private void startTls(ChannelHandlerContext context) {
        var remote = (InetSocketAddress) context.channel().remoteAddress();
        startTls(context, remote.getAddress().getHostAddress(), remote.getPort());
    }

    private void startTls(ChannelHandlerContext context, String clientHost, int clientPort) {
        var tls = acceptor.tls();
        if (tls.isEmpty()) {
            finish(context, null);
            return;
        }
        try {
            var handler = tls.get().newHandler(context.alloc(), clientHost, clientPort);
            serverName = new NettySNIHostnameHandler();
            context.pipeline()
                    .addBefore(context.name(), null, serverName)
                    .addBefore(context.name(), TLS_HANDLER, handler);
        } catch (SSLException e) {
            // The cause is logged once, when the TLS files are loaded.
            LOG.debug("Closing the connection from {}", client.address(), e);
            var _ = context.close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
            context.fireUserEventTriggered(event);
        } else if (handshake.isSuccess()) {
            var session = context.pipeline().get(SslHandler.class).engine().getSession();
            finish(
                    context,
                    new ClientIdentity.Tls(
                            session.getProtocol(),
                            session.getCipherSuite(),
                            serverName == null ? null : serverName.getHostname(),
                            certificatesOf(context.channel())));
        } else if (handshake.cause() instanceof SSLException failure) {
            log.warn(
                    "The TLS handshake with {} on acceptor '{}' failed: {}",
                    client.address(),
                    acceptor.name(),
                    CauseChain.root(failure));
        }
    }

    private static List<X509Certificate> certificatesOf(Channel channel) {
        var chain = CertificateUtil.getCertsFromChannel(channel);
        return chain == null ? List.of() : List.of(chain);
    }

    private void finish(ChannelHandlerContext context, ClientIdentity.@Nullable Tls tls) {
        // This handler is removed last, because the data that is being decoded may still pass through its context.
        onIdentified.accept(new ClientIdentity(client.address(), client.destination(), client.proxyVersion(), tls));
        context.pipeline().remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (failure instanceof HAProxyProtocolException) {
            log.warn(
                    "Closed the connection from {} to acceptor '{}': its PROXY header is invalid: {}",
                    client.address(),
                    acceptor.name(),
                    failure.getMessage());
        }
        context.fireExceptionCaught(failure);
    }
}
