/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.message.convert.HeldAcknowledgement;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.impl.LocalQueueBinding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consumer that a client's protocol works with when its queue is on another shard. It replaces Artemis' forced
 * delivery and browsing, which would not wait for the owner.
 */
public final class RemoteConsumer extends ServerConsumerImpl {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteConsumer.class);

    /** Replaces the node ID in the binding, so that the post office does not take it for that of a local queue. */
    private static final SimpleString PROXY = SimpleString.of("-proxy");

    private final ProxyFeed feed;
    private final ServerSession session;
    private final SessionCallback callback;
    private final Object startLock = new Object();
    private final AtomicLong deliveries = new AtomicLong();
    private volatile boolean isStarted;
    private volatile boolean isQueueDeleted;

    /** Whether a core client has taken back its credit, as it does after each {@code receive} without prefetch. */
    private volatile boolean isCreditRevoked;

    private volatile @Nullable Throwable conversionFailure;
    private volatile MqttShards.@Nullable Origin origin;

    /**
     * The state of the session that creates a consumer.
     *
     * @param preAcknowledges whether messages are acknowledged before they are delivered
     */
    public record SessionState(
            ServerSession session, SessionCallback callback, boolean isStarted, boolean preAcknowledges) {}

    RemoteConsumer(ActiveMQServer server, SessionState state, ConsumerRequest request, ProxyQueue queue)
            throws Exception {
        super(
                request.id(),
                state.session(),
                new LocalQueueBinding(queue.getAddress(), queue, PROXY),
                null,
                request.priority(),
                state.isStarted(),
                request.isBrowser(),
                server.getStorageManager(),
                state.callback(),
                state.preAcknowledges(),
                false,
                server.getManagementService(),
                request.supportsLargeMessages(),
                request.credits(),
                server);
        this.feed = queue.feed();
        this.session = state.session();
        this.callback = state.callback();
        this.isStarted = state.isStarted() || request.isBrowser();
        if (request.isBrowser()) {
            browserDeliverer = new BrowserDeliverer(browserDeliverer.iterator) {
                @Override
                public synchronized void run() {
                    feed.prompt();
                }
            };
        }
    }

    ClientCredit credit() {
        return isStarted ? ClientCredit.of(this, callback) : ClientCredit.NONE;
    }

    /**
     * Returns whether messages that wait for this consumer should go to others. Running out of bytes is no reason, because the
     * owner can only estimate the size of a message in the client's protocol.
     */
    boolean wantsNothing() {
        return isCreditRevoked || credit().messages() <= 0;
    }

    /** Records that the message which is being delivered cannot be converted for the client. Its owner decides what happens to it. */
    public void onUnconvertible(MessageReference ref, Throwable reason) {
        if (!isBrowseOnly()) {
            LOG.warn(
                    "Queue {}: message {} from another shard cannot be converted for a consumer: {}",
                    getQueueName(),
                    ref.getMessageID(),
                    reason.toString());
            conversionFailure = reason;
        }
    }

    void onQueueDeleted() {
        isQueueDeleted = true;
        disconnect();
    }

    public boolean isQueueDeleted() {
        return isQueueDeleted;
    }

    /** Runs a task when the delivered messages have been encoded. Only an AMQP link does that later, on its connection's thread. */
    void afterWrites(Runnable task) {
        if (getProtocolContext() instanceof ProtonServerSenderContext link) {
            link.getSessionContext().getAMQPConnectionContext().runLater(task);
        } else {
            task.run();
        }
    }

    /** Delivers a message that {@link #handle} has accepted, and returns the reason if it could not be converted. */
    Optional<Throwable> deliver(ProxyReference ref) throws Exception {
        origin = ref.origin();
        conversionFailure = null;
        deliveries.incrementAndGet(); // The client can pull again before this method returns.
        proceedDeliver(ref);
        if (conversionFailure != null) {
            deliveries.decrementAndGet();
        }
        return Optional.ofNullable(conversionFailure);
    }

    /** Returns the origin of the message that is being delivered. */
    public MqttShards.Origin origin() {
        return Objects.requireNonNull(origin);
    }

    @Override
    public void setStarted(boolean started) {
        synchronized (startLock) {
            isStarted = started || isBrowseOnly();
        }
        if (started) {
            feed.execute(this::resume);
        } else {
            super.setStarted(false);
        }
        feed.prompt();
    }

    /** Runs after the releases of a rollback, so that no waiting message overtakes the returned ones. */
    private void resume() {
        synchronized (startLock) {
            if (isStarted && !isClosed()) {
                super.setStarted(true);
            }
        }
    }

    @Override
    public void receiveCredits(int credits) {
        isCreditRevoked = credits == 0;
        super.receiveCredits(credits);
        feed.prompt();
    }

    /** Runs the action when the owners have delivered all that the credit allows. */
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public void forceDelivery(long sequence, Runnable then) {
        var before = deliveries.get();
        promptDelivery();
        feed.flush(() -> {
            // A message has ended an OpenWire pull. Artemis would take this marker for the end of the next one.
            if (deliveries.get() == before || !OpenWire.PROTOCOL.equals(getConnectionProtocolName())) {
                then.run();
            }
        });
    }

    /** Closes the consumer, and holds the session's responses until the owners have taken their messages back. */
    @Override
    public synchronized void close(boolean failed) throws Exception {
        if (isClosed()) {
            return;
        }
        // The superclass calls the plugins only when the real consumer, and with it a temporary queue, may be gone.
        HeldAcknowledgement.onDiscard(this);
        setStarted(false);
        // The superclass would release them only after the session's earlier writes, when the real consumer is gone.
        feed.release(cancelRefs(failed, false, null).stream()
                .map(ref -> ((ProxyReference) ref).withOutcome(Frame.Outcome.RETURN))
                .toList());
        feed.close(session.getSessionContext());
        super.close(failed);
    }
}
