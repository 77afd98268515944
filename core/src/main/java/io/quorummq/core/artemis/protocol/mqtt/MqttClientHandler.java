/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.netty.util.ReferenceCountUtil;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import java.time.Duration;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTConnection;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolHandler;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTReasonCodes;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionState;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.spi.core.protocol.ConnectionEntry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Processes the packets of one MQTT connection, followed by its closure, one at a time. Artemis still sets up the
 * connection and creates the consumers; this class handles everything that must be durable before it
 * is acknowledged.
 */
final class MqttClientHandler extends MQTTProtocolHandler {
    private static final Logger LOG = LoggerFactory.getLogger(MqttClientHandler.class);

    /** The marker that is queued after the last packet of a connection. */
    private static final MqttMessage END = new MqttMessage(null);

    /**
     * The delay before the connection is reset, which lets a client that is still sending a packet read why it was
     * rejected.
     */
    private static final Duration LINGER = Duration.ofSeconds(1);

    private final ActiveMQServer server;
    private final MQTTProtocolManager protocol;
    private final MqttEngine engine;
    private final int packetBytesMax;
    private final EscapedQueueNames queueNames;
    private volatile @Nullable ConnectionState link;
    private volatile @Nullable SessionAttachment attachment;
    private volatile boolean hasDisconnected;
    private volatile boolean discardsWill;
    private volatile boolean isRejected;
    private @Nullable String user;

    MqttClientHandler(ActiveMQServer server, MQTTProtocolManager protocol, MqttEngine engine, int packetBytesMax) {
        var names = new EscapedQueueNames();
        super(names.viewOf(server), protocol);
        this.queueNames = names;
        this.server = server;
        this.protocol = protocol;
        this.engine = engine;
        this.packetBytesMax = packetBytesMax;
    }

