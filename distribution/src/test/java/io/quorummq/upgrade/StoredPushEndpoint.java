/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/** The endpoint of the push subscriptions in the stored data. It accepts and records every request. */
final class StoredPushEndpoint implements AutoCloseable {
    private final List<Post> posts = new CopyOnWriteArrayList<>();
    private final List<String> alerts = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    StoredPushEndpoint(int port) {
        // The port is fixed, and can be busy for a moment. A process that another test is starting shares the previous
        // listener's descriptor until it executes its program.
        server = await().pollInSameThread()
                .atMost(Duration.ofMinutes(1))
                .ignoreException(BindException.class)
                .until(() -> HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0), Objects::nonNull);
        server.createContext("/hook", exchange -> {
            try (exchange) {
                var body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                posts.add(new Post(exchange.getRequestHeaders(), body));
                exchange.sendResponseHeaders(204, -1);
            }
        });
        server.createContext("/alerts", exchange -> {
            try (exchange) {
                alerts.add(exchange.getRequestURI() + " "
                        + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                exchange.sendResponseHeaders(204, -1);
            }
        });
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** Returns the requests for paths below /alerts, each as its URI and its body. */
    List<String> alerts() {
        return List.copyOf(alerts);
    }

    List<Post> posts() {
        return List.copyOf(posts);
    }

    @Override
    public void close() {
        server.stop(0);
    }

    record Post(Headers headers, String body) {}
}
