/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.netty.util.AttributeKey;
import io.quorummq.core.artemis.message.output.ConnectionOutput;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPConnectionCallback;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.spi.core.remoting.ReadyListener;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for a connection in Artemis' writers of large messages, so that the {@link ConnectionOutput} admits each frame. The
 * real connection checks only its socket, so a writer would pass a whole message to a session whose window is closed. Making
 * the real one unwritable instead would also stop its other sessions and its heartbeats.
 *
 * <p>Only the methods that the writers call are meaningful. They run on the event loop.
 */
final class PacedConnection extends AMQPConnectionContext {
    private static final AttributeKey<PacedConnection> KEY = AttributeKey.valueOf(PacedConnection.class, "paced");

    private final AMQPConnectionContext real;
    private final ConnectionOutput output;
    private @Nullable ServerConsumer writing;

    private PacedConnection(AMQPConnectionContext real, AMQPConnectionCallback unused, ConnectionOutput output) {
        super(real.getProtocolManager(), unused, "", 0, -1, 0, false, null, false, null, null, null, null);
        this.real = real;
        this.output = output;
    }

    /** Returns the stand-in that all links of a connection share, because it has an unused Proton engine of its own. */
    static PacedConnection of(AMQPConnectionContext real, ConnectionOutput output) {
        var attribute = output.channel().attr(KEY);
        if (attribute.get() == null) {
            var protocol = real.getProtocolManager();
            var callback = new AMQPConnectionCallback(
                    protocol,
                    real.getConnectionCallback().getTransportConnection(),
                    Runnable::run,
                    protocol.getServer());
            attribute.setIfAbsent(new PacedConnection(real, callback, output));
        }
        return attribute.get();
    }

    /** Runs a step of a consumer's writer. Its flushes may start the writer of another consumer. */
    void write(ServerConsumer consumer, Runnable step) {
        var outer = writing;
        writing = consumer;
        try {
            step.run();
        } finally {
            writing = outer;
        }
    }

    @Override
    public boolean flowControl(ReadyListener writer) {
        var consumer = Objects.requireNonNull(writing);
        // The output may call a listener although it has admitted it.
        var isResumed = new AtomicBoolean();
        ReadyListener resume = () -> {
            if (!isResumed.getAndSet(true)) {
                real.runLater(() -> write(consumer, writer::readyForWriting));
            }
        };
        if (!real.flowControl(resume)) {
            return false;
        }
        if (output.hasRoom(consumer)) {
            output.onChunk(real.getHandler().getTransport().getOutboundFrameSizeLimit());
            return true;
        }
        if (output.admits(consumer, ConnectionOutput.WINDOW_BYTES_MAX, resume)) {
            resume.readyForWriting();
        }
        return false;
    }

    @Override
    public void instantFlush() {
        real.instantFlush();
    }

    /** Runs at once, because a writer calls this only when it is resumed, which already is a task of its own. */
    @Override
    public void runLater(Runnable step) {
        step.run();
    }

    @Override
    public void runNow(Runnable step) {
        step.run();
    }
}
