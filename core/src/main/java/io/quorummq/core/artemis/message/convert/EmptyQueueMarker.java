/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.client.impl.ClientConsumerImpl;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.activemq.artemis.spi.core.remoting.Connection;

/**
 * Holds back the marker with which Artemis tells a core or OpenWire client that its queue is empty, until that is true. Runs
 * on the queue's executor.
 */
final class EmptyQueueMarker {
    /** The attachment with the number of the consumer's latest pull. */
    private static final String LATEST = "quorummq-latest-pull";

    private final ServerConsumer consumer;
    private final SessionCallback session;
    private final Connection transport;
    private final Runnable delivery;
    private final Object number;
    private final PagedPull pull;

    /** Whether a marker would end whichever pull is open. The consumer of another shard's queue sees to that itself. */
    private final boolean endsAnyPull;

    private long deliveredBefore;
    private boolean wasPullOpen;

    EmptyQueueMarker(
            Message marker, ServerConsumer consumer, SessionCallback session, Connection transport, Runnable delivery) {
        this.consumer = consumer;
        this.session = session;
        this.transport = transport;
        this.delivery = delivery;
        this.number = marker.getObjectProperty(ClientConsumerImpl.FORCED_DELIVERY_MESSAGE);
        this.pull = new PagedPull(consumer.getQueue(), true);
        this.endsAnyPull =
                WireFormat.of(consumer) == WireFormat.OPENWIRE && consumer.getQueue() instanceof DeliveryPermit.Source;
    }

    void deliverWhenEmpty() {
        consumer.addAttachment(LATEST, number);
        attempt();
    }

    private void attempt() {
        if (endsAnyPull || PagedPull.appliesTo(consumer.getQueue())) {
            runRound();
        } else {
            endRound(false);
        }
    }

    private void runRound() {
        deliveredBefore = consumer.getMessagesDelivered();
        wasPullOpen = endsAnyPull && session.hasCredits(consumer);
        pull.runRound(() -> endRound(true));
    }

    private void retry() {
        consumer.promptDelivery();
        consumer.getQueue().getExecutor().execute(this::attempt);
    }

    private void endRound(boolean hasRead) {
        DeliveryPermit.of(consumer).afterHeldDeliveries(() -> {
            // A message may have answered the pull. The client's next one has a marker of its own.
            if (consumer.isClosed()
                    || !number.equals(consumer.getAttachment(LATEST))
                    || (endsAnyPull && !session.hasCredits(consumer))) {
                return;
            }
            if (endsAnyPull && (!wasPullOpen || consumer.getMessagesDelivered() != deliveredBefore)) {
                runRound();
            } else if (!DeliveryMemory.retryIfDenied(consumer, transport, this::retry)
                    && !(hasRead && pull.retryIfMore(this::runRound))) {
                delivery.run();
            }
        });
    }
}
