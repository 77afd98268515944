/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.connection.flow.UnconfirmedProducers;
import io.quorummq.core.artemis.message.AddedFields;
import io.quorummq.core.artemis.message.AmqpPeer;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.message.convert.InheritedRoutingType;
import io.quorummq.core.artemis.message.convert.SubstituteIds;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Removes the {@link AddedFields} from the messages of one session, unless it belongs to another broker. OpenWire commands and
 * STOMP frames are cleaned before Artemis converts them, because it adds fields of the same names.
 */
final class ForwardedMessages {
    private final ActiveMQServer server;
    private final TenantSession session;
    private final boolean preAcknowledges;

    /** Known after the first send, because a client identifies itself after it has created the session. */
    private @Nullable Sender sender;

    ForwardedMessages(ActiveMQServer server, TenantSession session, boolean preAcknowledges) {
        this.server = server;
        this.session = session;
        this.preAcknowledges = preAcknowledges;
    }

    /** Cleans a message under the session's monitor, and returns the routing type with which to send it. */
    @Nullable
    RoutingType clean(Message message, @Nullable SimpleString address, RoutingType routing) {
        if (sender == null) {
            sender = identifySender();
        }
        if (sender == Sender.STOMP) {
            AddedFields.removeFrameHeaders(message);
        } else if (sender == Sender.AMQP && message instanceof AMQPMessage amqp) {
            SubstituteIds.renew(amqp);
            AddedFields.removeFrom(amqp);
        } else if (sender == Sender.CLASSIC) {
            SubstituteIds.assignToClassic(message);
        } else if (sender == Sender.CORE_JMS && message instanceof CoreMessage core) {
            AddedFields.removeFrom(core);
        } else if (sender == Sender.CORE_API && message instanceof CoreMessage core && !isMoved(core)) {
            var target = address == null ? SimpleString.of(session.getDefaultAddress()) : address;
            if (mayBeBridged(core)) {
                return reroute(core, target, routing, true);
            }
            SubstituteIds.renew(core);
            AddedFields.removeFrom(core);
            if (UnconfirmedProducers.wasReceived(core)) {
                core.removeProperty(MessageUtil.CONNECTION_ID_PROPERTY_NAME);
                return reroute(core, target, routing, false);
            }
        }
        return routing;
    }

    private Sender identifySender() {
        var connection = session.getRemotingConnection();
        if (connection instanceof ActiveMQProtonRemotingConnection remote) {
            var amqp = remote.getAmqpConnection();
            var isBroker =
                    amqp.isBrokerConnection() || AmqpPeer.of(amqp.getHandler().getConnection()) == AmqpPeer.BROKER;
            return isBroker ? Sender.OTHER : Sender.AMQP;
        }
        if (connection instanceof CoreRemotingConnection) {
            return DeletionRules.isJmsSession(server, session) ? Sender.CORE_JMS : Sender.CORE_API;
        }
        if (OpenWire.PROTOCOL.equals(connection.getProtocolName())) {
            return Sender.CLASSIC;
        }
        return connection instanceof StompConnection ? Sender.STOMP : Sender.OTHER;
    }

    /** Returns whether a bridge or Artemis' import tool sends the message. */
    private static boolean isMoved(Message message) {
        return message.containsProperty(Message.HDR_BRIDGE_DUPLICATE_ID)
                || message.containsProperty(Message.HDR_ROUTE_TO_IDS);
    }

    /** A bridge without duplicate detection has no mark other than how it uses its session, and a client may do the same. */
    private boolean mayBeBridged(Message message) {
        return preAcknowledges
                && UnconfirmedProducers.sourceIdOf(message) != 0
                && session.getServerConsumers().isEmpty();
    }

    /**
     * The Core API keeps the routing type of a received message, so the type yields to an address that lacks it. A topic
     * could drop the message, so it is preferred to a queue only if the application or a bridge has chosen the type.
     */
    private @Nullable RoutingType reroute(
            Message message, @Nullable SimpleString address, RoutingType routing, boolean mayBeBridged) {
        if (address == null
                || routing == null
                || (routing == RoutingType.MULTICAST && !InheritedRoutingType.isIn(message))) {
            return routing;
        }
        var fallback = routing == RoutingType.ANYCAST || mayBeBridged ? routing : null;
        var name = CompositeAddress.extractAddressName(session.removePrefix(address));
        if (session.shardRules().isRemote(name)) {
            message.setRoutingType(null); // The owner then corrects the type.
            return fallback;
        }
        var known = server.getAddressInfo(name);
        var type = known != null && known.getRoutingTypes().size() == 1 ? known.getRoutingType() : fallback;
        message.setRoutingType(type);
        return type;
    }

    private enum Sender {
        CORE_JMS,
        CORE_API,
        AMQP,
        STOMP,
        CLASSIC,
        OTHER
    }
}
