/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.core.artemis.feature.remote.RemoteConsumer;
import io.quorummq.core.artemis.limit.SessionUsage;
import io.quorummq.core.artemis.message.output.CoreCredit;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.ActiveMQQueueMaxConsumerLimitReached;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.client.impl.ClientConsumerImpl;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.protocol.core.Channel;
import org.apache.activemq.artemis.core.protocol.core.ServerSessionPacketHandler;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionCreateConsumerMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionReceiveMessage;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends the consumers of one core session while their queue is missing, and resumes them when it is created. Otherwise
 * the client would silently close such a consumer, or would not notice that it was rejected after a reconnect, and the
 * application would wait forever for messages.
 *
 * <p>It works behind Artemis' packet handler, which therefore confirms exactly the packets that the client has sent, and on
 * that handler's executor, so that a deletion takes effect between two requests. Other protocols suspend nothing.
 */
public final class SuspendedConsumers {
    private static final Logger LOG = LoggerFactory.getLogger(SuspendedConsumers.class);
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(1);

    private final ActiveMQServer server;
    private final TenantSession session;
    private final SessionUsage usage;
    private final Map<Long, ClientConsumer> consumers = new ConcurrentHashMap<>();

    /** The consumers that the client is about to restore, for which it expects no response. */
    private final Set<Long> restored = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Client client;
    private volatile boolean hasSuspended;
    private volatile boolean isClosed;

    /** Creates a consumer with the arguments of the client's request. */
    interface Opener {
        /** Creates it. With {@code waitsRemotely}, it looks for its queue on the other shards in the background. */
        ServerConsumer open(boolean waitsRemotely) throws Exception;
    }

    private record Client(Channel channel, Executor executor, SuspendedConsumerPlugin plugin) {}

    /** A consumer as its client knows it, which outlives those of Artemis. */
    private static final class ClientConsumer {
        final long id;
        final SimpleString name;
        final SimpleString queue;
        final Opener opener;

        /** The ids of the messages of deleted queues that the client may yet acknowledge, in the order of their delivery. */
        final Set<Long> orphans = new LinkedHashSet<>();

        /** Null while the consumer is suspended. */
        volatile @Nullable ServerConsumer current;

        boolean isRestoring;
        int credit;
        long lastForcedDelivery = -1;

        ClientConsumer(long id, SimpleString name, SimpleString queue, Opener opener) {
            this.id = id;
            this.name = name;
            this.queue = queue;
            this.opener = opener;
        }
    }

    SuspendedConsumers(ActiveMQServer server, TenantSession session, SessionUsage usage) {
        this.server = server;
        this.session = session;
        this.usage = usage;
    }

    /** Must be called on the network thread for each request to create a consumer. */
    void expect(SessionCreateConsumerMessage request, Channel channel, SuspendedConsumerPlugin plugin) {
        if (client == null) {
            var handler = (ServerSessionPacketHandler) channel.getHandler();
            client = new Client(channel, (ArtemisExecutor) ArtemisFields.CORE_CALL_EXECUTOR.get(handler), plugin);
        }
        if (!request.isRequiresResponse()) {
            restored.add(request.getID());
        }
    }

    /** Creates a consumer. Returns null for a restored one that is suspended. */
    @Nullable
    ServerConsumer create(long id, SimpleString name, Opener opener) throws Exception {
        if (client == null) {
            return openForOtherProtocol(opener);
        }
        var isRestored = restored.remove(id);
        var queue = session.names().queue(CompositeAddress.extractQueueName(session.removePrefix(name)));
        var consumer = new ClientConsumer(id, name, queue, opener);
        if (!isRestored) {
            consumer.current = opener.open(false);
            consumers.put(id, consumer);
            return consumer.current;
        }
        session.textLimits().checkName(name, session.getRemotingConnection());
        consumer.isRestoring = true;
        consumers.put(id, consumer);
        awaitQueue(consumer);
        if (isSuspended(consumer)) {
            new StrandedConsumerCloser(server)
                    .watch(session, client().channel, client().executor, queue, () -> isSuspended(consumer));
        }
        return consumer.current;
    }

    private ServerConsumer openForOtherProtocol(Opener opener) throws Exception {
        try {
            return opener.open(false);
        } catch (ActiveMQNonExistentQueueException missing) {
            session.shardRules().protocol().onConsumerWithoutQueue(missing);
            throw missing;
        }
    }

    /**
     * Suspends a consumer whose queue has been deleted. May be called on any thread.
     *
     * @param notice tells the client instead, if the consumer is a browser or of another shard
     */
    @SuppressWarnings("ReferenceEquality")
    public void onQueueDeleted(ServerConsumer deleted, Runnable notice) {
        if (client == null) {
            notice.run();
            return;
        }
        client().executor.execute(() -> {
            var consumer = consumers.get(deleted.getID());
            if (deleted.isBrowseOnly() || deleted instanceof RemoteConsumer) {
                notice.run();
            } else if (consumer != null && consumer.current == deleted && !isClosed) {
                suspend(consumer, (ServerConsumerImpl) deleted);
            }
        });
    }

    private void suspend(ClientConsumer consumer, ServerConsumerImpl deleted) {
        deleted.setStarted(false);
        deleted.getDeliveringMessages().forEach(ref -> consumer.orphans.add(ref.getMessageID()));
        try {
            deleted.close(false);
        } catch (Exception e) {
            LOG.warn(
                    "Failed to close consumer {} of deleted queue {}. The consumer is suspended anyway.",
                    consumer.id,
                    consumer.queue,
                    e);
        }
        CoreCredit.restore(deleted);
        consumer.credit = deleted.getAvailableCredits().get();
        consumer.current = null;
        if (consumer.lastForcedDelivery >= 0) {
            reportNoMessage(consumer); // The closed consumer may owe this response. A client ignores a repeated one.
        }
        awaitQueue(consumer);
    }

