/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.output.CoreCredit;
import io.quorummq.core.thread.OffsetClock;
import java.time.InstantSource;
import java.util.function.BiConsumer;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.impl.CoreSessionCallback;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionCallback;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPSessionCallback;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.activemq.artemis.spi.core.remoting.ReadyListener;

/**
 * Wraps a client session's callback and converts each message to the session's protocol. Artemis itself would
 * disconnect the client when a message cannot be converted.
 */
public final class ConvertingCallback implements SessionCallback {
    private final SessionCallback session;
    private final UnconvertibleMessageHandler setAside;
    private final DeliveryAttemptTracker attempts;
    private final BiConsumer<ServerConsumer, Runnable> notices;
    private final DeliveryMemory conversions;
    private final ProtocolDelivery protocol;
    private final InstantSource clock;
    private final DeliveryConverter form;
    private final OrderlyRelease orderly;
    private final InheritedRoutingType routingType;
    private final BrowserEndMarkers browserEnds = new BrowserEndMarkers();

    /**
     * Wraps the callback of one session.
     *
     * @param notices decides whether and when to run the action that disconnects a consumer
     */
    public ConvertingCallback(
            SessionCallback session,
            UnconvertibleMessageHandler setAside,
            RequestIdTranslator ids,
            DeliveryAttemptTracker attempts,
            BiConsumer<ServerConsumer, Runnable> notices,
            DeliveryMemory conversions,
            ProtocolDelivery protocol,
            InstantSource clock) {
        this.clock = clock;
        this.protocol = protocol;
        this.conversions = conversions;
        this.notices = notices;
        this.session = session;
        this.setAside = setAside;
        this.attempts = attempts;
        this.routingType = new InheritedRoutingType(session, attempts::usesCoreApi);
        this.orderly = new OrderlyRelease(session, conversions.transport());
        this.form =
                session instanceof AMQPSessionCallback ? new AmqpDeliveryConverter() : new CoreDeliveryConverter(ids);
        var output = conversions.output();
        if (output != null && session instanceof DeferredWriter writer) {
            output.followWritesOf(writer::afterWrites);
        }
    }

    @Override
    public int sendMessage(MessageReference ref, ServerConsumer consumer, int deliveryCount) {
        if (browserEnds.holdIfPremature(consumer, ref)) {
            return 0;
        }
        var stored = ref.getMessage();
        if (deliveryCount == 0 && !consumer.isBrowseOnly() && BrowserEndMarkers.isMarker(stored)) {
            Runnable delivery = () -> deliver(ref, stored, consumer, 0);
            new EmptyQueueMarker(stored, consumer, session, conversions.transport(), delivery).deliverWhenEmpty();
            return 0;
        }
        noteDeliveryTime(stored, consumer);
        return deliver(ref, stored, consumer, attempts.shownCount(ref, consumer, deliveryCount));
    }

    private void noteDeliveryTime(Message stored, ServerConsumer consumer) {
        if (OffsetClock.offsetMillis(clock) > 0 && !consumer.isBrowseOnly() && stored.hasScheduledDeliveryTime()) {
            OffsetClock.noteShown(clock, stored.getScheduledDeliveryTime());
        }
    }

    private int deliver(MessageReference ref, Message stored, ServerConsumer consumer, int deliveryCount) {
        return CoreCredit.charged(
                consumer, conversions.deliver(consumer, stored, () -> send(ref, stored, consumer, deliveryCount)));
    }

    private int send(MessageReference ref, Message stored, ServerConsumer consumer, int deliveryCount) {
        MessageReference shown;
        try {
            var marked = routingType.mark(stored, form.of(stored, consumer), consumer);
            var converted = protocol.adapt(stored, marked, consumer, deliveryCount > 1);
            shown = protocol.prepare(RedeliveredReference.showing(ref, stored, converted, deliveryCount), consumer);
        } catch (Exception | StackOverflowError e) {
            setAside.handleUnconvertible(consumer, ref, e);
            return 0;
        }
        EncodingFailures.clear();
        var size = protocol.send(shown, consumer, deliveryCount);
        EncodingFailures.take().ifPresent(failure -> setAside.handleUnconvertible(consumer, ref, failure));
        return size;
    }

    /** See {@link ProtocolDelivery#window}. */
    public long window(ServerConsumer consumer) {
        return protocol.window(consumer);
    }

