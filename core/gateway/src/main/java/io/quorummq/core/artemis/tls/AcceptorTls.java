/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import io.quorummq.core.tls.TlsReloader;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.utils.ConfigurationHelper;
import org.jspecify.annotations.Nullable;

/**
 * Creates the TLS handlers for the connections of one acceptor, with all of Artemis' TLS options and with the newest
 * usable version of its key store, trust store and revocation list. It is thread-safe and needs no closing.
 */
public final class AcceptorTls {
    private final TlsReloader<NettyAcceptor> reloader;

    private AcceptorTls(TransportConfiguration acceptor) {
        reloader = new TlsReloader<>(new AcceptorTlsSource(acceptor));
    }

    /**
     * Loads the TLS files of a Netty acceptor, or returns empty if it does not use TLS. Files that cannot be loaded
     * cause no exception; see {@link TlsReloader#loadFailure}.
     */
    public static Optional<AcceptorTls> of(TransportConfiguration acceptor) {
        return ConfigurationHelper.getBooleanProperty(
                        TransportConstants.SSL_ENABLED_PROP_NAME, false, acceptor.getParams())
                ? Optional.of(new AcceptorTls(acceptor))
                : Optional.empty();
    }

    /**
     * Creates the handler for a new connection, without reading any file.
     *
     * @param peerHost the client's IP address, which {@code verifyHost} compares with its certificate
     * @throws SSLException if the files have never been loaded, or an option such as a cipher suite is not supported
     */
    public SslHandler newHandler(ByteBufAllocator allocator, @Nullable String peerHost, int peerPort)
            throws SSLException {
        var acceptor = reloader.current()
                .orElseThrow(() -> new SSLException(
                        reloader.name() + ": " + reloader.failure().orElse("its TLS files are not loaded")));
        try {
            return acceptor.getSslHandler(allocator, peerHost, peerPort);
        } catch (Exception e) {
            throw new SSLException(reloader.name() + ": " + e.getMessage(), e);
        }
    }

    /** Returns the object that must be checked periodically for changed files. */
    public TlsReloader<?> reloader() {
        return reloader;
    }
}
