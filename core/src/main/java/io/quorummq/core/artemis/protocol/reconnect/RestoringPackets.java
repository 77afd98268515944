/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.reconnect;

import io.quorummq.core.artemis.extension.SessionChannels;
import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.ServerSessionPacketHandler;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateQueueMessage_V2;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionAddMetaDataMessageV2;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionConsumerFlowCreditMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionCreateConsumerMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionForceConsumerDelivery;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionXAAfterFailedMessage;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerSessionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Keeps the packets with which a core client restores a session out of the count of confirmed packets. The client does
 * not number them, so the confirmations would run ahead, and complete asynchronous sends that are not stored yet or are
 * rejected. Artemis counts a packet if its {@code isRequiresConfirmations} is true, so these are replaced by copies for
 * which it is false.
 *
 * <p>An ordinary packet can be taken for one of these, at most once for a session and for each restored consumer. That
 * lag is harmless, because each send also gets a response of its own, and no packet is sent again. This must be the
 * last interceptor.
 */
public final class RestoringPackets implements Interceptor, ActiveMQServerSessionPlugin {
    private static final Duration MARK_WAIT_MAX = Duration.ofSeconds(5);
    private static final Duration MARK_PERIOD = Duration.ofMillis(10);

    private final Map<ServerSession, Expected> sessions = new ConcurrentHashMap<>();

    /** The connections whose latest request for a session had the older form, which clients from 2.18 on use only to restore one. */
    private final Map<RemotingConnection, Boolean> restoring = Collections.synchronizedMap(new WeakHashMap<>());

    /** The connections that a JMS client has marked. The session of the resource adapter may be the one that waits for its mark. */
    private final Map<RemotingConnection, Boolean> marked = Collections.synchronizedMap(new WeakHashMap<>());

    /** The packets of a session that may still belong to its restoration. Used on its network thread. */
    private static final class Expected {
        private final boolean isRestored;
        private int starts = 1;
        private int credits;
        private int forcedDeliveries;

        Expected(boolean isRestored) {
            this.isRestored = isRestored;
        }

        boolean takes(Packet packet) {
            return switch (packet.getType()) {
                case PacketImpl.SESS_CREATECONSUMER -> {
                    credits++;
                    forcedDeliveries++;
                    yield true;
                }
                case PacketImpl.SESS_FLOWTOKEN -> credits > 0 && credits-- > 0;
                case PacketImpl.SESS_FORCE_CONSUMER_DELIVERY -> forcedDeliveries > 0 && forcedDeliveries-- > 0;
                case PacketImpl.SESS_START -> starts > 0 && starts-- > 0;
                default -> true;
            };
        }
    }

    /** Returns whether a core client from 2.18 on has created the session again after a reconnect. */
    public static boolean isRestored(ActiveMQServer server, ServerSession session) {
        return server.getBrokerSessionPlugins().stream()
                .map(plugin -> plugin instanceof RestoringPackets packets ? packets.sessions.get(session) : null)
                .anyMatch(expected -> expected != null && expected.isRestored);
    }

    /**
     * Returns whether a restored session belongs to a JMS client, rather than to one of the core API. An interrupted call can
     * arrive before the client has marked its connection again, so this blocks for a moment if there is no mark.
     */
    public static boolean awaitJmsMark(ActiveMQServer server, ServerSession session) throws InterruptedException {
        return Poller.SYSTEM.until(MARK_WAIT_MAX, MARK_PERIOD, () -> isMarked(server, session.getRemotingConnection()));
    }

    private static boolean isMarked(ActiveMQServer server, RemotingConnection connection) {
        return server.getBrokerSessionPlugins().stream()
                .anyMatch(
                        plugin -> plugin instanceof RestoringPackets packets && packets.marked.containsKey(connection));
    }

    @Override
    public void afterCreateSession(ServerSession session) {
        if (session.getRemotingConnection() instanceof CoreRemotingConnection connection) {
            var isRestored = restoring.remove(connection) != null
                    && connection.getChannelVersion() >= PacketImpl.ARTEMIS_2_18_0_VERSION;
            sessions.put(session, new Expected(isRestored));
        }
    }

    @Override
    public void afterCloseSession(ServerSession session, boolean failed) {
        sessions.remove(session);
    }

    @Override
    public boolean intercept(Packet packet, RemotingConnection connection) {
        if (packet.getType() == PacketImpl.CREATESESSION) {
            restoring.put(connection, true);
        } else if (packet.getType() == PacketImpl.CREATESESSION_V2) {
            restoring.remove(connection);
        } else if (packet instanceof SessionAddMetaDataMessageV2 metadata
                && ClientSession.JMS_SESSION_IDENTIFIER_PROPERTY.equals(metadata.getKey())) {
            marked.put(connection, true);
        }
        if (!mayRestore(packet)) {
            return true;
        }
        var channel = SessionChannels.of(packet, connection);
        if (channel.getConfirmationWindowSize() != -1
                && channel.getHandler() instanceof ServerSessionPacketHandler handler) {
            var expected = sessions.get(handler.getSession());
            if (expected != null && expected.takes(packet)) {
                handler.handlePacket(uncounted(packet));
                return false;
            }
        }
        return true;
    }

    private static boolean mayRestore(Packet packet) {
        return switch (packet.getType()) {
            case PacketImpl.CREATE_QUEUE_V2 -> !((CreateQueueMessage_V2) packet).isRequiresResponse();
            case PacketImpl.SESS_CREATECONSUMER -> !((SessionCreateConsumerMessage) packet).isRequiresResponse();
            case PacketImpl.SESS_FLOWTOKEN,
                    PacketImpl.SESS_FORCE_CONSUMER_DELIVERY,
                    PacketImpl.SESS_XA_FAILED,
                    PacketImpl.SESS_START -> true;
            default -> false;
        };
    }

    private static Packet uncounted(Packet packet) {
        if (packet instanceof CreateQueueMessage_V2 queue) {
            return new CreateQueueMessage_V2() {
                @Override
                public QueueConfiguration toQueueConfiguration() {
                    return queue.toQueueConfiguration();
                }

                @Override
                public boolean isRequiresConfirmations() {
                    return false;
                }
            };
        }
        if (packet instanceof SessionCreateConsumerMessage consumer) {
            return new SessionCreateConsumerMessage(
                    consumer.getID(),
                    consumer.getQueueName(),
                    consumer.getFilterString(),
                    consumer.getPriority(),
                    consumer.isBrowseOnly(),
                    false) {
                @Override
                public boolean isRequiresConfirmations() {
                    return false;
                }
            };
        }
        if (packet instanceof SessionConsumerFlowCreditMessage credit) {
            return new SessionConsumerFlowCreditMessage(credit.getConsumerID(), credit.getCredits()) {
                @Override
                public boolean isRequiresConfirmations() {
                    return false;
                }
            };
        }
        if (packet instanceof SessionForceConsumerDelivery request) {
            return new SessionForceConsumerDelivery(request.getConsumerID(), request.getSequence()) {
                @Override
                public boolean isRequiresConfirmations() {
                    return false;
                }
            };
        }
        if (packet instanceof SessionXAAfterFailedMessage branch) {
            return new SessionXAAfterFailedMessage(branch.getXid()) {
                @Override
                public boolean isRequiresConfirmations() {
                    return false;
                }
            };
        }
        return new PacketImpl(packet.getType()) {
            @Override
            public boolean isRequiresConfirmations() {
                return false;
            }
        };
    }
}
