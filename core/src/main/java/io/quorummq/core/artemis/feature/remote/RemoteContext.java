/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.connection.flow.ConnectionDrain;
import io.quorummq.core.artemis.feature.consumer.ClientCloser;
import io.quorummq.core.artemis.feature.outbox.OutboxEngine;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Futures;
import io.quorummq.core.thread.LazyWakeupThreadPool;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.ActiveMQThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds what all components for remote consumers of one engine share. */
final class RemoteContext {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteContext.class);

    private final ActiveMQServer server;
    private final EngineContext engine;
    private final TenantResolver owners;
    private final DeferredResponses responses;
    private final LinkTransport loopback;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<DelegatedConnection, CompletableFuture<Void>> cleanups = new ConcurrentHashMap<>();
    private final Set<RemotingConnection> closed =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private volatile @Nullable LinkTransport transport;
    private volatile boolean isDraining;
    private volatile boolean isStopping;
    private @Nullable CompletableFuture<Void> idsReserved;

    RemoteContext(
            ActiveMQServer server,
            EngineContext engine,
            TenantResolver owners,
            DeferredResponses responses,
            LinkTransport loopback) {
        this.server = server;
        this.engine = engine;
        this.owners = owners;
        this.responses = responses;
        this.loopback = loopback;
    }

    ActiveMQServer server() {
        return server;
    }

    EngineContext engine() {
        return engine;
    }

    TenantResolver owners() {
        return owners;
    }

    int shard() {
        return owners.shard();
    }

    DeferredResponses responses() {
        return responses;
    }

    OutboxEngine outboxes() {
        return engine.part(OutboxEngine.class);
    }

    /** Returns a number for a client, a consumer or a call. */
    long nextNumber() {
        return numbers.incrementAndGet();
    }

    void connect(LinkTransport connected) {
        transport = connected;
    }

    boolean isEnabled() {
        return transport != null;
    }

    /** Returns whether the engine is about to stop, and delivers nothing more to other shards. */
    boolean isDraining() {
        return isDraining;
    }

    void drain() {
        isDraining = true;
    }

    boolean isStopping() {
        return isStopping;
    }

    void stop() {
        isStopping = true;
    }

    /** Sends a packet to a shard, which may be this one. */
    CompletableFuture<byte[]> call(int shard, Packet packet) {
        var route = shard == shard() ? loopback : transport;
        if (route == null) {
            return CompletableFuture.failedFuture(ShardUnavailableException.of(shard));
        }
        return packet.kind() == Packet.Kind.OPEN
                ? idsReserved().thenCompose(reserved -> route.call(shard, packet.bytes()))
                : route.call(shard, packet.bytes());
    }

    /** Other shards may learn this leader's storage IDs only when no later leader can use them again. */
    private synchronized CompletableFuture<Void> idsReserved() {
        if (idsReserved == null) {
            idsReserved = confirmLeadership();
        }
        return idsReserved;
    }

    /** Completes once a new write is durable, which proves that no other leader had taken over before this call. */
    CompletableFuture<Void> confirmLeadership() {
        return write(responses::holdUntilEarlierWritesDurable);
    }

    /** Runs work on this thread, and completes when its writes are durable. */
    CompletableFuture<Void> write(Writes work) {
        try (var operation = new StorageOperation(server)) {
            work.run();
            return operation.whenDurable(true).thenApply(durable -> null);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Runs a step of a commit at once, or else when no backup is choosing the last entries of the shards. */
    void afterBackupPause(Runnable step) {
        if (outboxes().pause().isActive()) {
            after(Duration.ofMillis(25), () -> afterBackupPause(step));
        } else {
            step.run();
        }
    }

    /** Waits for another shard, and lets the engine's pool grow meanwhile, because the response needs one of its threads. */
    <T> T withExtraThread(Callable<T> wait) throws Exception {
        if (server.getThreadPool() instanceof LazyWakeupThreadPool pool) {
            return pool.withExtraThread(wait);
        }
        if (!(server.getThreadPool() instanceof ActiveMQThreadPoolExecutor pool)) {
            return wait.call(); // The pool has no limit.
        }
        resize(pool, 1);
        try {
            execute(() -> {}); // Only a new task starts a thread, which then takes the queued ones.
            return wait.call();
        } finally {
            resize(pool, -1);
        }
    }

    private synchronized void resize(ActiveMQThreadPoolExecutor pool, int change) {
        pool.setMaximumPoolSize(pool.getMaximumPoolSize() + change);
    }

    void execute(Runnable task) {
        execute(server.getThreadPool(), task);
    }

    /** Runs a task, unless the engine has stopped. */
    void execute(@Nullable Executor executor, Runnable task) {
        try {
            if (executor != null) {
                executor.execute(task);
            }
        } catch (RejectedExecutionException stopped) {
            LOG.debug("Dropped a task, because the engine has stopped", stopped);
        }
    }

    /** Runs a task on the engine's pool after a delay, unless the engine is stopping. */
    void after(Duration delay, Runnable task) {
        var timer = server.getScheduledPool();
        if (!isStopping && timer != null) {
            execute(later -> BackgroundTasks.after(timer, delay, later), () -> execute(task));
        }
    }

    /** Closes a client's connection as a failover would. No response that is sent after this call reaches the client. */
    void disconnect(RemotingConnection connection, String reason) {
        var isNews = !isStopping && connection.getTransportConnection().isOpen();
        if (isNews) {
            closed.add(connection);
        }
        connection.getTransportConnection().forceClose();
        if (!isNews) {
            return;
        }
        LOG.info("Closing the connection from {}, because {}", connection.getRemoteAddress(), reason);
        BackgroundTasks.logFailure(
                new ClientCloser(server).closeConnection(connection, reason),
                "closing the connection from " + connection.getRemoteAddress());
    }

    /** Works like {@link #disconnect}, but first answers the requests that the connection has in progress. */
    void drainAndDisconnect(RemotingConnection connection, String reason) {
        var drain = ConnectionDrain.of(connection);
        if (drain.isEmpty() || isStopping) {
            disconnect(connection, reason);
        } else if (connection.getTransportConnection().isOpen() && closed.add(connection)) {
            LOG.info("Closing the connection from {}, because {}", connection.getRemoteAddress(), reason);
            drain.get().start();
        }
    }

    /** Returns whether {@link #disconnect} has closed the connection. */
    boolean hasClosed(RemotingConnection connection) {
        return closed.contains(connection);
    }

    /** Records that a client of another shard has gone, and that its temporary queues last until the future completes. */
    void addCleanup(DelegatedConnection client, CompletableFuture<Void> finished) {
        if (cleanups.put(client, finished) == null) {
            BackgroundTasks.whenDone(finished, (done, never) -> cleanups.remove(client));
        }
    }

    /** Completes when the temporary queues of the user's closed connections to other shards have been deleted. */
    CompletableFuture<?> afterCleanups(String account) {
        return Futures.allOf(cleanups.entrySet().stream()
                .filter(cleanup -> cleanup.getKey().account().equals(account))
                .map(Map.Entry::getValue)
                .toList());
    }

    interface Writes {
        void run() throws Exception;
    }
}
