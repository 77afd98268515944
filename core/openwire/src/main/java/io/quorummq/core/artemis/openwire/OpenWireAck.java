/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.extension.UnacknowledgedMessages;
import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.message.convert.FailureReport;
import io.quorummq.core.artemis.message.convert.RedeliveredReference;
import io.quorummq.core.artemis.openwire.OpenWireRange.Delivery;
import io.quorummq.core.artemis.queue.QueueRetries;
import io.quorummq.core.message.DeliveryFailure.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.core.protocol.openwire.amq.AMQConsumer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * An incoming OpenWire acknowledgement, which names a range of messages in the order in which the application received them.
 * Artemis assumes delivery order, and for a composite destination ({@code a,b}) applies it only to the queue of its last message.
 */
record OpenWireAck(MessageAck command, OpenWireConnection connection) {

    private static final int REORDERING_VERSION_MAX = 10;
    private static final Pattern EXCEEDED_LIMIT =
            Pattern.compile("(?s)maximumRedeliveries = (\\d++).*?}(?:, cause:|\\z)(.*)");
    private static final AtomicLong DELIVERIES = new AtomicLong();

    /** Returns an interceptor that splits the ranges that Artemis would misapply. */
    static OpenWireInterceptor splitter() {
        Map<ServerConsumer, Integer> unidentified = Collections.synchronizedMap(new WeakHashMap<>());
        return (command, connection) -> {
            if (command instanceof MessageAck request) {
                var ack = new OpenWireAck(request, (OpenWireConnection) connection);
                var isRange = ack.count() > 1;
                if (ack.isStandard() ? isRange || !unidentified.isEmpty() : isRange && request.isPoisonAck()) {
                    ack.split(unidentified);
                }
                ack.reportFailure();
            }
            return true;
        };
    }

    /** Records the position of a delivery. The caller must hold the lock that orders the deliveries of the connection. */
    static void recordDelivery(MessageReference ref, ServerConsumer consumer, MessageId id) {
        var delivery = new Delivery(
                id,
                consumer.getSequentialID(),
                DELIVERIES.incrementAndGet(),
                ref.getMessage().getPriority());
        delivery.count = RedeliveredReference.stored(ref).getDeliveryCount();
        ref.setProtocolData(Delivery.class, delivery);
    }

    /**
     * Reports the messages that the client has rolled back. It redelivers them itself, until its own limit makes it reject them.
     * With a limit of 0, it leaves the retries to the queue.
     */
    private void reportFailure() {
        var consumers = command.isPoisonAck() || command.isRedeliveredAck() ? consumers() : List.<ServerConsumer>of();
        var cause = command.getPoisonCause() == null
                ? ""
                : String.valueOf(command.getPoisonCause().getMessage());
        var limit = EXCEEDED_LIMIT.matcher(cause);
        var hasExceededLimit = limit.find();
        if (consumers.isEmpty() || (command.isPoisonAck() && !hasExceededLimit)) {
            return;
        }
        var consumer = sourceOfLast(consumers);
        for (var ref : consumer.scanDeliveringReferences(
                false,
                ref -> first().equals(ref.getProtocolData(MessageId.class)),
                ref -> last().equals(ref.getProtocolData(MessageId.class)))) {
            var delivery = deliveryOf(ref, consumer);
            if (delivery == null) {
                continue;
            }
            if (hasExceededLimit) {
                var error = limit.group(2).equals("null") ? null : limit.group(2);
                new FailureReport(limit.group(1).equals("0") ? Kind.FAILED : Kind.REJECTED, error).attachTo(ref);
                QueueRetries.onRejection(ref, consumer);
            } else {
                delivery.count++;
                ((AMQConsumer) consumer.getProtocolData()).addRolledback(ref);
            }
            ref.setDeliveryCount(delivery.count);
        }
        if (hasExceededLimit && limit.group(1).equals("0") && consumers.size() == 1 && count() == 1) {
            command.setPoisonCause(null); // Artemis would add the cause to the message that stays.
        }
    }

    boolean isStandard() {
        return command.isStandardAck();
    }

    MessageId first() {
        return Objects.requireNonNullElse(command.getFirstMessageId(), last());
    }

    MessageId last() {
        return command.getLastMessageId();
    }

    int count() {
        return command.getMessageCount();
    }

