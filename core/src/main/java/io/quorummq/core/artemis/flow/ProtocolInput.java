/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.flow;

import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerSession;

/**
 * What flow control needs to know about the protocol of one connection: where Artemis keeps the data that it has received, and whether
 * a producer would learn of a rejection. Unless stated otherwise, methods are called on the connection's event loop.
 */
interface ProtocolInput {
    /** Core and AMQP clients split messages into frames that are smaller than this. */
    int ORDINARY_FRAME_BYTES_MAX = 192 << 10;

    /** Called before these bytes are decoded. */
    default void received(int bytes) {}

    /** Whether all complete messages have been routed. */
    boolean isIdle();

    /** The bytes of frames or messages that are not yet complete. */
    long partialBytes();

    /** Keeps the connection from timing out while the broker does not read its heartbeats. */
    default void keepAlive() {}

    /** False while Artemis itself has paused the connection. */
    default boolean allowsReading() {
        return true;
    }

    /**
     * Whether this message can be rejected without losing it silently and without disconnecting consumers. Called on the thread that
     * routes the message.
     *
     * @param isTransacted whether the producer will learn of the rejection when it commits
     */
    boolean canReject(ServerSession session, Message message, boolean isTransacted);
}