    @SuppressWarnings("ReferenceEquality")
    private static MessageReference convertedReference(MessageReference ref, Message stored, Message shown) {
        return shown == stored ? ref : new ConvertedMessageReference(ref, shown);
    }

    @Override
    public int sendLargeMessage(MessageReference ref, ServerConsumer consumer, long bodySize, int deliveryCount) {
        // This path is used only for core messages to core consumers.
        var stored = (ICoreMessage) ref.getMessage();
        noteDeliveryTime(stored, consumer);
        var head = CoreMessageCopier.withoutFalseMarks(stored, CoreMessageCopier::head);
        var size = session.sendLargeMessage(
                convertedReference(ref, stored, routingType.mark(stored, DeliveryModes.head(head), consumer)),
                consumer,
                bodySize,
                attempts.shownCount(ref, consumer, deliveryCount));
        return onChunk(consumer, size, true);
    }

    @Override
    public int sendLargeMessageContinuation(
            ServerConsumer consumer, byte[] body, boolean continues, boolean requiresResponse) {
        var charged = onChunk(
                consumer, session.sendLargeMessageContinuation(consumer, body, continues, requiresResponse), continues);
        if (!continues) {
            HeldAcknowledgement.onLastChunk(consumer);
        }
        return charged;
    }

    private int onChunk(ServerConsumer consumer, int size, boolean continues) {
        var charged = CoreCredit.charged(consumer, size);
        conversions.onChunk(consumer, size, continues);
        return charged;
    }

    @Override
    public boolean updateDeliveryCountAfterCancel(ServerConsumer consumer, MessageReference ref, boolean failed) {
        // OpenWire and MQTT report which messages may have reached the application. The other protocols do not.
        var isTried = session.updateDeliveryCountAfterCancel(consumer, ref, failed);
        var isAbrupt = failed || !orderly.appliesTo(consumer);
        if (isAbrupt || isTried) {
            RedeliveredFlag.set(ref);
        } else if (!orderly.isSessionClosing()) {
            attempts.onReturn(consumer, ref);
        }
        var isMqtt = session instanceof MQTTSessionCallback;
        attempts.onRelease(
                consumer,
                ref,
                new DeliveryAttemptTracker.End(
                        conversions.transport(), isTried || (failed && !isMqtt), isAbrupt, isMqtt));
        return true;
    }

    // The remaining methods delegate to the wrapped callback.

    @Override
    public boolean supportsDirectDelivery() {
        return session.supportsDirectDelivery();
    }

    @Override
    public boolean hasCredits(ServerConsumer consumer) {
        return session.hasCredits(consumer);
    }

    @Override
    public boolean hasCredits(ServerConsumer consumer, MessageReference ref) {
        browserEnds.offered(consumer);
        if (session instanceof CoreSessionCallback) {
            WholeBodies.prepare(consumer, ref.getMessage());
        }
        return conversions.admitsOutput(consumer, ref)
                && session.hasCredits(consumer, ref)
                && DeliveryPermit.allows(consumer, ref)
                && conversions.admitsConversion(consumer, ref);
    }

    @Override
    public void afterDelivery() throws Exception {
        session.afterDelivery();
    }

    @Override
    public void sendProducerCreditsMessage(int credits, SimpleString address) {
        session.sendProducerCreditsMessage(credits, address);
    }

    @Override
    public void sendProducerCreditsFailMessage(int credits, SimpleString address) {
        session.sendProducerCreditsFailMessage(credits, address);
    }

    @Override
    public void closed() {
        session.closed();
    }

    @Override
    public void disconnect(ServerConsumer consumer, String errorMessage) {
        notices.accept(consumer, () -> session.disconnect(consumer, errorMessage));
    }

    @Override
    public boolean isWritable(ReadyListener callback, Object protocolContext) {
        return session.isWritable(callback, protocolContext);
    }

    @Override
    public void browserFinished(ServerConsumer consumer) {
        session.browserFinished(consumer);
        browserEnds.onEndReached(consumer).ifPresent(marker -> session.sendMessage(marker, consumer, 0));
    }

    @Override
    public void close(boolean failed) {
        orderly.onSessionClosing();
        session.close(failed);
    }

    @Override
    public Transaction getCurrentTransaction() {
        return session.getCurrentTransaction();
    }
}
