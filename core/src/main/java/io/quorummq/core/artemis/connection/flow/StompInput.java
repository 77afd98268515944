/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.quorummq.core.artemis.extension.Confirmation;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.protocol.stomp.Stomp;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.server.ServerSession;

/**
 * Tells flow control where a STOMP connection buffers data that was received but not yet routed. Artemis assembles its
 * frames on the heap and routes each one at once, unless the connection has an {@link OffloadedInput}.
 */
record StompInput(StompConnection connection) implements ProtocolInput {
    @Override
    public boolean isIdle() {
        return OffloadedInput.isIdle(connection);
    }

    @Override
    public void keepAlive() {
        FramedInput.markDataReceived(connection);
    }

    @Override
    public long partialBytes() {
        return connection.getFrameHandler().getDecoder().writerIndex;
    }

    /** Allows a rejection only if the session has no consumers, because the ERROR frame closes the connection. */
    @Override
    public boolean canReject(ServerSession session, Message message, boolean isTransacted) {
        return session.getConsumerCount() == 0;
    }

    /** The client gets an ERROR frame in any case, but need not read it unless it has asked for a receipt. */
    @Override
    public Confirmation confirmationOf(Message message) {
        return message.containsProperty(Stomp.Headers.RECEIPT_REQUESTED)
                ? Confirmation.AWAITED
                : Confirmation.UNCERTAIN;
    }
}
