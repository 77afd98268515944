/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.core.thread.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * Closes a Raft server within a time limit.
 *
 * <p>Ratis 3.3.1 closes a log under its write lock and, while still holding it, joins the thread that evicts the log's
 * cache. That thread may be waiting for the same lock, which is a deadlock. This class therefore stops the eviction
 * thread first, without the lock; closing it a second time does nothing. The time limit covers anything else that may
 * hang.
 */
public final class RaftServerCloser {
    private RaftServerCloser() {}

    /**
     * Closes the server, and blocks until none of its threads is running.
     *
     * @throws CloseTimeoutException if threads of the server may still be running and writing; this process must
     *     not open the server again
     */
    public static void close(RaftServer server, RaftServer.Division division, Duration limit) throws IOException {
        var closed = new CompletableFuture<Void>();
        var closer = Threads.start("raft-close-" + division.getId(), () -> {
            try {
                eviction(division).ifPresent(AwaitToRun::close);
                server.close();
                closed.complete(null);
            } catch (IOException | RuntimeException | Error e) {
                closed.completeExceptionally(e);
            }
        });
        try {
            closed.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            var stack = new IllegalStateException("stack trace of the closing thread");
            stack.setStackTrace(closer.getStackTrace());
            throw new CloseTimeoutException("the Raft server did not close within " + limit, stack);
        } catch (ExecutionException e) {
            throw new IOException("the Raft server could not be closed: " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CloseTimeoutException("interrupted while the Raft server was closing", e);
        }
    }

    /** Returns the log's cache eviction thread, or empty if there is no log. */
    static Optional<AwaitToRun> eviction(RaftServer.Division division) {
        RaftLog log;
        try {
            log = division.getRaftLog();
        } catch (IllegalStateException e) {
            // The server never got as far as opening the log.
            return Optional.empty();
        }
        return Optional.of((AwaitToRun) RatisFields.CACHE_EVICTION.get(log));
    }
}
