/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.thread.BackgroundTasks;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPSessionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.activemq.artemis.spi.core.remoting.ReadyListener;
import org.apache.activemq.artemis.utils.RunnableEx;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Link;
import org.jspecify.annotations.Nullable;

/**
 * Suspends one AMQP connection while it waits for another shard, so that its network thread can serve the others. Artemis
 * opens and closes links synchronously, so those steps run on the executor of the connection's sessions. The
 * connection handles no event meanwhile, which keeps the order of its frames.
 */
final class BlockingSteps implements EventHandler {
    /** The index of this class among the reasons why a channel is not writable. */
    private static final int WRITABILITY = 7;

    private final AMQPConnectionContext connection;
    private boolean isOutputHeld;

    /** A link initializer whose first part may block. */
    record Initializer(AMQPSessionContext session, RunnableEx prepare, Runnable open) implements Runnable {
        @Override
        public void run() {
            open.run();
        }
    }

    BlockingSteps(AMQPConnectionContext connection) {
        this.connection = connection;
    }

    /** Prepares a link before the event that opens it. This handler must follow all that set an initializer. */
    @Override
    public void onInit(Link link) {
        if (link.attachments().get(AmqpSupport.AMQP_LINK_INITIALIZER_KEY, Runnable.class) instanceof Initializer parts
                && link.getSession().getConnection().getLocalState() != EndpointState.CLOSED) {
            suspend(start(parts.session(), parts.prepare()), false, failure -> {
                if (failure != null) {
                    link.attachments().set(AmqpSupport.AMQP_LINK_INITIALIZER_KEY, Runnable.class, () -> {
                        throw new IllegalStateException(failure);
                    });
                }
            });
        }
    }

    /** Runs work after the tasks that the network thread already has, in the operation context of a session. */
    CompletableFuture<Void> start(AMQPSessionContext session, RunnableEx work) {
        var ended = new CompletableFuture<Void>();
        var artemis = session.getSessionSPI();
        connection.runLater(() -> artemis.execute(() -> {
            var earlier = artemis.recoverContext();
            try {
                work.run();
                ended.complete(null);
            } catch (Throwable e) {
                ended.completeExceptionally(e);
            } finally {
                artemis.resetContext(earlier);
            }
        }));
        return ended;
    }

    /**
     * Suspends the connection until a step has ended. Must be called while an event is being handled, once at most.
     *
     * @param holdsOutput whether Artemis has already prepared the response, which the step may still change
     * @param then gets the step's failure, or null, on the network thread
     */
    void suspend(CompletableFuture<?> step, boolean holdsOutput, Consumer<@Nullable Throwable> then) {
        holdOutput(holdsOutput);
        connection.disableAutoRead();
        BackgroundTasks.whenDone(
                step,
                (done, failure) -> connection.runLater(() -> {
                    try {
                        then.accept(failure);
                    } finally {
                        holdOutput(false);
                        connection.enableAutoRead();
                    }
                }));
    }

    /** Also makes the channel unwritable, so that deliveries wait as they do for a slow client. */
    private void holdOutput(boolean holds) {
        isOutputHeld = holds;
        if (connection.getConnectionCallback().getTransportConnection() instanceof NettyConnection netty) {
            Optional.ofNullable(netty.getChannel().unsafe().outboundBuffer())
                    .ifPresent(output -> output.setUserDefinedWritability(WRITABILITY, !holds));
        }
    }

    @Override
    public boolean flowControl(ReadyListener ofHandler) {
        return !isOutputHeld;
    }
}
