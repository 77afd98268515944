/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.Channel;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.DisconnectConsumerWithKillMessage;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connection of a core client that has reconnected with a consumer whose queue may have moved to another
 * shard. The client restores its consumers without waiting for a response, so no error could reach the application. It
 * does learn that its connection has failed, and gets the reason when it creates the consumer again.
 */
record StrandedConsumerCloser(ActiveMQServer server) {
    private static final Logger LOG = LoggerFactory.getLogger(StrandedConsumerCloser.class);

    /** A client that is still restoring its sessions overlooks a close. */
    private static final Duration DELAY = Duration.ofSeconds(1);

    /**
     * Closes the connection if the queue's tenant is on several shards or has left the shard of an operator, and the consumer
     * still waits after the delay. The queue's name alone does not tell,
     * because a subscription moves with its topic.
     */
    void watch(
            ServerSession session, Channel channel, Executor executor, SimpleString queue, BooleanSupplier isWaiting) {
        var security = CredentialSecurityManager.of(server);
        var user = session.getUsername();
        var owners = security.owners();
        if (!owners.hasRanges(security.tenantOf(user))
                && security.foreignTenantError(user, queue).isEmpty()
                && !(owners.hasRanges(owners.of(queue.toString())) && security.isVisibleTo(user, queue))) {
            return;
        }
        BackgroundTasks.after(
                server.getScheduledPool(),
                DELAY,
                () -> executor.execute(() -> {
                    if (isWaiting.getAsBoolean()) {
                        close(channel, user, queue);
                    }
                }));
    }

    private void close(Channel channel, String user, SimpleString queue) {
        var connection = channel.getConnection();
        var reason = "queue " + queue + " is not on shard "
                + CredentialSecurityManager.of(server).owners().shard() + ", which serves login " + user;
        LOG.warn(
                "Closing the connection from {}, because {}. If the queue has moved, set its name with 'quorummq"
                        + " credential set {} --near'",
                connection.getRemoteAddress(),
                reason,
                user);
        // This packet keeps the client from reconnecting and restoring the consumer again.
        channel.sendAndFlush(new DisconnectConsumerWithKillMessage(server.getNodeID()));
        ClientConnections.fail(server, connection, reason);
    }
}
