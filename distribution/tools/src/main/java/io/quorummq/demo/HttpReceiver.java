/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP endpoint on a free local port that accepts every request and records its body. The demo uses it as a push
 * subscriber of a topic.
 */
final class HttpReceiver implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    /** The property that allows a node to push to this host. */
    static final String ALLOWED = "quorummq.push.allowed.networks";

    private static final int NO_CONTENT = 204;

    private final HttpServer server;
    private final BlockingQueue<String> bodies = new LinkedBlockingQueue<>();

    HttpReceiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handleRequest);
        server.start();
    }

    private void handleRequest(HttpExchange exchange) throws IOException {
        try (exchange) {
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(NO_CONTENT, -1);
        }
    }

    String address() {
        return "http://" + HOST + ":" + server.getAddress().getPort() + "/";
    }

    /** Removes and returns the oldest recorded body, waiting up to the given time for one. */
    Optional<String> next(Duration wait) throws InterruptedException {
        return Optional.ofNullable(bodies.poll(wait.toMillis(), TimeUnit.MILLISECONDS));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
