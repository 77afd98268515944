/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.core.credential.CommandKey;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.memory.SocketMemory;
import io.quorummq.core.tls.TlsReloader;
import io.quorummq.rest.api.Administration;
import io.quorummq.rest.api.RestApi;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.tcp.TcpAuthenticator;
import io.quorummq.rest.tcp.TcpConnection;
import io.quorummq.rest.tcp.TcpConnectionFactory;
import io.quorummq.rest.transport.CmqConnector;
import io.quorummq.rest.transport.EndpointException;
import io.quorummq.rest.transport.HeaderMemory;
import io.quorummq.rest.transport.HttpsTls;
import io.quorummq.rest.transport.ListenEndpoint;
import io.quorummq.rest.transport.RestSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.UnresolvedAddressException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the CMQ HTTP API and the REST API on all configured endpoints. {@link #start} and {@link #close} must each be called once, by
 * the same thread.
 */
public final class CmqHttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CmqHttpServer.class);
    private static final int ACCEPT_QUEUE = 1024;

    /** Small because a connection keeps its buffer during a long poll. Most requests fit in this size. */
    private static final int INPUT_BUFFER_BYTES = 4096;

    private static final int RESPONSE_HEADER_BYTES_MAX = 64 * 1024;

    private final RestSettings settings;
    private final RequestRouter requests;
    private final Server server;
    private final Supplier<TcpConnectionFactory> tcp;
    private final HeaderMemory headerMemory;
    private final SocketMemory responses;
    private final Optional<HttpsTls> tls;
    private final RouteResolver routes;
    private final RestApi rest;
    private final List<CmqConnector> connectors = new ArrayList<>();

    /**
     * Creates the server without opening any ports. Throws {@link EndpointException} if the key store cannot be loaded.
     *
     * @param requests processes the requests; it is closed when this server is closed
     * @param clock the clock used to check the age of signed requests
     */
    public CmqHttpServer(RestSettings settings, RequestRouter requests, Credentials credentials, InstantSource clock) {
        this(settings, requests, credentials, clock, null);
    }

    /** Creates a server that also serves the API of another module. */
    public CmqHttpServer(
            RestSettings settings,
            RequestRouter requests,
            Credentials credentials,
            InstantSource clock,
            @Nullable ForeignApi foreign) {
        this.settings = settings;
        this.requests = requests;
        this.tls = tls(settings);
        // Each endpoint permanently occupies one acceptor thread and one selector thread.
        this.server = new Server(new HttpThreadPool(settings.maxThreads()
                + 2 * (settings.endpoints().size() + (settings.tcpPort().isPresent() ? 1 : 0))));
        var logins = new TcpAuthenticator(credentials, clock);
        this.headerMemory = new HeaderMemory(settings);
        this.responses =
                new SocketMemory("max-response-memory-bytes", settings.maxResponseMemoryBytes(), System::nanoTime);
        var bounds = new TcpConnection.TcpLimits(settings);
        this.tcp = () -> new TcpConnectionFactory(requests, logins, bounds);
        var answers = new JsonResponseCodec(settings.gatewayErrors());
        var authentication = new RequestAuthenticator(credentials, clock, settings.timestampWindow());
        this.routes = new RouteResolver(settings, answers);
        var cmq = new CmqRequestHandler(
                requests, authentication, answers, routes, new V3RequestHandler(requests, credentials, clock));
        this.rest = new RestApi(settings, requests, credentials, clock, new SecureRandom());
        server.setHandler(new ApiHandler(cmq, rest, foreign, requests, answers, settings, server.getScheduler()));
        server.setErrorHandler(new HttpErrorHandler(rest));
    }

    /**
     * Validates the settings without opening any ports. Throws {@link EndpointException} if a key store cannot be used.
     */
    public static void check(RestSettings settings) {
        var _ = tls(settings);
    }

    /** Starts listening. If any endpoint cannot be opened, closes all of them and throws {@link EndpointException}. */
    public void start() {
        try {
            for (var endpoint : settings.endpoints()) {
                listen(endpoint, protocols(endpoint));
            }
            settings.tcpPort()
                    .ifPresent(port -> listen(
                            new ListenEndpoint(
                                    false, settings.endpoints().get(0).host(), port),
                            tcp.get()));
            var limit = new NetworkConnectionLimit(settings.maxConnections(), server);
            server.addBean(limit);
            server.start();
            reviewResponses();
        } catch (EndpointException refused) {
            connectors.forEach(CmqConnector::close);
            throw refused;
        } catch (Exception e) {
            connectors.forEach(CmqConnector::close);
            throw new IllegalStateException(
                    "failed to start the HTTP server of the CMQ API, so the API is unavailable on this node", e);
        }
    }

    /** Repeats until the server's scheduler stops. */
    private void reviewResponses() {
        server.getScheduler().schedule(this::reviewResponses, SocketMemory.STALL_MIN.dividedBy(2));
        responses.review();
    }

    private void listen(ListenEndpoint endpoint, ConnectionFactory... protocols) {
        var connector = new CmqConnector(
                server, endpoint, settings.requestTimeout().toMillis(), headerMemory, responses, protocols);
        connector.setIdleTimeout(settings.idleTimeout().toMillis());
        connector.setAcceptQueueSize(ACCEPT_QUEUE);
        connectors.add(connector);
        open(connector);
        server.addConnector(connector);
    }

    /** Returns the URLs of the HTTP endpoints in configuration order, with the ports that were actually bound. */
    public List<URI> endpoints() {
        return connectors.stream()
                .limit(settings.endpoints().size())
                .map(connector -> connector.endpoint().uri(connector.getLocalPort()))
                .toList();
    }

    /** Publishes the memory of unread responses, and the connections that were closed for it. */
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("quorummq.cmq.unsent.bytes", responses::bytes)
                .description("CMQ and REST responses that their clients have not yet read")
                .register(registry);
        FunctionCounter.builder("quorummq.cmq.dropped.connections", responses, SocketMemory::closures)
                .description("CMQ and REST connections that were closed because unread responses exceeded their limit")
                .register(registry);
    }

    /** Returns the reloader of the key store, if there is an HTTPS endpoint. */
    public Optional<TlsReloader<?>> tlsReloader() {
        return tls.map(HttpsTls::reloader);
    }

    /** Returns the first endpoint that serves the TCP protocol, with the port that was actually bound. */
    public ListenEndpoint tcpEndpoint() {
        var first = connectors.get(0);
        return new ListenEndpoint(
                false, first.endpoint().host(), settings.tcpPort().orElseGet(first::getLocalPort));
    }

    /** Lets the REST API manage the users and the configuration of a cluster, and report its status. */
    public void administer(Administration cluster) {
        rest.administer(cluster);
    }

    /** Accepts the key of this node's commands as the password of any built-in user. */
    public void accept(CommandKey key) {
        rest.accept(key);
    }

    /** Makes route queries return the other nodes of the cluster too. */
    public void routeTo(ClusterRoutes cluster) {
        routes.use(cluster);
    }

    /**
     * Stops accepting connections, ends in-flight requests as described in {@link RequestRouter#close}, and stops the
     * server.
     */
    @Override
    public void close() {
        close(RequestRouter.DRAIN_MAX);
    }

    /** Works like {@link #close()}, but waits at most the given time. */
    public void close(Duration drainTimeout) {
        connectors.forEach(CmqConnector::close);
        requests.close(drainTimeout);
        try {
            server.stop();
        } catch (Exception e) {
            LOG.warn("The HTTP server of the CMQ API did not stop cleanly; the shutdown continues", e);
        }
    }

    private ConnectionFactory[] protocols(ListenEndpoint endpoint) {
        var http = new HttpConfiguration();
        http.setSendServerVersion(false);
        http.setSendXPoweredBy(false);
        http.setInputBufferSize(INPUT_BUFFER_BYTES);
        // From a connection's second request on, the cache would take 100 KB per connection.
        http.setHeaderCacheSize(0);
        http.setRequestHeaderSize(settings.maxHeaderBytes());
        // The REST API returns the fields of a raw message as headers, and must see their values unchanged.
        http.setMaxResponseHeaderSize(RESPONSE_HEADER_BYTES_MAX);
        http.setHeaderCacheCaseSensitive(true);
        // Its names may contain encoded slashes and dots. ApiHandler applies Jetty's default rules to all other paths.
        http.setUriCompliance(UriCompliance.UNSAFE);
        var http1 = new HttpConnectionFactory(http);
        if (!endpoint.tls()) {
            return new ConnectionFactory[] {new DetectorConnectionFactory(tcp.get()), http1};
        }
        var contexts = tls.orElseThrow().newContextFactory();
        return new ConnectionFactory[] {new SslConnectionFactory(contexts, http1.getProtocol()), http1};
    }

    /** Loads the key store that all HTTPS endpoints share, if there is such an endpoint. */
    private static Optional<HttpsTls> tls(RestSettings settings) {
        return settings.endpoints().stream()
                .filter(ListenEndpoint::tls)
                .findFirst()
                .map(endpoint -> new HttpsTls(
                        "cmq",
                        "the CMQ HTTPS port",
                        endpoint,
                        settings.keyStore().orElseThrow(),
                        settings.keyStorePassword().orElseThrow(),
                        settings.trustStore().orElse(null)));
    }

    private static void open(CmqConnector connector) {
        try {
            connector.open();
        } catch (IOException e) {
            var cause = e.getCause() == null ? e : e.getCause();
            var unknown = cause instanceof UnresolvedAddressException;
            var reason = unknown ? "the host name is unknown" : String.valueOf(cause.getMessage());
            throw new EndpointException(connector.endpoint(), reason, e);
        }
    }
}