    private void awaitQueue(ClientConsumer consumer) {
        hasSuspended = true;
        client().plugin.add(this);
        if (isClosed) {
            client().plugin.remove(this);
        }
        resume(consumer);
    }

    /** May be called on any thread. */
    void onQueueCreated(SimpleString queue) {
        for (var consumer : consumers.values()) {
            if (consumer.current == null && consumer.queue.equals(queue)) {
                client().executor.execute(() -> resume(consumer));
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // Queues with the same name are equal.
    private void resume(ClientConsumer consumer) {
        if (!isSuspended(consumer)) {
            return;
        }
        var queue = server.locateQueue(consumer.queue);
        try {
            var waitsRemotely = consumer.isRestoring && session.names().mayAppearRemotely(consumer.name);
            if (queue == null && !waitsRemotely) {
                usage.addConsumer(consumer.id); // This limits the number of suspended consumers.
                return;
            }
            var opened = consumer.opener.open(waitsRemotely);
            consumer.current = opened;
            consumer.isRestoring = false;
            if (consumer.credit != 0 && consumer.credit != -1) { // These would mean a reset and no limit.
                opened.receiveCredits(consumer.credit);
            }
        } catch (Exception e) {
            if (server.locateQueue(consumer.queue) == queue) {
                onFailure(consumer, e);
            } else {
                resume(consumer);
            }
        }
    }

    /** The client would not learn of the error. The delay is for one that is restoring its sessions, and overlooks a close. */
    private void onFailure(ClientConsumer consumer, Exception error) {
        var isTemporary = error instanceof ActiveMQQueueMaxConsumerLimitReached;
        if (!isTemporary) {
            consumers.remove(consumer.id);
        }
        Runnable next = () -> {
            if (isTemporary) {
                resume(consumer);
            } else if (!isClosed) {
                var connection = session.getRemotingConnection();
                var reason = "its consumer of queue " + consumer.queue + " cannot be restored: " + error.getMessage();
                LOG.warn("Closing the connection from {}, because {}", connection.getRemoteAddress(), reason);
                ClientConnections.fail(server, connection, reason);
            }
        };
        BackgroundTasks.after(
                server.getScheduledPool(), RETRY_PERIOD, () -> client().executor.execute(next));
    }

    private boolean isSuspended(ClientConsumer consumer) {
        return !isClosed && consumer.current == null && consumer.equals(consumers.get(consumer.id));
    }

    /** Keeps the credit of a suspended consumer, and returns whether it did. A credit of 0 cancels the earlier ones. */
    boolean takesCredit(long id, int credit) {
        var consumer = hasSuspended ? consumers.get(id) : null;
        if (consumer == null || consumer.current != null) {
            return false;
        }
        consumer.credit = credit == 0 ? 0 : consumer.credit + credit;
        return true;
    }

    /** Responds to a request for a message if the consumer is suspended, and returns whether it did. */
    boolean takesForcedDelivery(long id, long sequence) {
        var consumer = consumers.get(id);
        if (consumer == null) {
            return false;
        }
        consumer.lastForcedDelivery = sequence;
        if (consumer.current == null && server.locateQueue(consumer.queue) != null) {
            resume(consumer);
        }
        if (consumer.current == null) {
            reportNoMessage(consumer);
        }
        return consumer.current == null;
    }

    private void reportNoMessage(ClientConsumer consumer) {
        var marker = new CoreMessage(server.getStorageManager().generateID(), 50);
        marker.putLongProperty(ClientConsumerImpl.FORCED_DELIVERY_MESSAGE, consumer.lastForcedDelivery);
        marker.setAddress("");
        client().channel.send(new SessionReceiveMessage(consumer.id, marker, 0));
    }

    /**
     * Returns whether a message is one of a deleted queue, and forgets it. Artemis would answer its acknowledgement by
     * failing the transaction.
     *
     * @param includesEarlier whether the client is also done with all messages that it has received before this one
     */
    boolean settlesOrphan(long id, long message, boolean includesEarlier) {
        var consumer = hasSuspended ? consumers.get(id) : null;
        if (consumer == null || consumer.orphans.isEmpty()) {
            return false;
        }
        if (!includesEarlier) {
            return consumer.orphans.remove(message);
        }
        for (var orphans = consumer.orphans.iterator(); orphans.hasNext(); ) {
            long orphan = orphans.next();
            orphans.remove();
            if (orphan == message) {
                return true;
            }
        }
        return false;
    }

    /** Must be called when the client has discarded all messages that it has received. */
    void onRollback() {
        if (hasSuspended) {
            consumers.values().forEach(consumer -> consumer.orphans.clear());
        }
    }

    /** Forgets a consumer that its client closes, and returns whether it was suspended. */
    boolean takesClose(long id) {
        var consumer = consumers.remove(id);
        if (consumer == null || consumer.current != null) {
            return false;
        }
        usage.removeLink(id);
        return true;
    }

    /** May be called on any thread. */
    void close() {
        isClosed = true;
        if (client != null) {
            client().plugin.remove(this);
        }
    }

    private Client client() {
        return Objects.requireNonNull(client);
    }
}
