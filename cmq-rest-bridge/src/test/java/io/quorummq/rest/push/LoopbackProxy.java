/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorummq.core.thread.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;

/**
 * An HTTP proxy that records each request and tunnels it to one test endpoint, regardless of the target in the request.
 */
final class LoopbackProxy implements AutoCloseable {
    final List<String> requests = new CopyOnWriteArrayList<>();

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Threads.cached("proxy");
    private final int endpointPort;

    LoopbackProxy(RawEndpoint endpoint) throws IOException {
        endpointPort = endpoint.uri("/").getPort();
        threads.execute(this::serve);
    }

    String authority() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private void serve() {
        try (var client = server.accept()) {
            threads.execute(this::serve);
            requests.add(RawEndpoint.read(client.getInputStream()));
            try (var endpoint = new Socket(InetAddress.getLoopbackAddress(), endpointPort)) {
                client.getOutputStream()
                        .write("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 Connected\r\nVia: test\r\n\r\n"
                                .getBytes(ISO_8859_1));
                threads.execute(() -> copy(endpoint, client));
                copy(client, endpoint);
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // One of the two sides closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
    }
}
