/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.thread.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes TCP connections on to a target, and delays the bytes in both directions as a long distance would. */
final class DelayProxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DelayProxy.class);
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int CHUNKS_MAX = 1024;

    private final ServerSocket server;
    private final InetSocketAddress target;
    private final Duration oneWay;
    private final ExecutorService threads = Threads.cached("delay-proxy");
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /** Holds no bytes at the end of the stream. */
    private record Chunk(ByteBuffer bytes, long dueNanos) {}

    DelayProxy(InetAddress own, InetSocketAddress target, Duration oneWay) throws IOException {
        this.target = target;
        this.oneWay = oneWay;
        server = new ServerSocket(0, 0, own);
        threads.execute(this::accept);
    }

    InetSocketAddress address() {
        return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
    }

    private void accept() {
        try {
            while (true) {
                var client = server.accept();
                threads.execute(() -> connect(client));
            }
        } catch (IOException | RejectedExecutionException e) {
            LOG.debug("The proxy for {} has stopped", target, e);
        }
    }

    private void connect(Socket client) {
        var upstream = new Socket();
        sockets.addAll(List.of(client, upstream));
        try (client;
                upstream) {
            upstream.connect(target);
            client.setTcpNoDelay(true);
            upstream.setTcpNoDelay(true);
            CompletableFuture.anyOf(pass(client, upstream), pass(upstream, client))
                    .join();
        } catch (IOException | CompletionException | RejectedExecutionException e) {
            LOG.debug("A connection to {} has ended", target, e);
        } finally {
            sockets.removeAll(List.of(client, upstream));
        }
    }

    /** Returns a future that completes when the bytes of one direction have ended. */
    private CompletableFuture<Boolean> pass(Socket from, Socket to) {
        var chunks = new LinkedBlockingQueue<Chunk>(CHUNKS_MAX);
        var pool = new FutureExecutor(threads);
        var _ = pool.call(() -> {
            try {
                var buffer = new byte[CHUNK_BYTES];
                for (var length = from.getInputStream().read(buffer);
                        length > 0;
                        length = from.getInputStream().read(buffer)) {
                    chunks.put(new Chunk(
                            ByteBuffer.wrap(Arrays.copyOf(buffer, length)), System.nanoTime() + oneWay.toNanos()));
                }
            } finally {
                chunks.put(new Chunk(ByteBuffer.allocate(0), 0));
            }
            return true;
        });
        return pool.call(() -> {
            for (var chunk = chunks.take(); chunk.bytes().hasRemaining(); chunk = chunks.take()) {
                while (chunk.dueNanos() - System.nanoTime() > 0) {
                    LockSupport.parkNanos(chunk.dueNanos() - System.nanoTime());
                }
                to.getOutputStream().write(chunk.bytes().array());
            }
            return true;
        });
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
        for (var socket : sockets) {
            socket.close();
        }
    }
}
