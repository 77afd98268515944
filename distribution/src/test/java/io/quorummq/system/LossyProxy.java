/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** A TCP proxy that looks to its clients like another node, which can lose its responses and then fail for good. */
public final class LossyProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<Socket> abandoned = new CopyOnWriteArrayList<>();
    private volatile boolean dropsResponses;

    public LossyProxy(int targetPort) throws IOException {
        start(() -> {
            while (true) {
                var client = server.accept();
                sockets.add(client);
                var target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                sockets.add(target);
                start(() -> copy(client, target, () -> false));
                start(() -> copy(target, client, () -> dropsResponses));
            }
        });
    }

    /** Returns the host and port for clients. */
    public String at() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** From now on, requests still reach the target, but the clients get no response. */
    void dropResponses() {
        dropsResponses = true;
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Returns the number of connections so far. */
    public int accepted() {
        return sockets.size() / 2;
    }

    /** Closes only the clients' side of the current connections. The target gets no sign of that. */
    public void dropClients() throws IOException {
        var current = List.copyOf(sockets);
        abandoned.addAll(current);
        for (var socket : current) {
            if (socket.getLocalPort() == port()) {
                socket.close();
            }
        }
    }

    /** Closes all connections and refuses new ones. */
    void fail() throws IOException {
        server.close();
        for (var socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        fail();
    }

    private void copy(Socket from, Socket to, BooleanSupplier drop) throws IOException {
        try {
            var buffer = new byte[8192];
            int length;
            while ((length = from.getInputStream().read(buffer)) >= 0) {
                if (!drop.getAsBoolean()) {
                    to.getOutputStream().write(buffer, 0, length);
                }
            }
        } finally {
            if (!abandoned.contains(to)) {
                to.close();
            }
        }
    }

    private static void start(SocketTask task) {
        var thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // Expected when the proxy or one side has closed its socket.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @FunctionalInterface
    private interface SocketTask {
        void run() throws IOException;
    }
}
