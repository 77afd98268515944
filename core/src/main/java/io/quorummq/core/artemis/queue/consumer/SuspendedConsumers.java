/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.consumer;

import io.quorummq.core.artemis.message.output.CoreCredit;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.tenant.TenantName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.client.impl.ClientConsumerImpl;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.protocol.core.Channel;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.ServerSessionPacketHandler;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.NullResponseMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.NullResponseMessage_V2;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionAcknowledgeMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionConsumerCloseMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionConsumerFlowCreditMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionCreateConsumerMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionExpireMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionForceConsumerDelivery;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionIndividualAcknowledgeMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionReceiveMessage;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerSessionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends core consumers whose queue was deleted and resumes them when the queue is recreated. Otherwise the client
 * would silently close such a consumer, or would not notice that it was rejected after a reconnect, and the application
 * would wait forever for messages.
 */
public final class SuspendedConsumers
        implements Interceptor, ActiveMQServerQueuePlugin, ActiveMQServerConnectionPlugin, ActiveMQServerSessionPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(SuspendedConsumers.class);
    private static final int CONSUMERS_MAX = 10_000;

    private final ActiveMQServer server;
    private final Function<String, TenantName> tenants;
    private final RemoteRestorer remote;
    private final Map<Key, SuspendedConsumer> waiting = new LinkedHashMap<>();
    private final Map<String, Client> clients = new ConcurrentHashMap<>();

    /** The ids of messages from deleted queues that each client still holds and will acknowledge. */
    private final Map<Key, Set<Long>> gone = new HashMap<>();

    private volatile boolean nobodyWaits = true;

    /**
     * Creates the tracker.
     *
     * @param tenants returns the tenant of a user
     */
    public SuspendedConsumers(ActiveMQServer server, Function<String, TenantName> tenants, RemoteRestorer remote) {
        this.remote = remote;
        this.tenants = tenants;
        this.server = server;
    }

    /** Restores the consumers whose queue may be on another shard. */
    public interface RemoteRestorer {
        /** Returns whether the session will create this consumer without failing, even if its queue is missing or unavailable. */
        boolean takes(ServerSession session, long consumer, SimpleString queue);
    }

    private record Key(RemotingConnection connection, long channel, long consumer) {}

    /** The packet handler, connection and channel of a session. */
    private record Client(ServerSessionPacketHandler session, RemotingConnection connection, long channel) {}

    /** A suspended consumer and the packets that its client has sent for it. */
    private record SuspendedConsumer(ServerSessionPacketHandler session, SimpleString queue, List<Packet> packets) {}

    @Override
    public boolean intercept(Packet packet, RemotingConnection connection) {
        if (packet instanceof SessionCreateConsumerMessage create) {
            if (channel(create, (CoreRemotingConnection) connection).getHandler()
                    instanceof ServerSessionPacketHandler session) {
                clients.put(session.getSession().getName(), new Client(session, connection, create.getChannelID()));
            }
            return create.isRequiresResponse() || !suspendIfQueueMissing(create, (CoreRemotingConnection) connection);
        }
        return nobodyWaits
                || !isConsumerPacket(packet)
                || shouldPassToEngine(packet, (CoreRemotingConnection) connection);
    }

    /**
     * Returns whether the packet concerns a consumer. Other packets, especially sends, never take the lock, however
     * long a queue stays deleted.
     */
    private static boolean isConsumerPacket(Packet packet) {
        return switch (packet.getType()) {
            case PacketImpl.SESS_ACKNOWLEDGE,
                    PacketImpl.SESS_INDIVIDUAL_ACKNOWLEDGE,
                    PacketImpl.SESS_EXPIRED,
                    PacketImpl.SESS_FLOWTOKEN,
                    PacketImpl.SESS_FORCE_CONSUMER_DELIVERY,
                    PacketImpl.SESS_CONSUMER_CLOSE -> true;
            default -> false;
        };
    }

    private boolean suspendIfQueueMissing(SessionCreateConsumerMessage create, CoreRemotingConnection connection) {
        if (!(channel(create, connection).getHandler() instanceof ServerSessionPacketHandler session)) {
            return false;
        }
        var named = CompositeAddress.extractQueueName(session.getSession().removePrefix(create.getQueueName()));
        var queue = SimpleString.of(
                TenantResolver.queueOf(tenants.apply(session.getSession().getUsername()), named.toString()));
        if (remote.takes(session.getSession(), create.getID(), create.getQueueName())
                || server.locateQueue(queue) != null) {
            return false;
        }
        var key = new Key(connection, create.getChannelID(), create.getID());
        synchronized (this) {
            if (waiting.size() >= CONSUMERS_MAX) {
                return false;
            }
            var packets = new ArrayList<Packet>(List.of(create));
            waiting.put(key, new SuspendedConsumer(session, queue, packets));
            nobodyWaits = false;
        }
        if (server.locateQueue(queue) != null) {
            resumeConsumers(queue); // The queue was created in the meantime.
        }
        new StrandedConsumerCloser(server).watch(session, channel(create, connection), queue, () -> isWaiting(key));
        return true;
    }

    private synchronized boolean isWaiting(Key consumer) {
        return waiting.containsKey(consumer);
    }

    private static Channel channel(Packet packet, CoreRemotingConnection connection) {
        return connection.getChannel(packet.getChannelID(), -1);
    }

    private synchronized boolean shouldPassToEngine(Packet packet, CoreRemotingConnection connection) {
        var channel = packet.getChannelID();
        if (packet instanceof SessionAcknowledgeMessage ack) {
            return isForCurrentQueue(ack, new Key(connection, channel, ack.getConsumerID()), ack.getMessageID());
        }
        if (packet instanceof SessionIndividualAcknowledgeMessage ack) {
            return isForCurrentQueue(ack, new Key(connection, channel, ack.getConsumerID()), ack.getMessageID());
        }
        if (packet instanceof SessionExpireMessage late) {
            return isForCurrentQueue(late, new Key(connection, channel, late.getConsumerID()), late.getMessageID());
        }
        if (packet instanceof SessionConsumerFlowCreditMessage credit) {
            var consumer = waiting.get(new Key(connection, channel, credit.getConsumerID()));
            if (consumer != null) {
                add(credit, consumer.packets);
            }
            return consumer == null;
        }
        if (packet instanceof SessionForceConsumerDelivery ask
                && waiting.containsKey(new Key(connection, channel, ask.getConsumerID()))) {
            channel(packet, connection).send(noMessageResponse(ask));
            return false;
        }
        if (packet instanceof SessionConsumerCloseMessage close) {
            var consumer = new Key(connection, channel, close.getConsumerID());
            gone.remove(consumer);
            if (waiting.remove(consumer) != null) {
                channel(packet, connection).send(successResponse(close));
                return false;
            }
        }
        return true;
    }

    /**
     * Buffers a credit packet. A credit of 0 cancels all earlier credits, which keeps the buffer small: a client that
     * fetches one message at a time sends two credit packets for each.
     */
    static void add(SessionConsumerFlowCreditMessage credit, List<Packet> sent) {
        if (credit.getCredits() == 0) {
            sent.removeIf(SessionConsumerFlowCreditMessage.class::isInstance);
        }
        sent.add(credit);
    }

    /**
     * Returns whether an acknowledgement is for a message of the current queue. Others are dropped, because Artemis
     * does not know the messages of the deleted queue and would reject everything that the client has received.
     */
    private boolean isForCurrentQueue(Packet ack, Key key, long message) {
        if (!gone.getOrDefault(key, Set.of()).contains(message)) {
            gone.remove(key); // The client received the deleted queue's messages before this one.
            nobodyWaits = waiting.isEmpty() && gone.isEmpty();
            return true;
        }
        if (ack.isRequiresResponse()) {
            channel(ack, (CoreRemotingConnection) key.connection).send(successResponse(ack));
        }
        return false;
    }

    /**
     * Suspends a consumer whose queue was deleted.
     *
     * @return false if the consumer must be closed instead, because it is a browser or has failed while its queue
     *     still exists
     */
    public boolean suspend(ServerConsumer consumer) {
        var client = clients.get(consumer.getSessionID());
        var queue = consumer.getQueue();
        if (client == null
                || consumer.isBrowseOnly()
                || server.locateQueue(queue.getName()) != null
                || !(consumer instanceof ServerConsumerImpl known)) {
            return false;
        }
        var key = new Key(client.connection, client.channel, consumer.getID());
        var filter = consumer.getFilter();
        var packets = new ArrayList<Packet>();
        packets.add(new SessionCreateConsumerMessage(
                consumer.getID(),
                queue.getName(),
                filter == null ? null : filter.getFilterString(),
                consumer.getPriority(),
                false,
                false));
        synchronized (this) {
            gone.put(
                    key,
                    consumer.getDeliveringMessages().stream()
                            .map(MessageReference::getMessageID)
                            .collect(Collectors.toSet()));
            // The empty name matches no queue until the old consumer is closed.
            waiting.put(key, new SuspendedConsumer(client.session, SimpleString.of(""), packets));
            nobodyWaits = false;
        }
        // Use another thread, because this one is iterating over the queue's consumers.
        server.getExecutorFactory().getExecutor().execute(() -> closeAndSuspend(known, key, client, packets));
        return true;
    }

    private void closeAndSuspend(ServerConsumerImpl consumer, Key key, Client client, List<Packet> packets) {
        var queue = consumer.getQueue().getName();
        var credits = consumer.getAvailableCredits();
        try {
            consumer.close(false);
        } catch (Exception e) {
            LOG.warn(
                    "Failed to close consumer {} of deleted queue {}. The consumer is suspended anyway.",
                    consumer.getID(),
                    queue,
                    e);
        }
        CoreCredit.restore(consumer);
        synchronized (this) {
            var left = credits == null ? -1 : credits.get();
            if (left != 0) {
                packets.add(1, new SessionConsumerFlowCreditMessage(consumer.getID(), left));
            }
            waiting.computeIfPresent(key, (same, closed) -> new SuspendedConsumer(client.session, queue, packets));
        }
        if (server.locateQueue(queue) != null) {
            resumeConsumers(queue);
        }
    }

    /** Builds the "no message" response to a client's forced delivery request. */
    private Packet noMessageResponse(SessionForceConsumerDelivery ask) {
        var answer = new CoreMessage(server.getStorageManager().generateID(), 50);
        answer.putLongProperty(ClientConsumerImpl.FORCED_DELIVERY_MESSAGE, ask.getSequence());
        answer.setAddress("");
        return new SessionReceiveMessage(ask.getConsumerID(), answer, 0);
    }

    private static Packet successResponse(Packet request) {
        return request.isResponseAsync()
                ? new NullResponseMessage_V2(request.getCorrelationID())
                : new NullResponseMessage();
    }

    @Override
    public void afterCreateQueue(Queue queue) {
        if (!nobodyWaits) {
            resumeConsumers(queue.getName());
        }
    }

    private synchronized void resumeConsumers(SimpleString queue) {
        waiting.values().removeIf(consumer -> {
            if (!consumer.queue.equals(queue)) {
                return false;
            }
            consumer.packets.forEach(consumer.session::handlePacket);
            return true;
        });
        nobodyWaits = waiting.isEmpty() && gone.isEmpty();
    }

    @Override
    public void afterCloseSession(ServerSession session, boolean failed) {
        var client = clients.remove(session.getName());
        if (client != null) {
            forget(key -> key.connection.equals(client.connection) && key.channel == client.channel);
        }
    }

    @Override
    public void afterDestroyConnection(RemotingConnection connection) {
        forget(key -> key.connection.equals(connection));
    }

    private synchronized void forget(Predicate<Key> ended) {
        waiting.keySet().removeIf(ended);
        gone.keySet().removeIf(ended);
        nobodyWaits = waiting.isEmpty() && gone.isEmpty();
    }
}
