/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import io.quorummq.core.artemis.extension.UnacknowledgedMessages;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * An incoming OpenWire acknowledgement, which names a range of messages in delivery order. For a composite destination
 * ({@code a,b}), the range can span several queues, but Artemis applies it only to the queue of its last message.
 */
public record OpenWireAck(Object command, RemotingConnection connection) {
    private static final String PROCESSOR =
            "org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection$CommandProcessor";

    /** Artemis ignores this type of acknowledgement. */
    private static final byte REDELIVERED = 3;

    private static final AtomicLong DELIVERIES = new AtomicLong();

    /** Returns an interceptor that splits each range by queue, or empty if OpenWire is not installed. */
    public static Optional<BaseInterceptor<?>> splitter() {
        return OpenWire.interceptor((command, connection) -> {
            if (command.getClass().getSimpleName().equals("MessageAck")) {
                var ack = new OpenWireAck(command, connection);
                if (ack.count() > 1 && (ack.isStandard() || (boolean) call(command, "isPoisonAck"))) {
                    ack.splitByQueue();
                }
            }
            return true;
        });
    }

    /** Records the position of a delivery. The caller must hold the lock that orders the deliveries of the connection. */
    public static void recordDelivery(MessageReference ref, ServerConsumer consumer, Object id) {
        ref.setProtocolData(Delivery.class, new Delivery(id, consumer.getSequentialID(), DELIVERIES.incrementAndGet()));
    }

    public boolean isStandard() throws ReflectiveOperationException {
        return (boolean) call(command, "isStandardAck");
    }

    public Object first() throws ReflectiveOperationException {
        return Objects.requireNonNullElse(call(command, "getFirstMessageId"), last());
    }

    public Object last() throws ReflectiveOperationException {
        return call(command, "getLastMessageId");
    }

    public int count() throws ReflectiveOperationException {
        return (int) call(command, "getMessageCount");
    }

    /** Replaces the range with these consecutive messages. */
    public void narrowTo(List<Object> ids) throws ReflectiveOperationException {
        set("FirstMessageId", ids.get(0));
        set("LastMessageId", ids.get(ids.size() - 1));
        set("MessageCount", ids.size());
    }

    public void ignore() throws ReflectiveOperationException {
        set("AckType", REDELIVERED);
    }

    /** Returns one consumer per queue, oldest first, or none if their acknowledgements do not remove messages. */
    public List<ServerConsumer> consumers() throws ReflectiveOperationException {
        var id = call(command, "getConsumerId");
        var sessionId = call(id, "getParentId");
        var session = connection
                .getClass()
                .getMethod("getSession", sessionId.getClass())
                .invoke(connection, sessionId);
        if (session == null) {
            return List.of();
        }
        var found = new ArrayList<ServerConsumer>();
        for (var consumer : ((ServerSession) call(session, "getCoreSession")).getServerConsumers()) {
            if (id.equals(call(consumer.getProtocolData(), "getId"))) {
                if (consumer.isBrowseOnly()
                        || consumer.getQueue().isNonDestructive()
                        || consumer.getQueueAddress().toString().contains(OpenWire.ADVISORY_PREFIX)) {
                    return List.of();
                }
                found.add(consumer);
            }
        }
        found.sort(Comparator.comparingLong(ServerConsumer::getSequentialID));
        return found;
    }

    /** Returns the IDs of the unacknowledged messages of these consumers, in the order in which a range covers them. */
    public static List<Object> heldIds(List<ServerConsumer> consumers) {
        return ids(held(consumers));
    }

    private static List<Delivery> held(List<ServerConsumer> consumers) {
        var held = new ArrayList<Delivery>();
        for (var consumer : consumers) {
            for (var ref : UnacknowledgedMessages.of(consumer)) {
                var delivery = ref.getProtocolData(Delivery.class);
                // Until a message is sent, it has no record, or that of its previous consumer.
                if (delivery != null && delivery.consumer == consumer.getSequentialID()) {
                    held.add(delivery);
                }
            }
        }
        if (consumers.size() > 1) {
            held.sort(Comparator.comparingLong(Delivery::position));
        }
        return held;
    }

    private static List<Object> ids(List<Delivery> deliveries) {
        return deliveries.stream().map(Delivery::id).toList();
    }

    private void splitByQueue() throws ReflectiveOperationException {
        var consumers = consumers();
        if (consumers.size() < 2) {
            return;
        }
        var first = first();
        var candidates = held(consumers).stream()
                .dropWhile(delivery -> !delivery.id.equals(first))
                .limit(count())
                .toList();
        // Copies of a message in different queues have the same ID.
        var range = candidates.subList(0, ids(candidates).lastIndexOf(last()) + 1);
        if (range.isEmpty()) {
            return;
        }
        var type = Class.forName(PROCESSOR);
        var processor = type.getConstructor(type.getEnclosingClass()).newInstance(connection);
        for (var consumer : consumers) {
            set("Destination", call(consumer.getProtocolData(), "getOpenwireDestination"));
            // Rollbacks can reorder a consumer's list, and a range in it could then include other messages.
            for (var delivery : range) {
                if (delivery.consumer == consumer.getSequentialID()) {
                    narrowTo(List.of(delivery.id));
                    type.getMethod("processMessageAck", command.getClass()).invoke(processor, command);
                }
            }
        }
        ignore();
    }

    private static Object call(Object target, String getter) throws ReflectiveOperationException {
        return target.getClass().getMethod(getter).invoke(target);
    }

    private void set(String property, Object value) throws ReflectiveOperationException {
        var type = command.getClass();
        type.getMethod("set" + property, type.getMethod("get" + property).getReturnType())
                .invoke(command, value);
    }

    private record Delivery(Object id, long consumer, long position) {}
}
