/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.flow;

import java.util.Arrays;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** The input of a STOMP connection. Artemis assembles its frames on the heap and routes each one on the event loop. */
final class StompInput implements ProtocolInput {
    private static final int INITIAL_BUFFER_BYTES = 1024;

    private final RemotingConnection connection;
    private final OptionalField frameHandler;
    private final OptionalField decoder;
    private final OptionalField bufferedBytes;
    private final OptionalField buffer;

    StompInput(RemotingConnection connection) {
        this.connection = connection;
        frameHandler = new OptionalField(connection.getClass(), "frameHandler");
        decoder = new OptionalField(frameHandler().getClass(), "decoder");
        bufferedBytes = new OptionalField(decoder().getClass(), "data");
        buffer = new OptionalField(decoder().getClass(), "workingBuffer");
    }

    @Override
    public boolean isIdle() {
        return true;
    }

    /** Also frees the buffer of a large frame, which Artemis would keep for as long as the connection is open. */
    @Override
    public long partialBytes() {
        var current = decoder();
        var bytes = (int) Objects.requireNonNull(bufferedBytes.get(current));
        if (bytes <= INITIAL_BUFFER_BYTES
                && buffer.get(current) instanceof byte[] array
                && array.length > ORDINARY_FRAME_BYTES_MAX) {
            buffer.set(current, Arrays.copyOf(array, INITIAL_BUFFER_BYTES));
        }
        return bytes;
    }

    /** A rejection is an ERROR frame, which ends the connection. */
    @Override
    public boolean canReject(ServerSession session, Message message, boolean isTransacted) {
        return session.getConsumerCount() == 0;
    }

    /** Artemis replaces the handler and its decoder when the protocol version is negotiated. */
    private Object frameHandler() {
        return Objects.requireNonNull(frameHandler.get(connection));
    }

    private Object decoder() {
        return Objects.requireNonNull(decoder.get(frameHandler()));
    }
}
