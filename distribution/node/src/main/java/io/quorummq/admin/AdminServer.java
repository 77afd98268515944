/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin;

import io.quorummq.admin.console.Console;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.tls.TlsReloader;
import io.quorummq.rest.http.JerseyDispatcher;
import io.quorummq.rest.transport.HttpsTls;
import io.quorummq.rest.transport.ListenEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /health/live}, {@code /health/ready}, {@code /health/leader} and {@code /metrics} over plain HTTP
 * without authentication. It uses a few dedicated threads, so that it responds even when the rest of the node is busy.
 * The web console is served on the same port. An optional HTTPS port serves the same paths.
 */
public final class AdminServer implements AutoCloseable {
    private static final int THREADS_MAX = 6;
    private static final int THREADS_MIN = 2;
    private static final int IDLE_MILLIS_MAX = 30_000;
    private static final int HEADER_BYTES_MAX = 8 << 10;
    private static final int WAITING_CONNECTIONS_MAX = 64;
    private static final int CONNECTIONS_MAX = 512;

    /** Above this, old connections are closed, so that health probes and other users get through. */
    private static final int KEPT_CONNECTIONS_MAX = 480;

    private final AdminSettings settings;
    private final Optional<HttpsTls> tls;
    private final ServerConnector plain;
    private final @Nullable ServerConnector secure;

    /**
     * Creates a server that is not yet listening.
     *
     * @param metrics supplies the metrics for a request without a login, in the Prometheus text format
     * @param privateMetrics supplies the metrics for the credential of a request, in the same format
     * @param console gets the first chance to handle each request, and must not block the thread
     */
    public AdminServer(
            AdminSettings settings,
            Health health,
            Function<Request, String> metrics,
            Function<Request, CompletionStage<String>> privateMetrics,
            Request.Handler console) {
        this.settings = settings;
        var resources = new JerseyDispatcher(new AdminResource(settings, health, metrics, privateMetrics));
        plain = connector(new Routes(console, resources), settings.port(), null);
        tls = settings.https().map(AdminSettings.Https::tls);
        secure = settings.https()
                .map(https -> connector(
                        new Routes(console, resources),
                        https.endpoint().port(),
                        tls.orElseThrow().newContextFactory()))
                .orElse(null);
    }

    /**
     * Creates a connector with its own threads, so that TLS handshakes on one port do not delay a health probe on the
     * other.
     */
    private ServerConnector connector(Handler routes, int port, SslContextFactory.@Nullable Server contexts) {
        var threads = new QueuedThreadPool(THREADS_MAX, THREADS_MIN);
        threads.setName("admin");
        threads.setReservedThreads(0);
        var server = new Server(threads);
        server.setHandler(routes);
        var http = new HttpConfiguration();
        http.setSendServerVersion(false);
        http.setRequestHeaderSize(HEADER_BYTES_MAX);
        http.setHeaderCacheSize(0); // The cache would take 100 KB per connection.
        if (contexts != null) {
            // Prometheus requests the IP address of a pod, and verifies the certificate against a configured name.
            var secured = new SecureRequestCustomizer();
            secured.setSniHostCheck(false);
            http.addCustomizer(secured);
        }
        var connector = new ServerConnector(
                server, 1, 1, AbstractConnectionFactory.getFactories(contexts, new HttpConnectionFactory(http)));
        connector.setHost(settings.host());
        connector.setPort(port);
        connector.setIdleTimeout(IDLE_MILLIS_MAX);
        connector.setAcceptQueueSize(WAITING_CONNECTIONS_MAX);
        server.addConnector(connector);
        connector.addEventListener(new ConnectionEvictor(KEPT_CONNECTIONS_MAX));
        server.addBean(new NetworkConnectionLimit(CONNECTIONS_MAX, server));
        return connector;
    }

    /** Starts listening. Throws {@link ConfigurationException} if the TLS port cannot be opened. */
    public void start() throws Exception {
        plain.getServer().start();
        if (secure != null) {
            try {
                secure.getServer().start();
            } catch (IOException e) {
                throw new ConfigurationException(
                        "admin: cannot listen on " + uri(secure, true).getAuthority() + ": "
                                + Objects.requireNonNullElse(e.getCause(), e).getMessage() + "; change 'https-port' of "
                                + AdminPlugin.class.getName(),
                        e);
            }
        }
    }

    /** Returns the reloader of the key store, if there is an HTTPS port. */
    public Optional<TlsReloader<?>> tlsReloader() {
        return tls.map(HttpsTls::reloader);
    }

    /** Returns the URL of the plain HTTP port. */
    public URI endpoint() {
        return uri(plain, false);
    }

    /**
     * Returns the URL of the console, once the server is listening. The result is empty if the console is reachable
     * neither over TLS nor on a loopback address.
     */
    public Optional<URI> console() {
        if (secure != null) {
            return Optional.of(uri(secure, true).resolve(Console.PATH));
        }
        return Optional.ofNullable(new InetSocketAddress(settings.host(), 0).getAddress())
                .filter(address -> address.isLoopbackAddress() || address.isAnyLocalAddress())
                .map(address -> endpoint().resolve(Console.PATH));
    }

    private URI uri(ServerConnector connector, boolean isTls) {
        var port = connector.getLocalPort() > 0 ? connector.getLocalPort() : connector.getPort();
        return new ListenEndpoint(isTls, settings.host(), port).uri(port);
    }

    @Override
    public void close() {
        try {
            plain.getServer().stop();
            if (secure != null) {
                secure.getServer().stop();
            }
        } catch (Exception e) {
            throw new IllegalStateException("the admin server did not stop: " + e.getMessage(), e);
        }
    }

    /** Routes a request to the console first. For all other paths, only GET and HEAD are allowed. */
    private static final class Routes extends Handler.Abstract {
        private static final byte[] NO_BODY = {};

        private final Request.Handler console;
        private final JerseyDispatcher resources;

        Routes(Request.Handler console, JerseyDispatcher resources) {
            this.console = console;
            this.resources = resources;
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) throws Exception {
            if (console.handle(request, response, callback)) {
                return true;
            }
            if (HttpMethod.GET.is(request.getMethod()) || HttpMethod.HEAD.is(request.getMethod())) {
                resources.dispatch(request, NO_BODY, response, callback);
                return true;
            }
            response.setStatus(HttpStatus.METHOD_NOT_ALLOWED_405);
            response.getHeaders()
                    .put(HttpHeader.ALLOW, "GET, HEAD")
                    .put(HttpHeader.CONTENT_TYPE, "application/json")
                    .put(HttpHeader.CACHE_CONTROL, "no-store");
            Content.Sink.write(response, true, "{\"error\":\"only GET\"}", callback);
            return true;
        }
    }
}
