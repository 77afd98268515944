/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.netty.channel.ChannelPipeline;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.extension.Confirmation;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.Channel;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.ServerSessionPacketHandler;
import org.apache.activemq.artemis.core.protocol.core.impl.RemotingConnectionImpl;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionSendContinuationMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionSendLargeMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionSendMessage;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.jspecify.annotations.Nullable;

/**
 * Tells flow control where a core protocol connection buffers data that was received but not yet routed. Each of its
 * sessions queues packets in its own actor.
 */
final class CoreInput extends FramedInput {
    /**
     * The property that takes the confirmation of a large message to its session. Only the last chunk tells it, and
     * Artemis has by then copied the header to a new message, which shares nothing with it but the values of properties.
     */
    private static final SimpleString LARGE_MARK = SimpleString.of("_QMQ_CONFIRMATION");

    /** The mark holds the code of the confirmation, and the id with which the message has arrived. */
    private static final int MARK_BYTES = 1 + Long.BYTES;

    private static final Object RECEIVED = new Object();

    private final RemotingConnectionImpl connection;
    private final Map<?, ?> channels;
    private final SessionExecutors executors = new SessionExecutors();

    /** The {@link #LARGE_MARK} of the large message that each session is receiving. Used only on the event loop. */
    private final Map<Object, byte[]> unfinished = new WeakHashMap<>();

    private volatile boolean blocksOnAcks;

    CoreInput(RemotingConnectionImpl connection, ChannelPipeline pipeline) {
        super(pipeline);
        this.connection = connection;
        this.channels = (Map<?, ?>) ArtemisFields.CORE_CHANNELS.get(connection);
    }

    void onMessage(SessionSendMessage packet) {
        confirmationOfPacket(packet).mark(packet.getMessage());
        addExecutorOf(packet);
    }

    void onLargeHeader(SessionSendLargeMessage packet) {
        var mark = ByteBuffer.allocate(MARK_BYTES)
                .put(codeOf(Confirmation.UNCERTAIN))
                .putLong(packet.getLargeMessage().getMessageID())
                .array();
        packet.getLargeMessage().putBytesProperty(LARGE_MARK, mark);
        unfinished.put(channels.get(packet.getChannelID()), mark);
    }

    void onChunk(SessionSendContinuationMessage packet) {
        var mark = packet.isContinues() ? null : unfinished.remove(channels.get(packet.getChannelID()));
        if (mark != null) {
            mark[0] = codeOf(confirmationOfPacket(packet));
        }
        addExecutorOf(packet);
    }

    /** Takes over what was noted on arrival. Runs on the session's thread, before anything else sees the message. */
    static void beginSend(Message message) {
        var confirmation = Confirmation.of(message);
        var sourceId = message.isLargeMessage() ? 0 : message.getMessageID();
        if (message.isLargeMessage()
                && message instanceof ICoreMessage
                && message.removeProperty(LARGE_MARK) instanceof byte[] mark
                && mark.length == MARK_BYTES) {
            sourceId = ByteBuffer.wrap(mark).getLong(1);
            confirmation = Arrays.stream(Confirmation.values())
                    .filter(candidate -> mark[0] == codeOf(candidate))
                    .findAny()
                    .orElse(Confirmation.UNCERTAIN);
        }
        if (sourceId != 0) {
            message.setUserContext(RECEIVED, true);
        }
        // A bridge keeps a rejected message and sends it again, so each attempt would store another dead letter.
        var isKeptByBridge = confirmation == Confirmation.UNCERTAIN
                && message.getExtraBytesProperty(Message.HDR_BRIDGE_DUPLICATE_ID) != null;
        (isKeptByBridge ? Confirmation.AWAITED : confirmation).mark(message);
        if (confirmation == Confirmation.UNCERTAIN && !isKeptByBridge && sourceId != 0) {
            message.setUserContext(CoreInput.class, sourceId);
        }
    }

    static boolean wasReceived(Message message) {
        return message.getUserContext(RECEIVED) != null;
    }

    static long sourceIdOf(Message message) {
        return message.getUserContext(CoreInput.class) instanceof Long id ? id : 0;
    }

    private static byte codeOf(Confirmation confirmation) {
        return (byte) confirmation.name().charAt(0);
    }

    /**
     * With a confirmation window, an asynchronous send asks for a response whether or not it has a listener. A client
     * numbers its blocking calls downward from -1.
     */
    private static Confirmation confirmationOfPacket(Packet packet) {
        if (!packet.isRequiresResponse()) {
            return Confirmation.NONE;
        }
        return packet.getCorrelationID() > 0 ? Confirmation.UNCERTAIN : Confirmation.AWAITED;
    }

    void onBlockingAck() {
        blocksOnAcks = true;
    }

    boolean blocksOnAcks() {
        return blocksOnAcks;
    }

    private void addExecutorOf(Packet packet) {
        addExecutorOfChannel(channels.get(packet.getChannelID()));
    }

    private void addExecutorOfChannel(@Nullable Object candidate) {
        if (candidate instanceof Channel channel
                && channel.getHandler() instanceof ServerSessionPacketHandler session) {
            executors.add(ArtemisFields.CORE_PACKET_ACTOR.get(session));
        }
    }

    @Override
    public boolean isIdle() {
        return executors.areIdle();
    }

    @Override
    public boolean hasExecutedRequests() {
        channels.values().forEach(this::addExecutorOfChannel);
        return isIdle();
    }

    /** Confirms the sends that have not filled a confirmation window. */
    @Override
    public boolean flushResponses() {
        connection.flush();
        return true;
    }

    /**
     * Keeps the connection alive. Core clients choose their own time to live, which can be as short as a few seconds.
     */
    @Override
    public void keepAlive() {
        markDataReceived(connection);
    }

    @Override
    public boolean canReject(ServerSession session, Message message, boolean isTransacted) {
        return isTransacted || confirmationOf(message) == Confirmation.AWAITED;
    }
}
