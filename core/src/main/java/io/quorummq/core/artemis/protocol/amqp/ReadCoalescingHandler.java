/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.netty.channel.Channel;
import io.quorummq.core.artemis.gateway.RelayPacing;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.Link;
import org.apache.qpid.proton.engine.Receiver;

/**
 * Batches reads from a streaming AMQP connection, much as a network card coalesces interrupts. Clients write each
 * message and acknowledgement separately, and waking a thread for one costs more than handling it. If the
 * connection's relay offers it, the reads are batched there instead, which saves the wake-ups on both nodes.
 */
final class ReadCoalescingHandler implements EventHandler {
    private static final int ALONE_MAX = 2;

    private final AMQPConnectionContext connection;
    private final Channel channel;
    private final StreamingDetector streaming;
    private final Runnable afterRead = this::afterRead;
    private final boolean isPacedByRelay;
    private boolean isReading;
    private long alone;

    ReadCoalescingHandler(AMQPConnectionContext connection, Channel channel, Duration tick) {
        this.streaming = new StreamingDetector(tick, System.nanoTime());
        this.connection = connection;
        this.channel = channel;
        var relay = RelayPacing.of(channel);
        relay.ifPresent(pacing -> pacing.detectWith(() -> streaming.pauseNanos(System.nanoTime()) > 0));
        isPacedByRelay = relay.isPresent();
    }

    @Override
    public void onDelivery(Delivery delivery) {
        var link = delivery.getLink();
        if (delivery.getRemoteState() instanceof TransactionalState || delivery.isPartial()) {
            streaming.recordClientWaiting();
        } else if (link instanceof Receiver) {
            // A producer whose recent messages were each settled before the next arrived may be sending synchronously,
            // regardless of its earlier behavior.
            alone = link.getUnsettled() > 1 ? 0 : alone + 1;
            streaming.recordFrame(alone > ALONE_MAX ? 0 : Math.min(link.getCredit(), remainingWindow(link)));
        } else {
            // A consumer can keep working on its prefetched messages and on those that it has granted credit for.
            streaming.recordFrame(delivery.remotelySettled() ? link.getCredit() + link.getUnsettled() : 0);
        }
        if (!isPacedByRelay && !isReading && streaming.isSteady()) {
            isReading = true;
            connection.runLater(afterRead);
        }
    }

    /**
     * Estimates how many more messages the producer will send before it blocks, based on the most unsettled messages it
     * has ever had.
     */
    private static int remainingWindow(Link link) {
        var window = link.attachments().get(ReadCoalescingHandler.class, Integer.class);
        if (window == null || window < link.getUnsettled()) {
            link.attachments().set(ReadCoalescingHandler.class, Integer.class, link.getUnsettled());
            return 0;
        }
        return window - link.getUnsettled();
    }

    @Override
    public void onRemoteOpen(Link link) {
        streaming.recordClientWaiting();
    }

    @Override
    public void onFlow(Link link) {
        if (link.getDrain()) {
            streaming.recordClientWaiting();
        }
    }

    private void afterRead() {
        isReading = false;
        var pause = streaming.pauseNanos(System.nanoTime());
        if (pause > 0 && channel.config().isAutoRead()) {
            channel.config().setAutoRead(false);
            BackgroundTasks.after(channel.eventLoop(), Duration.ofNanos(pause), this::resume);
        }
    }

    /** Resumes reading, unless Artemis has paused the connection for a large message in the meantime. */
    private void resume() {
        channel.config().setAutoRead(connection.getHandler().isReadable());
    }
}
