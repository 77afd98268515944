/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.core.thread.Threads;
import jakarta.jms.Connection;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs the JMS connections that fill or drain the large message backlog of the fault-injection test.
 * Each runs on its own thread, and the first failure is recorded.
 */
final class BacklogClients implements AutoCloseable {
    private static final Duration CLOSE_MAX = Duration.ofSeconds(30);

    private final ExecutorService threads = Threads.cached("torture-backlog");
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    /** Opens a connection and passes it to the client. The connection stays open until this is closed. */
    void start(Callable<Connection> connect, Client client) {
        threads.execute(() -> {
            try (var connection = connect.call()) {
                connection.setExceptionListener(this::fail);
                try {
                    client.run(connection);
                } catch (Exception e) {
                    fail(e); // Record the failure before closing the connection, which may block.
                }
                closed.await();
            } catch (Exception e) {
                fail(e);
            }
        });
    }

    void fail(Exception cause) {
        failure.compareAndSet(null, cause);
    }

    void throwFirstFailure() throws Exception {
        var first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    /** Returns whether the clients should stop. */
    boolean isOver() {
        return closed.getCount() == 0 || failure.get() != null;
    }

    @Override
    public void close() {
        closed.countDown();
        threads.shutdown();
        try {
            if (!threads.awaitTermination(CLOSE_MAX.toSeconds(), TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    /** The work to perform on one connection. */
    interface Client {
        void run(Connection connection) throws Exception;
    }
}
