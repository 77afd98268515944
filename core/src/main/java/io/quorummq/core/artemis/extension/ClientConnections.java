/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import io.quorummq.core.thread.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.activemq.artemis.api.core.ActiveMQDisconnectedException;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** Ends client connections on the broker's initiative. */
public final class ClientConnections {
    private ClientConnections() {}

    /** Completes when the deletions that a closed connection has scheduled on the executors of its sessions have run. */
    public static CompletableFuture<Void> afterTemporaryQueueDeletions(
            ActiveMQServer server, List<Executor> executors) {
        var passedOn = executors.stream()
                .map(executor -> CompletableFuture.runAsync(() -> {}, executor))
                .toList();
        return Futures.allOf(passedOn).thenRunAsync(() -> {}, server.getTransientQueueExecutor());
    }

    /** Closes the connection and its sessions at once, and tells the client the reason if its protocol can. */
    public static void fail(ActiveMQServer server, RemotingConnection connection, String reason) {
        var storage = server.getStorageManager();
        var context = storage.getContext();
        // STOMP's error frame would wait for the unrelated writes of this thread, and the socket would close first.
        storage.clearContext();
        try {
            server.getRemotingService().removeConnection(connection.getID());
            connection.fail(new ActiveMQDisconnectedException(reason));
        } finally {
            storage.setContext(context);
        }
    }
}
