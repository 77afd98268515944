/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorummq.core.thread.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.function.IntSupplier;

/** An HTTP server on the loopback interface that records the requests posted to it. */
public final class TestEndpoint implements AutoCloseable {
    /** A recorded request and the time at which it arrived. */
    public record Post(Headers headers, byte[] bytes, long nanos) {
        String body() {
            return new String(bytes, UTF_8);
        }

        public String header(String name) {
            return headers.getFirst(name);
        }
    }

    public final List<Post> posts = new CopyOnWriteArrayList<>();
    public final Map<String, String> responseHeaders = new ConcurrentHashMap<>();

    private final ExecutorService threads = Threads.cached("endpoint");
    private final HttpServer server;

    /**
     * Starts the server.
     *
     * @param status supplies the status code of each response; may block
     */
    public TestEndpoint(IntSupplier status) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
        server.setExecutor(threads);
        server.createContext("/", exchange -> answer(exchange, status));
        server.start();
    }

    private void answer(HttpExchange exchange, IntSupplier status) throws IOException {
        var body = exchange.getRequestBody().readAllBytes();
        posts.add(new Post(exchange.getRequestHeaders(), body, System.nanoTime()));
        responseHeaders.forEach(exchange.getResponseHeaders()::set);
        exchange.sendResponseHeaders(status.getAsInt(), -1);
        exchange.close();
    }

    public String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/hook";
    }

    List<String> bodies() {
        return posts.stream().map(Post::body).toList();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
