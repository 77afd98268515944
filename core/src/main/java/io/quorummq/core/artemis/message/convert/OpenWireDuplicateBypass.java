/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.OpenWire;
import io.quorummq.core.artemis.message.OpenWireAck;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.GroupFirstMessageReference;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.jspecify.annotations.Nullable;

/**
 * Gets messages past the duplicate detection of ActiveMQ Classic's client. With a {@code failover:} URL, the client rejects a message
 * whose id it has seen on the same queue, which would dead-letter whatever is delivered again: after a rewind, a move or a failover.
 *
 * <p>The client compares the producer and the sequence number of an id, but shows the application its text if it has one. Rewound
 * messages therefore get a new producer and number at once, which keeps their order. Any other message gets them after it was rejected.
 *
 * <p>A message is also renumbered if its consumer may still hold another one with the same id. Acknowledgements name messages by
 * id, and Artemis would apply them to the first match.
 */
public final class OpenWireDuplicateBypass {
    /** The prefixes of the rejection reasons given by a consumer and by an application server session. */
    private static final List<String> REASONS = List.of("Suppressing duplicate delivery", "Duplicate delivery to");

    /** The id of the message that the acknowledgement being processed by this thread rejects as a duplicate. */
    private static final ThreadLocal<@Nullable Object> REJECTED_ID = new ThreadLocal<>();

    private final Predicate<MessageReference> isRewound;
    private final String producer = "ID:redelivery-" + UUID.randomUUID() + ":1:1:1";
    private final AtomicLong sequence = new AtomicLong();
    private final Map<ServerConsumer, DeliveredIds> delivered = Collections.synchronizedMap(new WeakHashMap<>());

    /** Marks a message that a client has rejected as a duplicate. */
    private enum Rejected {
        AS_DUPLICATE
    }

    public OpenWireDuplicateBypass(Predicate<MessageReference> isRewound) {
        this.isRewound = isRewound;
    }

    /**
     * Inspects an incoming OpenWire command. Must be called for every command, on the thread that will process it next.
     */
    public static void inspect(Object command) throws ReflectiveOperationException {
        if (command.getClass().getName().equals("org.apache.activemq.command.MessageAck")
                && get(command, "getPoisonCause") instanceof Throwable cause
                && REASONS.stream().anyMatch(String.valueOf(cause.getMessage())::startsWith)) {
            REJECTED_ID.set(get(command, "getLastMessageId"));
            // Artemis would add the cause to the stored message.
            command.getClass().getMethod("setPoisonCause", Throwable.class).invoke(command, (Throwable) null);
        }
    }

    /**
     * Returns whether the message is being rejected only as a duplicate. If so, its later deliveries bypass the
     * detection.
     */
    public static boolean takeRejection(MessageReference ref) {
        var id = REJECTED_ID.get();
        REJECTED_ID.remove();
        if (id == null || !id.equals(ref.getProtocolData(id.getClass()))) {
            return false;
        }
        requireNewId(ref);
        return true;
    }

    /** Makes the later deliveries of a message bypass the detection. */
    public static void requireNewId(MessageReference ref) {
        ref.setProtocolData(Rejected.class, Rejected.AS_DUPLICATE);
    }

    /** Returns whether {@link #requireNewId} was called for the message. */
    public static boolean needsNewId(MessageReference ref) {
        return ref.getProtocolData(Rejected.class) != null;
    }

    /** Returns the reference to pass to the session of this consumer. */
    MessageReference forDelivery(MessageReference ref, ServerConsumer consumer, SessionCallback session)
            throws ReflectiveOperationException {
        if (!OpenWire.PROTOCOL.equals(consumer.getConnectionProtocolName())) {
            return ref;
        }
        var needsNewId = needsNewId(ref) || (isRewound.test(ref) && detectsDuplicates(session));
        return new RenumberingReference(ref, consumer, needsNewId);
    }

    private boolean isRepeated(Object id, ServerConsumer consumer) {
        return !consumer.isBrowseOnly()
                && !delivered
                        .computeIfAbsent(consumer, key -> new DeliveredIds())
                        .add(id, consumer);
    }

    private static boolean detectsDuplicates(SessionCallback session) throws ReflectiveOperationException {
        return Boolean.TRUE.equals(get(session, "getConnection", "getState", "getInfo", "isFaultTolerant"));
    }

    /** Calls a chain of getters by reflection, because this module does not depend on the OpenWire classes. */
    private static @Nullable Object get(Object target, String... getters) throws ReflectiveOperationException {
        Object value = target;
        for (var i = 0; i < getters.length && value != null; i++) {
            value = value.getClass().getMethod(getters[i]).invoke(value);
        }
        return value;
    }

    /**
     * A reference that renumbers the OpenWire message id. Just before sending, Artemis attaches the converted message's
     * id to the reference in order to match acknowledgements.
     */
    private final class RenumberingReference extends GroupFirstMessageReference {
        private final MessageReference shown;
        private final ServerConsumer consumer;
        private final boolean needsNewId;

        RenumberingReference(MessageReference shown, ServerConsumer consumer, boolean needsNewId) {
            super(SimpleString.of(""), shown);
            this.shown = shown;
            this.consumer = consumer;
            this.needsNewId = needsNewId;
        }

        @Override
        public Message getMessage() {
            return shown.getMessage();
        }

        @Override
        public <T> void setProtocolData(Class<T> type, T id) {
            if (needsNewId || isRepeated(id, consumer)) {
                renumber(type, id);
            }
            super.setProtocolData(type, id);
            OpenWireAck.recordDelivery(shown, consumer, id);
        }

        private void renumber(Class<?> type, Object id) {
            try {
                var producerType = type.getMethod("getProducerId").getReturnType();
                type.getMethod("setTextView", String.class).invoke(id, id.toString());
                type.getMethod("setProducerId", producerType)
                        .invoke(id, producerType.getConstructor(String.class).newInstance(producer));
                type.getMethod("setProducerSequenceId", long.class).invoke(id, sequence.incrementAndGet());
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Failed to renumber an OpenWire message id", e);
            }
        }
    }
}
