/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.memory.ConversionMemory;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.IntSupplier;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.activemq.artemis.spi.core.remoting.Connection;

/**
 * Reserves memory for the conversions of one session. A consumer has no credit for a large message until the memory is granted,
 * so no thread waits and the message stays available to other consumers.
 *
 * @param isDeliverable whether a message is within the size limit for a consumer
 */
public record DeliveryMemory(
        ConversionMemory memory, BiPredicate<ServerConsumer, MessageReference> isDeliverable, Connection transport) {
    /** Returns whether the message can be converted now. If not, the consumer is prompted later. */
    boolean admits(ServerConsumer consumer, MessageReference ref) {
        var bytes = ConversionCost.of(ref, consumer).memoryBytes();
        if (bytes == 0 || !(transport instanceof NettyConnection netty) || !wants(consumer, ref)) {
            return true;
        }
        return DeliveryReservation.of(consumer)
                .filter(earlier -> !earlier.withdrawIfBelow(bytes))
                .orElseGet(() -> DeliveryReservation.request(memory, bytes, consumer, netty.getChannel()))
                .isUsable();
    }

    private boolean wants(ServerConsumer consumer, MessageReference ref) {
        var filter = consumer.getFilter();
        return isDeliverable.test(consumer, ref) && (filter == null || filter.match(ref.getMessage()));
    }

    /** Runs the delivery of an admitted message, and keeps its memory until the connection has sent it. */
    int deliver(ServerConsumer consumer, Message stored, SessionCallback session, IntSupplier delivery) {
        var reservation = ConversionCost.isLarge(stored)
                ? DeliveryReservation.of(consumer).filter(DeliveryReservation::use)
                : Optional.<DeliveryReservation>empty();
        if (reservation.isEmpty()) {
            return delivery.getAsInt();
        }
        // Only core and STOMP report the size of a delivery. For the others, core text can grow by half.
        var unsentBytes = StoredBody.unreadBytes(stored) * 3 / 2;
        try {
            var reported = delivery.getAsInt();
            var format = WireFormat.of(consumer);
            unsentBytes = format == WireFormat.CORE || format == WireFormat.STOMP ? reported : unsentBytes;
            return reported;
        } finally {
            reservation.get().releaseWhenSent(session, unsentBytes);
        }
    }

    /** Returns whether a message for this consumer waits for memory. */
    public static boolean isAwaitedBy(ServerConsumer consumer) {
        return DeliveryReservation.of(consumer)
                .filter(DeliveryReservation::isAwaited)
                .isPresent();
    }
}
