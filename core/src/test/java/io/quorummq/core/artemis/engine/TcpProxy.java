/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A TCP proxy between a client and the engine. Closing it drops both connections without a protocol-level close, as if
 * the client had been killed.
 */
public final class TcpProxy implements AutoCloseable {
    private static final int RECEIVE_BUFFER_BYTES = 128 << 10;

    private final int target;
    private final ServerSocket entrance;
    private final List<Socket> ends = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

    public TcpProxy(int target) throws IOException {
        this.target = target;
        this.entrance = new ServerSocket();
        entrance.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
        entrance.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        start(this::accept);
    }

    public int port() {
        return entrance.getLocalPort();
    }

    /** Closes only the clients' side of the current connections. The engine gets no sign of that. */
    public void dropClients() throws IOException {
        for (var end : ends) {
            if (end.getLocalPort() == port()) {
                end.close();
            }
        }
    }

    /** Stops reading from the clients. The proxy's sockets still take a few hundred kilobytes. */
    public void pause() {
        resumed = new CompletableFuture<>();
    }

    public void resume() {
        resumed.complete(null);
    }

    private void accept() throws IOException {
        while (true) {
            var client = entrance.accept();
            var engine = new Socket(InetAddress.getLoopbackAddress(), target);
            ends.addAll(List.of(client, engine));
            start(() -> forward(client, engine));
            start(() -> engine.getInputStream().transferTo(client.getOutputStream()));
        }
    }

    private void forward(Socket client, Socket engine) throws IOException {
        var input = client.getInputStream();
        var buffer = new byte[8 << 10];
        for (var length = input.read(buffer); length >= 0; length = input.read(buffer)) {
            resumed.join();
            engine.getOutputStream().write(buffer, 0, length);
        }
    }

    private static void start(SocketTask carrying) {
        var thread = new Thread(() -> {
            try {
                carrying.carry();
            } catch (IOException cut) {
                // Expected when the proxy is closed.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        resume();
        entrance.close();
        for (var end : ends) {
            end.close();
        }
    }

    /** A task that runs until its socket is closed. */
    @FunctionalInterface
    private interface SocketTask {
        void carry() throws IOException;
    }
}
