/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.ChannelImpl.CHANNEL_ID;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CheckFailoverReplyMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.ClusterTopologyChangeMessage;

/**
 * The response to a core client whose connection is closed before it has reached an engine. The Artemis client does not
 * notice a close while it waits for the response to its first request, and would block for its full {@code callTimeout}.
 */
final class CoreHandshakeRefusal {
    private static final ByteBuf PROTOCOL_HEADER = Unpooled.wrappedBuffer("ARTEMIS".getBytes(US_ASCII));

    /** The client needs some node id in a topology. An engine accepts any id when the client reconnects. */
    private static final String NODE_ID = "unavailable";

    private CoreHandshakeRefusal() {}

    /** Returns the response to the first request in the bytes, or empty if they contain none of the core protocol. */
    static Optional<ByteBuf> responseTo(ByteBuf earlyBytes) {
        var bytes = earlyBytes.slice();
        if (!bytes.isReadable(PROTOCOL_HEADER.readableBytes())
                || !bytes.readSlice(PROTOCOL_HEADER.readableBytes()).equals(PROTOCOL_HEADER)) {
            return Optional.empty();
        }
        while (bytes.isReadable(Integer.BYTES)) {
            var length = bytes.readInt();
            if (length < 1 || !bytes.isReadable(length)) {
                break;
            }
            var type = bytes.readSlice(length).readByte();
            if (type == PacketImpl.CHECK_FOR_FAILOVER) {
                // The client is reconnecting, and tries again after this response.
                return encoded(new CheckFailoverReplyMessage(false), CHANNEL_ID.SESSION);
            }
            if (type == PacketImpl.SUBSCRIBE_TOPOLOGY || type == PacketImpl.SUBSCRIBE_TOPOLOGY_V2) {
                // The client is new. With a topology it completes the connection, and then sees that it is closed.
                return encoded(
                        new ClusterTopologyChangeMessage(NODE_ID, new Pair<>(null, null), true), CHANNEL_ID.PING);
            }
        }
        return Optional.empty();
    }

    private static Optional<ByteBuf> encoded(Packet packet, CHANNEL_ID channel) {
        packet.setChannelID(channel.id);
        return Optional.of(packet.encode(null).byteBuf());
    }
}