    void opened(ConnectionEntry entry) {
        queueNames.attachTo(entry.connection);
        var artemis = new MqttSessionAccessor(this, (MQTTConnection) entry.connection, engine.slashes());
        link = new ConnectionState(artemis, new PacketWriter(artemis, protocol), entry);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        var packet = (MqttMessage) read;
        if (isRejected || engine.isClosed()) {
            ReferenceCountUtil.release(packet);
        } else if (packet.decoderResult().isFailure()) {
            artemis().enqueue(packet);
        } else {
            // Record the disconnect immediately, because the client may reconnect before this packet is processed.
            if (packet.fixedHeader().messageType() == MqttMessageType.DISCONNECT) {
                discardsWill = MqttPacketFields.reasonCode(packet) == MQTTReasonCodes.NORMAL_DISCONNECTION;
                hasDisconnected = true;
            }
            super.channelRead(context, packet);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (link != null && !engine.isClosed()) {
            artemis().enqueue(END);
        }
        context.fireChannelInactive();
    }

    @Override
    public void act(MqttMessage packet) {
        var current = attachment;
        try {
            if (engine.isClosed()) {
                return;
            }
            if (packet == END) {
                artemis().notifyClosed();
            }
            if (current == null) {
                processFirst(packet);
            } else {
                current.session().locked(() -> process(packet, current));
            }
        } catch (PacketRejectedException e) {
            reject(e.reasonCode(), e.getMessage());
        } catch (ActiveMQException e) {
            reject(MqttPacketFields.reasonCode(e), e.getMessage());
        } catch (Exception e) {
            LOG.debug("Failed to process an MQTT packet from {}", remoteAddress(), e);
            reject(MQTTReasonCodes.IMPLEMENTATION_SPECIFIC_ERROR, e.toString());
        } finally {
            ReferenceCountUtil.release(packet);
        }
    }

    private void processFirst(MqttMessage packet) throws Exception {
        if (packet == END || isRejected) {
            return;
        }
        if (packet.decoderResult().isFailure() || !(packet instanceof MqttConnectMessage connect)) {
            throw new PacketRejectedException(
                    MQTTReasonCodes.MALFORMED_PACKET, "the first packet is not a valid CONNECT");
        }
        user = connect.payload().userName();
        writer().configure(connect.variableHeader().properties());
        var parsed = ConnectRequest.read(connect, artemis(), protocol, engine::sessionIdOf);
        try {
            server.validateUser(user, parsed.password(), artemis().connection(), protocol.getSecurityDomain());
        } catch (ActiveMQSecurityException alreadyLogged) {
            isRejected = true;
            writer().rejectConnect(MQTTReasonCodes.BAD_USER_NAME_OR_PASSWORD, null);
            return;
        }
        user = CredentialSecurityManager.idOf(user, parsed.password(), artemis().connection());
        var request = parsed.authenticatedAs(Objects.requireNonNull(user));
        // The login has seen the id that the client has sent.
        artemis().connection().setClientID(request.clientId());
        var will = request.will();
        if (will != null) {
            // Nobody would get the error when the will is due.
            engine.texts()
                    .checkName(
                            SimpleString.of(DoubleColons.escape(will.message().getAddress())),
                            artemis().connection());
        }
        engine.sessions().connect(request, this, protocol.isAllowLinkStealing(), session -> attach(session, request));
    }

    /** Completes CONNECT. The session must be locked and have no other connection. */
    private void attach(MqttClientSession session, ConnectRequest request) throws Exception {
        var topics = engine.topicsOf(request.user(), protocol.getPrefixes());
        var artemis = artemis();
        var deliveries = new MqttDeliveryHandler(server, artemis, writer(), session, protocol, engine.sessionQueues());
        var publisher = new MqttPublishHandler(server, artemis, writer(), session, engine.retained(), protocol, topics);
        var spread = new SpreadSubscriber(server, artemis, protocol, session, engine, deliveries);
        attachment = new SessionAttachment(
                session,
                publisher,
                deliveries,
                new MqttSubscribeHandler(server, artemis, writer(), session, engine, spread, topics, queueNames),
                spread);
        writer().followWritesOf(session.context());
        artemis.deliverThrough(deliveries);
        if (session.hasSubscriptions) {
            var store = engine.subscriptions();
            queueNames.expect(store, session.clientId(), store.filters(session.clientId()));
        }
        spread.resume(() -> {
            super.act(request.packet());
            artemis.deferCleanup();
        });
        if (ConnectRequest.hasOwnKeepAlive(artemis, protocol)) {
            var isUnlimited = request.packet().variableHeader().keepAliveTimeSeconds() == 0;
            Objects.requireNonNull(link).entry().ttl =
                    isUnlimited ? -1 : request.silenceMax().toMillis();
        }
        if (artemis.connection().getConnected()) {
            deliveries.start();
        } else {
            discardsWill = true;
        }
    }

    private void process(MqttMessage packet, SessionAttachment current) throws Exception {
        if (packet == END) {
            detach();
            engine.sessions().forgetIfEnded(current.session());
        } else if (packet.decoderResult().isFailure()) {
            rejectUndecodable(packet.decoderResult().cause());
        } else if (isRejected || !artemis().connection().getConnected()) {
            LOG.debug("Ignoring a packet from {}, whose connection is closing", remoteAddress());
        } else if (current.session().isAttachedTo(this)) {
            dispatch(packet, current);
        } else if (packet instanceof MqttPublishMessage publish
                && publish.fixedHeader().qosLevel() == MqttQoS.AT_MOST_ONCE) {
            // The client has reconnected. It resends unacknowledged messages, but not QoS 0 ones, so publish this one
            // now.
            current.publisher().publish(publish);
        }
    }

    private void dispatch(MqttMessage packet, SessionAttachment current) throws Exception {
        switch (packet.fixedHeader().messageType()) {
            case PUBLISH -> current.publisher().publish((MqttPublishMessage) packet);
            case PUBREL -> current.publisher().release(MqttPacketFields.id(packet));
            case PUBACK -> current.deliveries().acknowledged(MqttPacketFields.id(packet));
            case PUBREC ->
                current.deliveries().received(MqttPacketFields.id(packet), MqttPacketFields.reasonCode(packet));
            case PUBCOMP -> current.deliveries().completed(MqttPacketFields.id(packet));
            case SUBSCRIBE -> {
                current.deliveries().pause();
                current.subscriber()
                        .subscribe((MqttSubscribeMessage) packet, super::act)
                        .ifPresent(writer()::send);
                current.deliveries().openSessionQueue();
                current.deliveries().resume();
            }
            case UNSUBSCRIBE ->
                current.subscriber()
                        .unsubscribe((MqttUnsubscribeMessage) packet, super::act, current.deliveries())
                        .ifPresent(writer()::send);
            case DISCONNECT -> disconnect(packet, current.session());
            case CONNECT -> throw new PacketRejectedException(MQTTReasonCodes.PROTOCOL_ERROR, "CONNECT was sent twice");
            default -> super.act(packet);
        }
    }

    private void disconnect(MqttMessage packet, MqttClientSession session) throws Exception {
        var expiry = MqttPacketFields.sessionExpiry(packet);
        if (!session.isPersistent()
                && expiry.filter(interval -> !interval.isZero()).isPresent()) {
            discardsWill = false;
            throw new PacketRejectedException(
                    MQTTReasonCodes.PROTOCOL_ERROR,
                    "DISCONNECT cannot set a session expiry interval if that of CONNECT was 0");
        }
        expiry.ifPresent(session::expireAfter);
        if (discardsWill) {
            engine.sessions().discardWill(session);
        }
        // Artemis would try to publish the will, which it has never seen.
        artemis().state().setWillStatus(MQTTSessionState.WillStatus.SENT);
        super.act(packet);
    }

    private void rejectUndecodable(Throwable cause) throws PacketRejectedException {
        if (!(cause instanceof TooLongFrameException)) {
            throw new PacketRejectedException(
                    MQTTReasonCodes.MALFORMED_PACKET, "malformed packet: " + cause.getMessage());
        }
        var reason = "the packet is larger than " + packetBytesMax + " bytes, the limit for the broker's heap. Increase"
                + " the heap, or send large messages with the core protocol or AMQP";
        isRejected = true;
        engine.refusals().add(user, remoteAddress(), () -> reason);
        writer().disconnect(MQTTReasonCodes.PACKET_TOO_LARGE, reason, LINGER);
    }

    private void reject(byte reasonCode, @Nullable String reason) {
        isRejected = true;
        if (!engine.isClosed()) {
            engine.refusals().add(user, remoteAddress(), () -> String.valueOf(reason));
        }
        if (artemis().connection().getConnected()) {
            writer().disconnect(reasonCode, reason, Duration.ZERO);
        } else {
            discardsWill = true;
            writer().rejectConnect(reasonCode, reason);
        }
    }

    /** Intercepts the packets that Artemis sends to the client. */
    @Override
    protected void sendToClient(MqttMessage packet) {
        var current = attachment;
        var type = packet.fixedHeader().messageType();
        if (current == null || type == MqttMessageType.PINGRESP) {
            writer().sendNow(packet);
        } else if (type == MqttMessageType.CONNACK) {
            writer().send(packet);
            // Artemis creates the consumers once this thread's writes are durable. Without pending writes, it does so
            // at once, while the session is locked, rather than on another thread and possibly after a disconnect.
            server.getStorageManager().setContext(server.newOperationContext());
        } else if (type == MqttMessageType.SUBACK || type == MqttMessageType.UNSUBACK) {
            current.subscriber().hold(packet);
        } else {
            writer().send(packet);
        }
    }

    /** Returns whether the client may still be using this connection. */
    boolean isInUse() {
        return !hasDisconnected && !isRejected && writer().isOpen();
    }

    /** Closes this connection because its client id has connected again. The caller must hold the session's lock. */
    void takeOver() throws Exception {
        writer().disconnectNow(MQTTReasonCodes.SESSION_TAKEN_OVER);
        detach();
    }

    private void detach() throws Exception {
        var current = attachment;
        if (current != null && current.session().isAttachedTo(this)) {
            if (!hasDisconnected && engine.reportsFailures()) {
                current.deliveries().onConnectionLost();
            }
            artemis().stop();
            current.deliveries().discardWaiting();
            current.deliveries().held().release();
            current.spread().disconnected();
            engine.sessions()
                    .disconnected(
                            current.session(),
                            discardsWill ? null : current.publisher(),
                            !hasDisconnected && current.spread().wasInterrupted());
        }
    }

    private String remoteAddress() {
        return artemis().connection().getRemoteAddress();
    }

    private MqttSessionAccessor artemis() {
        return Objects.requireNonNull(link).artemis();
    }

    private PacketWriter writer() {
        return Objects.requireNonNull(link).writer();
    }

    /** The state that exists as soon as the connection is opened. */
    private record ConnectionState(MqttSessionAccessor artemis, PacketWriter writer, ConnectionEntry entry) {}

    /** The state that exists once the connection has a session. */
    private record SessionAttachment(
            MqttClientSession session,
            MqttPublishHandler publisher,
            MqttDeliveryHandler deliveries,
            MqttSubscribeHandler subscriber,
            SpreadSubscriber spread) {}
}
