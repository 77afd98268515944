/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.consumer;

import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.core.artemis.message.convert.DeliveryAttemptTracker;
import io.quorummq.core.thread.FutureExecutor;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.amqp.transport.LinkError;
import org.jspecify.annotations.Nullable;

/**
 * Closes connections and consumers without the cooperation of their clients. No method blocks. The messages return to
 * their queues shortly after a future completes.
 */
public record ClientCloser(ActiveMQServer server) {
    /** Closes a connection as a network failure would, which every client library detects and can recover from. */
    public CompletableFuture<Void> closeConnection(RemotingConnection connection, String reason) {
        return new FutureExecutor(server.getThreadPool()).call(() -> {
            if (connection instanceof CoreRemotingConnection) {
                // Artemis would keep the sessions and their messages until the connection's time to live ends.
                ClientConnections.fail(server, connection, reason);
            } else {
                connection.getTransportConnection().forceClose();
            }
            return null;
        });
    }

    /**
     * Closes a consumer, and completes with whether that took closing its connection. Its oldest message counts as a
     * delivery attempt.
     *
     * <p>Only AMQP can report the end of a single consumer to the application. Even there, an open transaction would
     * keep its messages, and a non-durable queue could outlive its only consumer.
     */
    public CompletableFuture<Boolean> closeConsumer(
            RemotingConnection connection, ServerConsumer consumer, @Nullable HeldMessages held, String reason) {
        if (held != null) {
            DeliveryAttemptTracker.chargeAttempt(consumer, held.oldest());
        }
        if (connection instanceof ActiveMQProtonRemotingConnection amqp
                && consumer.getProtocolContext() instanceof ProtonServerSenderContext link
                && consumer.getQueue().isDurable()
                && (held == null || !held.isInTransaction())) {
            return new FutureExecutor(amqp.getAmqpConnection()::runLater).call(() -> {
                link.close(new ErrorCondition(LinkError.DETACH_FORCED, reason));
                return false;
            });
        }
        return closeConnection(connection, reason).thenApply(closed -> true);
    }
}
