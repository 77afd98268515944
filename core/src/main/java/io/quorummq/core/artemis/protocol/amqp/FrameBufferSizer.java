/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.thread.BackgroundTasks;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.Transport;
import org.apache.qpid.proton.engine.impl.FrameWriterBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sizes the buffers of one AMQP connection according to its traffic. Proton would keep two buffers of the maximum frame
 * size (256 KB) for every connection, although it can handle frames that are larger than its buffers. All methods run
 * on the connection's thread.
 */
final class FrameBufferSizer implements EventHandler {
    private static final int SMALL_BYTES = 4 << 10;
    private static final int LARGE_BYTES = 64 << 10;

    /** The memory of a busy connection: both large buffers, plus the buffer in which frames are encoded. */
    private static final int BUSY_CONNECTION_BYTES = 4 * LARGE_BYTES;

    /** A connection with this many deliveries and writes in an interval is busy. */
    private static final int BUSY_EVENTS = 100;

    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Channel channel;
    private final Semaphore busyConnections;
    private final Object parser;
    private final Object output;
    private final FrameWriterBuffer encoded;
    private boolean isBusy;
    private int events;

    /** Creates the handler. Must be called before the transport has processed anything. */
    FrameBufferSizer(Transport transport, Channel channel, Semaphore busyConnections) {
        this.channel = channel;
        this.busyConnections = busyConnections;
        transport.capacity(); // Creates the parser and the output processor without allocating their buffers.
        this.parser = ArtemisFields.PROTON_FRAME_PARSER.get(transport);
        this.output = ArtemisFields.PROTON_OUTPUT.get(transport);
        this.encoded = (FrameWriterBuffer)
                ArtemisFields.PROTON_FRAME_BUFFER.get(ArtemisFields.PROTON_FRAME_WRITER.get(transport));
        resize(SMALL_BYTES);
    }

    /** Returns a semaphore that limits how many connections can have large buffers at the same time. */
    static Semaphore busyConnections(MemoryBudget budget) {
        return new Semaphore((int) budget.count(MemoryBudget.Share.CONNECTIONS, 8L * BUSY_CONNECTION_BYTES));
    }

    @Override
    public void onDelivery(Delivery delivery) {
        countEvent();
    }

    @Override
    public void pushBytes(ByteBuf written) {
        countEvent();
        if (!isBusy) {
            trimEncoded();
        }
    }

    private void countEvent() {
        if (++events >= BUSY_EVENTS && !isBusy) {
            events = 0;
            isBusy = busyConnections.tryAcquire();
            if (isBusy) {
                // Deferred, because Proton is using the buffers now.
                channel.eventLoop().execute(() -> resize(LARGE_BYTES));
                BackgroundTasks.after(channel.eventLoop(), INTERVAL, this::review);
            }
        }
    }

    private void review() {
        var isIdle = events < BUSY_EVENTS;
        events = 0;
        if (!channel.isOpen() || (isIdle && resize(SMALL_BYTES))) {
            isBusy = false;
            trimEncoded();
            busyConnections.release();
        } else {
            BackgroundTasks.after(channel.eventLoop(), INTERVAL, this::review);
        }
    }

    /** Replaces the input and output buffers. Returns false and changes nothing if a buffer holds data. */
    private boolean resize(int bytes) {
        if (holdsData((ByteBuffer) ArtemisFields.PROTON_INPUT_BUFFER.get(parser))
                || holdsData((ByteBuffer) ArtemisFields.PROTON_OUTPUT_BUFFER.get(output))) {
            return false;
        }
        var buffer = ByteBuffer.allocate(bytes);
        ArtemisFields.PROTON_OUTPUT_BUFFER.set(output, buffer);
        ArtemisFields.PROTON_OUTPUT_HEAD.set(output, buffer.duplicate().limit(0));
        ArtemisFields.PROTON_INPUT_BUFFER.set(parser, ByteBuffer.allocate(bytes));
        return true;
    }

    private static boolean holdsData(@Nullable ByteBuffer buffer) {
        return buffer != null && buffer.position() > 0;
    }

    /** Shrinks the encoding buffer, which grows to the largest burst of frames and which Proton never shrinks. */
    private void trimEncoded() {
        if (encoded.position() == 0 && encoded.array().length > SMALL_BYTES) {
            ArtemisFields.PROTON_FRAME_ARRAY.set(encoded, new byte[FrameWriterBuffer.DEFAULT_CAPACITY]);
        }
    }
}
