/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.thread.Threads;
import io.quorummq.rest.action.subscription.PushUrl;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.transport.HttpClientTransportOverHTTP;
import org.eclipse.jetty.http.HttpCookieStore;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.ClientConnector;
import org.eclipse.jetty.io.Transport;
import org.eclipse.jetty.util.SocketAddressResolver;
import org.eclipse.jetty.util.URIUtil;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;

/** A non-blocking HTTP client that posts messages to untrusted endpoints. */
final class PushClient implements AutoCloseable {
    /** The user agent of CMQ's push requests. */
    private static final String AGENT = "Qcloud Notification Service Agent";

    private static final int ANSWER_HEADER_BYTES_MAX = 16 << 10;
    private static final int THREADS = 8;
    private static final int LOOK_UP_THREADS = 32;
    private static final Duration LOOK_UP = Duration.ofSeconds(5);
    private static final Duration CONNECT = Duration.ofSeconds(5);
    /**
     * The idle timeout of a connection. It is shorter than the keep-alive timeout of servers, because a request fails
     * if the server closes the connection as it is being reused.
     */
    private static final Duration REST = Duration.ofSeconds(4);

    private static final Duration DESTINATION_REST = Duration.ofMinutes(5);

    private final HttpClient http;
    private final Transport transport;
    private final InstantSource clock;
    /** A separate pool for DNS lookups. An unanswered lookup blocks its thread and must not delay other work. */
    private final ThreadPoolExecutor lookUps = Threads.onDemand("push-names", LOOK_UP_THREADS, Duration.ofSeconds(10));

    /**
     * Starts a client.
     *
     * @param connections the maximum number of connections per subscription
     * @param own tests whether an IP address belongs to a cluster node
     * @param clock the wall clock
     */
    PushClient(int connections, PushSettings settings, Predicate<InetAddress> own, InstantSource clock) {
        this(connections, settings, own, clock, UnaryOperator.identity());
    }

    /**
     * Starts a client with a custom name resolver.
     *
     * @param resolver takes the system resolver and returns the resolver to use
     */
    PushClient(
            int connections,
            PushSettings settings,
            Predicate<InetAddress> own,
            InstantSource clock,
            UnaryOperator<SocketAddressResolver> resolver) {
        this.clock = clock;
        var connector = new ClientConnector();
        connector.setSelectors(1);
        http = new HttpClient(new HttpClientTransportOverHTTP(connector));
        var threads = new QueuedThreadPool(THREADS, 1);
        threads.setName("push");
        threads.setDaemon(true);
        http.setExecutor(threads);
        var timer = new ScheduledExecutorScheduler("push-timer", true);
        http.setScheduler(timer);
        var names = resolver.apply(new SocketAddressResolver.Async(lookUps, timer, LOOK_UP.toMillis()));
        http.setSocketAddressResolver(new EndpointGuard(names, settings.allowedNetworks(), own));
        transport = settings.proxy()
                .<Transport>map(proxy -> new ProxyTransport(proxy, names, threads))
                .orElse(Transport.TCP_IP);
        http.setMaxConnectionsPerDestination(connections);
        http.setMaxRequestsQueuedPerDestination(connections);
        http.setMaxResponseHeadersSize(ANSWER_HEADER_BYTES_MAX);
        http.setConnectTimeout(CONNECT.toMillis());
        http.setIdleTimeout(REST.toMillis());
        http.setDestinationIdleTimeout(DESTINATION_REST.toMillis());
        http.setFollowRedirects(false);
        http.setHttpCookieStore(new HttpCookieStore.Empty());
        http.setUserAgentField(new HttpField(HttpHeader.USER_AGENT, AGENT));
        try {
            http.start();
        } catch (Exception e) {
            throw new IllegalStateException(
                    "failed to start the HTTP client for push requests,"
                            + " so this node cannot push messages to HTTP subscriptions",
                    e);
        }
        http.getContentDecoderFactories().clear();
        // Authentication challenges and upgrades are not handled.
        http.getProtocolHandlers().clear();
        http.getProtocolHandlers().put(new PushExchange.InterimResponseHandler());
    }

    /**
     * Posts a message. The stage fails if there is no response within the timeout, which includes name resolution and
     * connecting.
     *
     * @param line the connection pool key; requests with the same key share connections and never wait for requests
     *     with another key
     */
    CompletableFuture<PushResponse> post(String line, URI endpoint, PushRequest message, Duration timeout) {
        try {
            var url = PushUrl.of(endpoint);
            // Jetty accepts a host name with an underscore only through the setter.
            var request = http.POST(url.scheme() + "://host.invalid" + url.pathAndQuery())
                    .host(url.host())
                    .port(url.port() < 0 ? URIUtil.getDefaultPortForScheme(url.scheme()) : url.port())
                    .transport(transport)
                    .tag(line)
                    .idleTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .headers(fields -> message.headers().forEach((name, value) -> fields.put(name, octets(value))))
                    .body(new BytesRequestContent(message.contentType(), message.body()));
            return new PushExchange(request, clock).send(http.getScheduler(), timeout);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Returns a string with one character per UTF-8 byte of the value, because Jetty writes each character as one byte.
     */
    private static String octets(String value) {
        return new String(value.getBytes(UTF_8), ISO_8859_1);
    }

    @Override
    public void close() {
        try {
            http.stop();
        } catch (Exception e) {
            throw new IllegalStateException(
                    "failed to stop the HTTP client for push requests;"
                            + " its threads and connections may remain until the process exits",
                    e);
        } finally {
            lookUps.shutdownNow();
        }
    }
}
