/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.extension.UnacknowledgedMessages;
import io.quorummq.core.artemis.message.convert.FailureReport.Blame;
import io.quorummq.core.message.DeliveryFailure.Kind;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.activemq.artemis.spi.core.remoting.Connection;

/**
 * Reports which unacknowledged message has failed when a consumer ends. A consumer processes messages in order, so that is
 * most likely the first; the others were prefetched and do not count. Artemis counts either all of them or none.
 */
public final class DeliveryAttemptTracker {
    private static final String TRIED = "quorummq-tried";
    private static final String LOSS = "quorummq-loss";
    private static final String CORE_API = "quorummq-core-api";

    private final Predicate<Connection> isStopping;
    private final Function<ProtonServerSenderContext, Optional<FailureReport>> linkFailures;
    private final Predicate<ServerConsumer> showsFlag;
    private final Predicate<ServerConsumer> usesCoreApi;

    /**
     * Creates the tracker.
     *
     * @param isStopping whether a connection ends because a node is stopping, in which case no attempt is counted
     * @param linkFailures how an AMQP link has failed while its client may have been processing a message
     * @param showsFlag whether a consumer gets the {@link RedeliveredFlag} on a message without an attempt
     * @param usesCoreApi whether a consumer belongs to a core client without JMS, which can roll back a message that it has
     *     received and not acknowledged
     */
    public DeliveryAttemptTracker(
            Predicate<Connection> isStopping,
            Function<ProtonServerSenderContext, Optional<FailureReport>> linkFailures,
            Predicate<ServerConsumer> showsFlag,
            Predicate<ServerConsumer> usesCoreApi) {
        this.usesCoreApi = usesCoreApi;
        this.showsFlag = showsFlag;
        this.isStopping = isStopping;
        this.linkFailures = linkFailures;
    }

    /**
     * The end of a consumer, as far as it concerns one message.
     *
     * @param isTried whether the application may have been processing the message
     * @param isAbrupt whether the client has not ended the consumer itself
     */
    record End(Connection transport, boolean isTried, boolean isAbrupt, boolean isMqtt) {}

    /**
     * Charges the delivery attempt to this message instead of the first one, because it is why the consumer is about to
     * be disconnected.
     */
    public static void chargeAttempt(ServerConsumer consumer, MessageReference ref) {
        consumer.addAttachment(TRIED, ref.getMessageID());
    }

    /** Reports a released message as failed if {@link #chargeAttempt} was last called for it, and otherwise as prefetched. */
    public static void onChargedRelease(ServerConsumer consumer, MessageReference ref, boolean isResent) {
        if (Long.valueOf(ref.getMessageID()).equals(consumer.getAttachment(TRIED))) {
            new FailureReport(Kind.CLOSED, null).with(Blame.CERTAIN, isResent).attachTo(ref);
        } else {
            ref.decrementDeliveryCount();
        }
    }

    /**
     * Reports what has happened to a released message, and takes back its delivery count if it was only prefetched. Must be
     * called for each message in delivery order, after the consumer has given it up.
     */
    void onRelease(ServerConsumer consumer, MessageReference ref, End end) {
        if (consumer.getAttachment(LOSS) instanceof FailureReport loss) {
            loss.with(Blame.POSSIBLE, end.isMqtt()).attachTo(ref);
            ref.decrementDeliveryCount();
            return;
        }
        var failure =
                consumer.getAttachment(TRIED) == null ? failureOf(consumer, end).orElse(null) : null;
        if (failure != null && end.isAbrupt()) {
            consumer.addAttachment(LOSS, failure);
            var blame = UnacknowledgedMessages.first(consumer).isPresent() ? Blame.LIKELY : Blame.CERTAIN;
            failure.with(blame, end.isMqtt()).attachTo(ref);
            return;
        }
        if (failure != null) {
            chargeAttempt(consumer, ref);
        }
        onChargedRelease(consumer, ref, end.isMqtt());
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

    /** Returns and forgets whether {@link #markUnreported} was called for the message. */
    public static boolean takeUnreported(MessageReference ref) {
        var wasUnreported = isUnreported(ref);
        if (wasUnreported) {
            ref.setProtocolData(Release.class, null);
        }
        return wasUnreported;
    }

    /** Returns the delivery count that the consumer gets to see. Must be called once for each delivery. */
    int shownCount(MessageReference ref, ServerConsumer consumer, int count) {
        return count == 1 && RedeliveredFlag.isShown(ref, consumer) && showsFlag.test(consumer) ? 2 : count;
    }

    private Optional<FailureReport> failureOf(ServerConsumer consumer, End end) {
        var failure = consumer.getProtocolContext() instanceof ProtonServerSenderContext link
                ? linkFailures.apply(link)
                : Optional.ofNullable(end.isTried() ? new FailureReport(Kind.CONNECTION_LOST, null) : null);
        return failure.filter(_ -> !isStopping.test(end.transport()));
    }

    private enum Release {
        UNREPORTED
    }
}
