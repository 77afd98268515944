/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;

/**
 * Decides which unacknowledged messages count as a delivery attempt when a consumer ends. A consumer processes messages
 * in order, so only the first can have reached the application; the others were prefetched and do not count. Artemis
 * counts either all of them or none.
 */
public final class DeliveryAttemptTracker {
    private static final String TRIED = "quorummq-tried";
    private static final String CORE_API = "quorummq-core-api";

    private final BooleanSupplier isNodeEnding;
    private final Predicate<ProtonServerSenderContext> failedAtFirst;
    private final Predicate<ServerConsumer> showsFlag;
    private final Predicate<ServerConsumer> usesCoreApi;

    /**
     * Creates the tracker.
     *
     * @param isNodeEnding whether consumers are closing because the node is stopping, in which case no attempt is
     *     counted
     * @param failedAtFirst whether an AMQP client disconnected abruptly while it may have been processing its first
     *     message
     * @param showsFlag whether a consumer gets the {@link RedeliveredFlag} on a message without an attempt
     * @param usesCoreApi whether a consumer belongs to a core client without JMS, which can roll back a message that it has
     *     received and not acknowledged
     */
    public DeliveryAttemptTracker(
            BooleanSupplier isNodeEnding,
            Predicate<ProtonServerSenderContext> failedAtFirst,
            Predicate<ServerConsumer> showsFlag,
            Predicate<ServerConsumer> usesCoreApi) {
        this.usesCoreApi = usesCoreApi;
        this.showsFlag = showsFlag;
        this.isNodeEnding = isNodeEnding;
        this.failedAtFirst = failedAtFirst;
    }

    /**
     * Charges the delivery attempt to this message instead of the first one, because it is why the consumer is about to
     * be disconnected.
     */
    public static void chargeAttempt(ServerConsumer consumer, MessageReference ref) {
        consumer.addAttachment(TRIED, ref.getMessageID());
    }

    /** Returns whether {@link #chargeAttempt} was last called for this message. */
    public static boolean isCharged(ServerConsumer consumer, MessageReference ref) {
        return Long.valueOf(ref.getMessageID()).equals(consumer.getAttachment(TRIED));
    }

    /**
     * Decrements the delivery count of a released message that was only prefetched. Must be called for each message in
     * delivery order.
     */
    void onRelease(ServerConsumer consumer, MessageReference ref, boolean failed) {
        if (!countsAsAttempt(consumer, ref, failed)) {
            ref.decrementDeliveryCount();
        }
    }

    boolean usesCoreApi(ServerConsumer consumer) {
        return usesCoreApi.test(consumer);
    }

    /** Notes that the client of an open session has returned a message, which its application may have received. */
    void onReturn(ServerConsumer consumer, MessageReference ref) {
        if (consumer.getAttachment(CORE_API) == null) {
            consumer.addAttachment(CORE_API, usesCoreApi.test(consumer));
        }
        if (Boolean.TRUE.equals(consumer.getAttachment(CORE_API))) {
            markUnreported(ref);
        }
    }

    /** Notes that the client has not said whether its application received a message that is being released. */
    public static void markUnreported(MessageReference ref) {
        ref.setProtocolData(Release.class, Release.UNREPORTED);
    }

    public static boolean isUnreported(MessageReference ref) {
        return ref.getProtocolData(Release.class) == Release.UNREPORTED;
    }

    /** Returns whether a released message is known not to have reached an application. Must be called once for each release. */
    public static boolean wasOnlyPrefetched(MessageReference ref) {
        if (isUnreported(ref)) {
            ref.setProtocolData(Release.class, Release.HANDLED);
            return false;
        }
        return ref.getDeliveryCount() == 0;
    }

    /** Returns the delivery count that the consumer gets to see. Must be called once for each delivery. */
    int shownCount(MessageReference ref, ServerConsumer consumer, int count) {
        return count == 1 && RedeliveredFlag.isShown(ref, consumer) && showsFlag.test(consumer) ? 2 : count;
    }

    private boolean countsAsAttempt(ServerConsumer consumer, MessageReference ref, boolean failed) {
        var tried = consumer.getAttachment(TRIED);
        if (tried != null) {
            return tried.equals(ref.getMessageID());
        }
        if (isNodeEnding.getAsBoolean() || !isBroken(consumer, failed)) {
            return false;
        }
        chargeAttempt(consumer, ref);
        return true;
    }

    private boolean isBroken(ServerConsumer consumer, boolean failed) {
        return consumer.getProtocolContext() instanceof ProtonServerSenderContext link
                ? failedAtFirst.test(link)
                : failed;
    }

    private enum Release {
        UNREPORTED,
        HANDLED
    }
}