    /** Narrows the range to its last messages. Returns false if they are not held, or if its first message still is. */
    boolean narrowToLast(int count, List<ServerConsumer> consumers) {
        var range = range(consumers);
        if (range.first() >= 0 || range.last() + 1 < count) {
            return false;
        }
        command.setFirstMessageId(range.held().get(range.last() + 1 - count).id);
        command.setMessageCount(count);
        return true;
    }

    /** Returns whether the messages of this range in a transaction can be identified. */
    boolean isIdentifiable(List<ServerConsumer> consumers) {
        if (firstIfPlain(consumers).isPresent()) {
            return true;
        }
        var range = range(consumers);
        if (range.first() < 0 || range.last() < 0) {
            return false;
        }
        var span = range.inDeliveryOrder().size();
        return (span > 0 && span <= count() && (span < count() || keepsOrderInTransactions()))
                || range.received(count(), 0).messages().size() == count();
    }

    /** Versions 5.8 to 5.10 of the library reorder by default. Later ones use no ranges in a transaction if they reorder. */
    private boolean keepsOrderInTransactions() {
        return connection.wireFormat().getVersion() > REORDERING_VERSION_MAX;
    }

    void ignore() {
        command.setAckType(MessageAck.REDELIVERED_ACK_TYPE); // Artemis ignores this type.
    }

    /** Returns one consumer per queue, oldest first, or none if their acknowledgements do not remove messages. */
    List<ServerConsumer> consumers() {
        var all = allConsumers();
        for (var consumer : all) {
            if (!removesMessages(consumer)) {
                return List.of();
            }
        }
        return all;
    }

    private List<ServerConsumer> allConsumers() {
        var id = command.getConsumerId();
        var session = connection.getSession(id.getParentId());
        if (session == null) {
            return List.of();
        }
        var found = new ArrayList<ServerConsumer>();
        for (var consumer : session.getCoreSession().getServerConsumers()) {
            if (consumer.getProtocolData() instanceof AMQConsumer classic && id.equals(classic.getId())) {
                found.add(consumer);
            }
        }
        found.sort(Comparator.comparingLong(ServerConsumer::getSequentialID));
        return found;
    }

    private static boolean removesMessages(ServerConsumer consumer) {
        return !consumer.isBrowseOnly()
                && !consumer.getQueue().isNonDestructive()
                && !consumer.getQueueAddress().toString().contains(OpenWire.ADVISORY_PREFIX);
    }

    private static List<Delivery> held(List<ServerConsumer> consumers) {
        var held = new ArrayList<Delivery>();
        for (var consumer : consumers) {
            for (var ref : UnacknowledgedMessages.of(consumer)) {
                var delivery = deliveryOf(ref, consumer);
                if (delivery != null) {
                    held.add(delivery);
                }
            }
        }
        if (consumers.size() > 1) {
            held.sort(Comparator.comparingLong(delivery -> delivery.position));
        }
        return held;
    }

    /**
     * Returns the first message if the range needs no interpretation, because nothing can have overtaken anything up to its
     * end. This does not read the prefetched messages, of which there can be tens of thousands.
     */
    private Optional<Delivery> firstIfPlain(List<ServerConsumer> consumers) {
        var count = count();
        var head = UnacknowledgedMessages.first(consumers.get(0), count).stream()
                .map(ref -> deliveryOf(ref, consumers.get(0)))
                .filter(Objects::nonNull)
                .toList();
        var isPlain = consumers.size() == 1
                && count > 0
                && head.size() == count
                && head.get(0).id.equals(first())
                && head.get(count - 1).id.equals(last())
                && new OpenWireRange(head, 0, count - 1).upToLast().size() == count;
        return isPlain ? Optional.of(head.get(0)) : Optional.empty();
    }

    /** Until a message is sent, it has no record, or that of its previous consumer. */
    private static @Nullable Delivery deliveryOf(MessageReference ref, ServerConsumer consumer) {
        var delivery = ref.getProtocolData(Delivery.class);
        return delivery != null && delivery.consumer == consumer.getSequentialID() ? delivery : null;
    }

    /** Returns the message that ends the range, if it is held and an acknowledgement would remove it. */
    Optional<MessageReference> lastMessage() {
        var consumers = allConsumers();
        var id = last();
        return consumers.isEmpty() || !removesMessages(sourceOfLast(consumers))
                ? Optional.empty()
                : sourceOfLast(consumers)
                        .scanDeliveringReferences(
                                false, ref -> id.equals(ref.getProtocolData(MessageId.class)), ref -> true)
                        .stream()
                        .findFirst();
    }

