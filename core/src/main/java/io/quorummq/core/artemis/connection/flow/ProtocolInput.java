/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import io.quorummq.core.artemis.extension.Confirmation;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerSession;

/**
 * The protocol-specific view of a connection that flow control needs: where Artemis buffers the received data, and
 * whether a producer would be notified of a rejection. Unless stated otherwise, methods are called on the connection's
 * event loop.
 */
public interface ProtocolInput {
    /** Core and AMQP clients split messages into frames that are smaller than this. */
    int ORDINARY_FRAME_BYTES_MAX = 192 << 10;

    /** Called before these bytes are decoded. */
    default void received(int bytes) {}

    /** Returns whether all complete messages have been routed. */
    boolean isIdle();

    /** Returns whether all complete requests, including commits, have been executed. May be slower than {@link #isIdle}. */
    default boolean hasExecutedRequests() {
        return isIdle();
    }

    /** Returns whether the client may have sent a further frame, without which it would report the last one as failed. */
    default boolean isRequestIncomplete() {
        return false;
    }

    /** Writes the responses that the protocol has buffered, and returns whether none remain. */
    default boolean flushResponses() {
        return true;
    }

    /** Returns the number of bytes in incomplete frames or messages. */
    long partialBytes();

    /** Prevents the connection from timing out while the broker is not reading its heartbeats. */
    default void keepAlive() {}

    /** Returns false while Artemis itself has paused the connection. */
    default boolean allowsReading() {
        return true;
    }

    /**
     * Returns whether this message can be rejected without losing it silently and without disconnecting consumers.
     * Called on the thread that routes the message.
     *
     * @param isTransacted whether the producer will be notified of the rejection when it commits
     */
    boolean canReject(ServerSession session, Message message, boolean isTransacted);

    /** Returns whether the producer learns that this message, which a session is sending, was rejected. */
    default Confirmation confirmationOf(Message message) {
        return Confirmation.of(message);
    }

    /** Tells the client why its connection is about to be closed, if the protocol has room for that. Called on any thread. */
    default void reportFailure(String reason) {}
}
