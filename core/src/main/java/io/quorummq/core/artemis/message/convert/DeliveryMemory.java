/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.output.ConnectionOutput;
import io.quorummq.core.artemis.message.output.CoreCredit;
import io.quorummq.core.memory.ConversionMemory;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.IntSupplier;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.spi.core.remoting.Connection;
import org.apache.activemq.artemis.spi.core.remoting.ReadyListener;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether there is memory for the deliveries of one session: for their bytes on the way to the socket, and for the
 * conversion of a large message. Until there is, a consumer has no credit, so no thread waits and the message stays available
 * to other consumers.
 *
 * @param isDeliverable whether a message is within the size limit for a consumer
 * @param output null if the connection has no socket
 */
public record DeliveryMemory(
        ConversionMemory memory,
        BiPredicate<ServerConsumer, MessageReference> isDeliverable,
        Connection transport,
        @Nullable ConnectionOutput output) {
    /** The attachment with the size of the message that was last denied to a consumer. */
    private static final String DENIED = "quorummq-denied-bytes";

    /** Returns whether the connection can take the message now. If not, the consumer is prompted later. */
    boolean admitsOutput(ServerConsumer consumer, MessageReference ref) {
        if (output == null || output.hasRoom(consumer)) {
            return true;
        }
        var stored = ref.getMessage();
        var bytes = queuedBytes(stored, StoredBody.unreadBytes(stored));
        if (output.admits(consumer, bytes, (ReadyListener) consumer)) {
            return true;
        }
        consumer.addAttachment(DENIED, bytes);
        return false;
    }

    /** Estimates the bytes that a delivery queues. A large body is either streamed, or has reserved memory of its own. */
    private static long queuedBytes(Message stored, long unreadBytes) {
        return Math.min(ConnectionOutput.WINDOW_BYTES_MAX, unreadBytes) + stored.getEncodeSize();
    }

    /**
     * Returns whether the consumer was denied a message since the last call, so that its queue must not be reported as empty.
     * In that case, the task runs when another round of deliveries is worthwhile.
     */
    public static boolean retryIfDenied(ServerConsumer consumer, Connection transport, Runnable retry) {
        var output = ConnectionOutput.of(transport);
        if (output == null || !(consumer.getAttachment(DENIED) instanceof Long bytes)) {
            return false;
        }
        consumer.addAttachment(DENIED, false);
        var isDone = new AtomicBoolean();
        ReadyListener once = () -> {
            if (!isDone.getAndSet(true)) {
                retry.run();
            }
        };
        if (output.admits(consumer, bytes, once)) {
            once.readyForWriting();
        }
        return true;
    }

    /** Returns whether the message can be converted now. If not, the consumer is prompted later. */
    boolean admitsConversion(ServerConsumer consumer, MessageReference ref) {
        var bytes = ConversionCost.of(ref, consumer).memoryBytes();
        if (bytes == 0 || output == null || !wants(consumer, ref)) {
            return true;
        }
        return DeliveryReservation.of(consumer)
                .filter(earlier -> !earlier.withdrawIfBelow(bytes))
                .orElseGet(() -> DeliveryReservation.request(memory, bytes, consumer, output))
                .isUsable();
    }

    private boolean wants(ServerConsumer consumer, MessageReference ref) {
        var filter = consumer.getFilter();
        return isDeliverable.test(consumer, ref) && (filter == null || filter.match(ref.getMessage()));
    }

    /** Runs the delivery of an admitted message, and keeps its memory until the connection has sent it. */
    int deliver(ServerConsumer consumer, Message stored, IntSupplier delivery) {
        var unreadBytes = StoredBody.unreadBytes(stored);
        var reservation = unreadBytes >= ConversionCost.LARGE_BYTES_MIN
                ? DeliveryReservation.of(consumer).filter(DeliveryReservation::use)
                : Optional.<DeliveryReservation>empty();
        if (reservation.isEmpty()) {
            var reported = delivery.getAsInt();
            // AMQP and MQTT count messages.
            onQueued(reported == 1 ? queuedBytes(stored, unreadBytes) : reported);
            return reported;
        }
        // Only core and STOMP report the size of a delivery. For the others, core text can grow by half.
        var unsentBytes = unreadBytes * 3 / 2;
        try {
            var reported = delivery.getAsInt();
            var format = WireFormat.of(consumer);
            unsentBytes = format == WireFormat.CORE || format == WireFormat.STOMP ? reported : unsentBytes;
            return reported;
        } finally {
            reservation.get().releaseWhenSent(unsentBytes);
            onQueued(ConnectionOutput.WINDOW_BYTES_MAX);
        }
    }

    /** Counts a chunk of a large message for a core consumer, and pauses the stream if the connection can take no more. */
    void onChunk(ServerConsumer consumer, int bytes, boolean continues) {
        if (output == null) {
            return;
        }
        output.onChunk(bytes);
        if (continues) {
            CoreCredit.pauseUnlessAdmitted(consumer, output);
        }
    }

    private void onQueued(long bytes) {
        if (output != null) {
            output.onQueued(bytes);
        }
    }

    /** Returns whether the consumer's next conversion waits for memory that others hold. */
    public static boolean isInLineForConversion(ServerConsumer consumer) {
        return DeliveryReservation.of(consumer)
                .filter(DeliveryReservation::isInLine)
                .isPresent();
    }

    /** Returns whether a message for this consumer waits for memory. */
    public static boolean isAwaitedBy(ServerConsumer consumer) {
        return DeliveryReservation.of(consumer)
                .filter(DeliveryReservation::isAwaited)
                .isPresent();
    }
}