    /** Copies of a message in different queues have the same ID. The destination is that of the last message. */
    private ServerConsumer sourceOfLast(List<ServerConsumer> consumers) {
        var source = consumers.get(0);
        for (var consumer : consumers) {
            if (destination(consumer).equals(command.getDestination())) {
                source = consumer;
            }
        }
        return source;
    }

    /** An index is negative if that message is not held. */
    private OpenWireRange range(List<ServerConsumer> consumers) {
        var held = held(consumers);
        var source = sourceOfLast(consumers);
        var lastId = last();
        var last = -1;
        for (var i = 0; i < held.size() && last < 0; i++) {
            if (held.get(i).consumer == source.getSequentialID()
                    && held.get(i).id.equals(lastId)) {
                last = i;
            }
        }
        var ids = held.stream().map(delivery -> delivery.id).toList();
        return new OpenWireRange(held, count() == 1 ? last : ids.indexOf(first()), last);
    }

    /** @param unidentified for each consumer, how many of its held messages are acknowledged but not yet identified */
    private void split(Map<ServerConsumer, Integer> unidentified) {
        var consumers = consumers();
        if (consumers.isEmpty() || (count() <= 1 && !unidentified.containsKey(consumers.get(0)))) {
            return;
        }
        var isTransacted = command.getTransactionId() != null;
        var earlier = unidentified.getOrDefault(consumers.get(0), 0);
        var plain = firstIfPlain(consumers);
        if (earlier == 0 && plain.isPresent()) {
            plain.get().startsTransactedRange |= isTransacted;
            return;
        }
        var range = range(consumers);
        if (range.first() < 0) {
            if (!isStandard() && range.last() >= 0) {
                applyTo(range.upToLast(), consumers); // The client has discarded them.
            }
            return;
        }
        if (range.last() < 0) {
            ignore(); // Artemis would acknowledge all later messages.
            return;
        }
        var first = range.held().get(range.first());
        first.startsTransactedRange |= isTransacted;
        var messages = range.inDeliveryOrder();
        if (first.startsTransactedRange) {
            if (messages.size() != count() || !keepsOrderInTransactions()) {
                // A commit cannot wait for later ranges.
                messages = range.received(count(), 0).messages();
            }
        } else if (isDupsOkBatch(consumers.get(0)) && range.upToLast().size() > count() + earlier) {
            // The client does not count a message whose listener has thrown an exception.
            messages = range.upToLast();
        } else {
            // A dead letter must not be one of the messages that were acknowledged earlier.
            var received = range.received(count(), isStandard() ? earlier : 0);
            messages = received.messages();
            var open = received.unidentified() + (isStandard() ? 0 : earlier);
            unidentified.compute(consumers.get(0), (same, known) -> open > 0 ? open : null);
            if (received.unidentified() > 0 && !isStandard()) {
                range.held().forEach(delivery -> delivery.mayBeRejected = true);
            }
        }
        if (consumers.size() > 1 || !messages.equals(range.inDeliveryOrder())) {
            applyTo(messages, consumers);
        }
    }

    /** The client batches DUPS_OK only for topics, by half of its prefetch. It does not report the session's mode. */
    private boolean isDupsOkBatch(ServerConsumer consumer) {
        var prefetch = ((AMQConsumer) consumer.getProtocolData()).getInfo().getPrefetchSize();
        return isStandard() && destination(consumer).isTopic() && count() == (prefetch + 1) / 2;
    }

    private void applyTo(List<Delivery> messages, List<ServerConsumer> consumers) {
        // Artemis returns the count as prefetch credit, which must not wait for unidentified messages.
        var credit = count();
        var processor = connection.new CommandProcessor();
        for (var consumer : consumers) {
            command.setDestination(destination(consumer));
            // Rollbacks can reorder a consumer's list, and a range in it could then include other messages.
            for (var delivery : messages) {
                if (delivery.consumer == consumer.getSequentialID()) {
                    command.setFirstMessageId(delivery.id);
                    command.setLastMessageId(delivery.id);
                    command.setMessageCount(consumers.size() > 1 ? 1 : credit);
                    credit = 0;
                    process(processor);
                }
            }
        }
        ignore();
    }

    private void process(OpenWireConnection.CommandProcessor processor) {
        reportFailure();
        try {
            processor.processMessageAck(command);
        } catch (Exception e) {
            throw new IllegalStateException("Failed to acknowledge message " + last(), e);
        }
    }

    private static ActiveMQDestination destination(ServerConsumer consumer) {
        return ((AMQConsumer) consumer.getProtocolData()).getOpenwireDestination();
    }
}
