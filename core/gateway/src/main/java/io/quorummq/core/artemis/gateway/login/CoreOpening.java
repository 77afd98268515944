/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQRoutingException;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.buffers.impl.ChannelBufferWrapper;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.ChannelImpl.CHANNEL_ID;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ActiveMQExceptionMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ClusterTopologyChangeMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ClusterTopologyChangeMessage_V2;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ClusterTopologyChangeMessage_V4;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ConnectMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ConnectResponseMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateSessionMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ReattachSessionResponseMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SubscribeClusterTopologyUpdatesMessageV2;

/**
 * Answers a core client until it creates its first session. Of the packets before that, the engine gets only the first
 * ping, which sets the connection's time to live. Its echo does no harm, so no output has to be dropped.
 */
final class CoreOpening implements Opening {
    private static final int HEADER_BYTES = "ARTEMIS".length();

    /** The first client version that understands {@link ClusterTopologyChangeMessage_V2}. */
    private static final int TOPOLOGY_V2_VERSION = 122;

    private final OpeningSettings settings;
    private boolean hasHeader;
    private boolean hasPinged;
    private boolean isReconnecting;
    private boolean awaitsSession;

    CoreOpening(OpeningSettings settings) {
        this.settings = settings;
    }

    @Override
    public Optional<PresentedLogin> read(ByteBuf input, ByteBuf replay, ByteBuf responses) {
        if (!hasHeader) {
            hasHeader = true;
            replay.writeBytes(input, HEADER_BYTES);
        }
        for (ByteBuf frame; (frame = Framing.BODY_LENGTH.peek(input)) != null; ) {
            switch (frame.getByte(Integer.BYTES)) {
                case PacketImpl.PING -> {
                    responses.writeBytes(frame.slice());
                    if (!hasPinged) {
                        hasPinged = true;
                        replay.writeBytes(frame.slice());
                    }
                }
                case PacketImpl.SUBSCRIBE_TOPOLOGY -> responses.writeBytes(topologyFor(0));
                case PacketImpl.SUBSCRIBE_TOPOLOGY_V2 ->
                    responses.writeBytes(topologyFor(decode(new SubscribeClusterTopologyUpdatesMessageV2(), frame)
                            .getClientVersion()));
                case PacketImpl.CONNECT -> {
                    isReconnecting = decode(new ConnectMessage(), frame).getNodeID() != null;
                    responses.writeBytes(encode(CHANNEL_ID.SESSION, new ConnectResponseMessage(true, serverVersion())));
                }
                // Older clients ask for this. The engine would give the same response.
                case PacketImpl.REATTACH_SESSION ->
                    responses.writeBytes(encode(CHANNEL_ID.SESSION, new ReattachSessionResponseMessage(-1, false)));
                case PacketImpl.CREATESESSION, PacketImpl.CREATESESSION_V2 -> {
                    awaitsSession = true;
                    var session = decode(new CreateSessionMessage(), frame);
                    return Optional.of(new PresentedLogin(
                            Objects.toString(session.getUsername(), ""), Objects.toString(session.getPassword(), "")));
                }
                default -> {
                    // A reconnecting client may confirm packets of its former sessions, which an engine would ignore.
                    if (frame.getLong(Integer.BYTES + 1) < CHANNEL_ID.USER.id) {
                        return NO_LOGIN;
                    }
                }
            }
            input.skipBytes(frame.readableBytes());
        }
        return Optional.empty();
    }

    private ByteBuf topologyFor(int clientVersion) {
        var nodeId = settings.nodeId().get();
        var now = settings.clock().millis();
        var noConnectors = new Pair<TransportConfiguration, TransportConfiguration>(null, null);
        Packet topology;
        if (clientVersion >= PacketImpl.ARTEMIS_2_18_0_VERSION) {
            topology =
                    new ClusterTopologyChangeMessage_V4(now, nodeId, null, null, noConnectors, true, serverVersion());
        } else if (clientVersion >= TOPOLOGY_V2_VERSION) {
            topology = new ClusterTopologyChangeMessage_V2(now, nodeId, null, noConnectors, true);
        } else {
            topology = new ClusterTopologyChangeMessage(nodeId, noConnectors, true);
        }
        return encode(CHANNEL_ID.PING, topology);
    }

    private static int serverVersion() {
        return CoreVersion.ANNOUNCED.getIncrementingVersion();
    }

    @Override
    public boolean mayIdle() {
        return hasPinged;
    }

    /** A client that is restoring its sessions overlooks a close, but starts its next attempt on this exception. */
    @Override
    public ByteBuf refusal() {
        return isReconnecting && awaitsSession
                ? encode(
                        CHANNEL_ID.SESSION,
                        new ActiveMQExceptionMessage(
                                new ActiveMQRoutingException("This node cannot reach the leader of the user's shard")))
                : Unpooled.EMPTY_BUFFER;
    }

    private static <P extends Packet> P decode(P packet, ByteBuf frame) {
        packet.decode(new ChannelBufferWrapper(frame.slice().skipBytes(Integer.BYTES + 1)));
        return packet;
    }

    private static ByteBuf encode(CHANNEL_ID channel, Packet packet) {
        packet.setChannelID(channel.id);
        return packet.encode(null).byteBuf();
    }
}
