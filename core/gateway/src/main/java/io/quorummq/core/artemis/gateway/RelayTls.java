/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Adds mutual TLS to the connections between nodes, if the cluster has node certificates. */
record RelayTls(@Nullable Supplier<SSLContext> context) {
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    /** Rejects an address at which others could read or alter the relayed data, including the clients' identities. */
    void requireProtected(InetSocketAddress address) throws IOException {
        if (context == null && !address.getAddress().isLoopbackAddress()) {
            throw new IOException("relaying over a network requires node certificates, and etc/tls has none");
        }
    }

    void addServerHandler(Channel channel) {
        if (context != null) {
            var engine = context.get().createSSLEngine();
            engine.setUseClientMode(false);
            engine.setNeedClientAuth(true);
            engine.setEnabledProtocols(PROTOCOLS);
            channel.pipeline().addLast(new ConcealedTlsHandler(new SslHandler(engine)));
        }
    }

    void addClientHandler(Channel channel, Route.Relay target) {
        if (context != null) {
            var engine = context.get().createSSLEngine(target.host(), target.port());
            engine.setUseClientMode(true);
            var parameters = engine.getSSLParameters();
            parameters.setProtocols(PROTOCOLS);
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            engine.setSSLParameters(parameters);
            channel.pipeline().addLast(new SslHandler(engine));
        }
    }
}
