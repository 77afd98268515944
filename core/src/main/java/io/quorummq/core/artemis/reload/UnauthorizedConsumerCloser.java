/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.reload;

import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.core.artemis.protocol.session.TenantSession;
import io.quorummq.core.artemis.security.QueueOwnershipPolicy;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections of consumers that the security settings no longer allow, because Artemis checks a consumer's
 * permission only when it is created. Closing just the consumer would not tell the clients of every protocol.
 */
record UnauthorizedConsumerCloser(ActiveMQServer server) {
    private static final Logger LOG = LoggerFactory.getLogger(UnauthorizedConsumerCloser.class);

    /** The delay of a second scan, for consumers that had passed their check but did not exist yet at the first. */
    private static final Duration SECOND_SCAN_DELAY = Duration.ofSeconds(1);

    void closeAll() {
        scan();
        BackgroundTasks.after(
                server.getScheduledPool(),
                SECOND_SCAN_DELAY,
                () -> server.getExecutorFactory().getExecutor().execute(this::scan));
    }

    private void scan() {
        for (var session : server.getSessions()) {
            if (session instanceof TenantSession client) {
                client.authorizedConsumers().stream()
                        .filter(consumer -> !isAllowed(client, consumer))
                        .findFirst()
                        .ifPresent(consumer -> close(client, consumer));
            }
        }
    }

    /** Repeats the check with which Artemis admits a consumer, including its legacy match {@code ADDRESS.QUEUE}. */
    private boolean isAllowed(ServerSession session, ServerConsumer consumer) {
        var queue = consumer.getQueue();
        var legacy = queue.getAddress().concat(".").concat(queue.getName());
        return hasPermission(session, consumer, queue.getAddress())
                || (server.getSecurityRepository().containsExactMatch(legacy.toString())
                        && hasPermission(session, consumer, legacy));
    }

    private boolean hasPermission(ServerSession session, ServerConsumer consumer, SimpleString address) {
        var queue = consumer.getQueue().getName();
        var permission = consumer.isBrowseOnly() ? CheckType.BROWSE : CheckType.CONSUME;
        try {
            new QueueOwnershipPolicy(server).check(session, consumer.getQueue(), permission);
            return server.getSecurityStore().hasPermission(address, queue, permission, session);
        } catch (Exception e) {
            LOG.debug("Treating a failed permission check for queue {} as a denial", queue, e);
            return false;
        }
    }

    private void close(ServerSession session, ServerConsumer consumer) {
        var connection = session.getRemotingConnection();
        if (connection.isDestroyed()) {
            return;
        }
        var reason = "user " + session.getUsername() + " no longer has permission to "
                + (consumer.isBrowseOnly() ? "browse" : "consume from") + " queue "
                + consumer.getQueue().getName();
        LOG.info("Closing the connection from {}, because {}", connection.getRemoteAddress(), reason);
        ClientConnections.fail(server, connection, reason);
    }
}
