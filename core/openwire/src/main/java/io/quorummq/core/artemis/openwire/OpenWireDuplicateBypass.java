/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.message.DuplicateRejections;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireConnection;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.GroupFirstMessageReference;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;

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
final class OpenWireDuplicateBypass {
    /** The prefixes of the rejection reasons given by a consumer and by an application server session. */
    private static final List<String> REASONS = List.of("Suppressing duplicate delivery", "Duplicate delivery to");

    private final OpenWireConnection connection;
    private final Predicate<MessageReference> isRewound;
    private final NewIds newIds;
    private final Map<ServerConsumer, DeliveredIds> delivered = Collections.synchronizedMap(new WeakHashMap<>());

    /** Creates the bypass for the consumers of one session. */
    OpenWireDuplicateBypass(OpenWireConnection connection, Predicate<MessageReference> isRewound, NewIds newIds) {
        this.connection = connection;
        this.isRewound = isRewound;
        this.newIds = newIds;
    }

    /** Intercepts incoming commands, and marks the message that one rejects as a duplicate. */
    static boolean inspect(Command command, RemotingConnection connection) {
        if (command instanceof MessageAck ack
                && ack.getPoisonCause() != null
                && REASONS.stream().anyMatch(String.valueOf(ack.getPoisonCause().getMessage())::startsWith)) {
            ack.setPoisonCause(null); // Artemis would add the cause to the stored message.
            new OpenWireAck(ack, (OpenWireConnection) connection)
                    .lastMessage()
                    .ifPresent(DuplicateRejections::announce);
        }
        return true;
    }

    /** Returns the reference to pass to the session of this consumer. */
    MessageReference forDelivery(MessageReference ref, ServerConsumer consumer) {
        var needsNewId = DuplicateRejections.needsNewId(ref) || (isRewound.test(ref) && detectsDuplicates());
        return new RenumberingReference(ref, consumer, needsNewId);
    }

    private boolean isRepeated(MessageId id, ServerConsumer consumer) {
        return !consumer.isBrowseOnly()
                && !delivered
                        .computeIfAbsent(consumer, key -> new DeliveredIds())
                        .add(id, consumer);
    }

    private boolean detectsDuplicates() {
        var state = connection.getState();
        return state != null && state.getInfo().isFaultTolerant();
    }

    /** Numbers messages as those of one producer that no client has seen before. */
    static final class NewIds {
        private final String producer = "ID:redelivery-" + UUID.randomUUID() + ":1:1:1";
        private final AtomicLong sequence = new AtomicLong();

        void renumber(MessageId id) {
            id.setTextView(id.toString());
            id.setProducerId(new ProducerId(producer));
            id.setProducerSequenceId(sequence.incrementAndGet());
        }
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
        public <T> void setProtocolData(Class<T> type, T data) {
            var id = (MessageId) data;
            if (needsNewId || isRepeated(id, consumer)) {
                newIds.renumber(id);
            }
            super.setProtocolData(type, data);
            OpenWireAck.recordDelivery(shown, consumer, id);
        }
    }
}
