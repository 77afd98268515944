/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.reconnect;

import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.core.artemis.extension.WriteCompletion;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Futures;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.remoting.CloseListener;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * Detects when Artemis has finished cleaning up after one connection. It deletes temporary queues by name, several times
 * and in the background, so a queue that is created again any earlier would be deleted too.
 */
final class ConnectionCleanup {
    private final ActiveMQServer server;
    private final RemotingConnection connection;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Map<ServerSession, CompletableFuture<Void>> sessions = new ConcurrentHashMap<>();

    /** The executors of the sessions. Artemis keeps that of a closed session only if it has a temporary queue to delete. */
    private final Set<Executor> executors = Collections.newSetFromMap(new WeakHashMap<>());

    private @Nullable CloseListener lastListener;

    ConnectionCleanup(ActiveMQServer server, RemotingConnection connection) {
        this.server = server;
        this.connection = connection;
    }

    /** Completes when the connection has closed and Artemis has scheduled the deletion of its temporary queues. */
    CompletableFuture<Void> closed() {
        return closed;
    }

    /** Moves this object's close listener behind all others, because Artemis adds one for each temporary queue. */
    synchronized void listenLast() {
        CloseListener listener = () -> closed.complete(null);
        connection.addCloseListener(listener);
        if (lastListener != null) {
            connection.removeCloseListener(lastListener);
        }
        lastListener = listener;
    }

    void addSession(ServerSession session) {
        synchronized (this) {
            executors.add(session.getSessionExecutor());
        }
        var consumersClosed = new CompletableFuture<Void>();
        // The session's context completes when other shards have closed its consumers too.
        var ended = consumersClosed.thenCompose(done -> WriteCompletion.whenEnded(session.getSessionContext()));
        sessions.put(session, ended);
        BackgroundTasks.whenDone(ended, (done, failure) -> sessions.remove(session));
        session.addCloseable(failed -> consumersClosed.complete(null));
        if (session.isClosed()) {
            consumersClosed.complete(null);
        }
    }

    /** Completes when the consumers and temporary queues of the {@linkplain #closed closed} connection are gone. */
    CompletableFuture<Void> whenFinished() {
        return Futures.allOf(List.copyOf(sessions.values()))
                .thenCompose(ended -> ClientConnections.afterTemporaryQueueDeletions(server, executors()))
                .thenCompose(deleted -> afterSocketListeners());
    }

    private synchronized List<Executor> executors() {
        return new ArrayList<>(executors);
    }

    /** One of those listeners tells other shards to delete their temporary queues, whose names only a core client reuses. */
    private CompletableFuture<Void> afterSocketListeners() {
        var called = new CompletableFuture<Void>();
        if (connection instanceof CoreRemotingConnection
                && connection.getTransportConnection() instanceof NettyConnection netty) {
            var _ = netty.getChannel().closeFuture().addListener(ended -> called.complete(null));
        } else {
            called.complete(null);
        }
        return called;
    }
}
