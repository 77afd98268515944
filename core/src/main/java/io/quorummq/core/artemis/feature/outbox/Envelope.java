/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.ForwardMode;
import io.quorummq.core.artemis.extension.RelativeDelay;
import io.quorummq.core.artemis.message.RoutingTypes;
import io.quorummq.core.artemis.message.convert.StoredBody;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * A message and the instructions for its owner. An outbox stores envelopes, so that a message's priority, delay,
 * expiration and group take effect only on the shard that owns its address.
 *
 * @param address an address or a fully qualified queue name
 * @param deduplicates whether the owner applies the message's duplicate id
 * @param dueMillis the scheduled delivery time, or 0
 * @param isDelayRelative whether that time was computed on the clock of the shard that has the outbox
 * @param deadLetterOf the address at which the message was dead-lettered or expired, or an empty string
 * @param hops the {@link HopCount} before this envelope, which is stored only if it or a later field is set
 * @param connectionId the producer's connection, for {@code noLocal}, or an empty string; an AMQP message does not encode it
 * @param mayBeDropped false if the message was confirmed below level 7, with the promise that it waits or is dead-lettered
 * @param isAdmitted whether the message was within the size limit of its queue when it was sent
 */
@SuppressWarnings("EnumOrdinal") // ForwardMode documents that its order is stored.
record Envelope(
        ForwardMode.Mark mark,
        SimpleString address,
        Routing routing,
        boolean deduplicates,
        long dueMillis,
        boolean isDelayRelative,
        String deadLetterOf,
        EncodedMessage message,
        int hops,
        String connectionId,
        boolean mayBeDropped,
        boolean isAdmitted) {
    private static final int HEADER_BYTES = 256;
    private static final int CONNECTION_ID_LENGTH_MAX = 16 << 10;

    /**
     * Wraps a message that is being routed.
     *
     * @param sent the same message as its session has admitted it
     * @param isExtraCopy whether a divert has made it in addition to the original, so that it is no dead letter itself
     */
    static Envelope of(Message message, Message sent, RoutingContext context, boolean isExtraCopy, FeatureLevel level)
            throws Exception {
        var session = context.getServerSession();
        var mark = ForwardMode.markOf(message)
                .orElseGet(() -> new ForwardMode.Mark(
                        ForwardMode.BROKER, session == null ? "" : CredentialSecurityManager.accountOf(session)));
        var isClient = mark.mode().isClient();
        var isDeadLetter = !isClient && MessageMapper.deadLetter(message).isPresent();
        var origin = isDeadLetter && !isExtraCopy ? message.getBrokerProperty(Message.HDR_ORIGINAL_ADDRESS) : null;
        return new Envelope(
                mark,
                isClient ? qualified(context.getAddress(message), message) : context.getAddress(message),
                new Routing(context.getRoutingType(), !isClient || RoutingTypes.isStated(sent)),
                context.isDuplicateDetection() && !isDeadLetter,
                MessageMapper.dueMillis(message),
                RelativeDelay.isScheduled(message),
                Objects.toString(origin, ""),
                EncodedMessage.referringTo(message),
                HopCount.of(context.getTransaction()),
                connectionIdOf(message),
                level.allows(FeatureLevel.FORWARDED_DROPS),
                SendTarget.isAdmitted(sent));
    }

    private static String connectionIdOf(Message message) {
        var id = message instanceof AMQPMessage amqp ? amqp.getConnectionID() : null;
        return id == null || id.length() > CONNECTION_ID_LENGTH_MAX ? "" : id;
    }

    /** Works like {@link EncodedMessage#decode}. */
    Message decode(StorageManager storage) throws Exception {
        var decoded = message.decode(storage);
        return connectionId.isEmpty() ? decoded : decoded.setConnectionID(connectionId);
    }

    /** A session leaves the queue's name only in the message, and the owner needs it to create a missing queue. */
    private static SimpleString qualified(SimpleString address, Message message) {
        var named = message.getAddressSimpleString();
        return named != null && CompositeAddress.extractAddressName(named).equals(address) ? named : address;
    }

    Envelope redirectedTo(SimpleString other, EncodedMessage changed) {
        return new Envelope(
                mark,
                other,
                routing,
                deduplicates,
                dueMillis,
                isDelayRelative,
                deadLetterOf,
                changed,
                hops,
                connectionId,
                mayBeDropped,
                isAdmitted);
    }

    ForwardMode mode() {
        return mark.mode();
    }

    /** Returns whether the message was removed from another queue as a dead letter, so that it must not be dropped. */
    boolean isDeadLetter() {
        return mode() == ForwardMode.UNDELIVERABLE || (mode() == ForwardMode.BROKER && !deadLetterOf.isEmpty());
    }

    /** Returns whether the message would have stayed in its former queue if no queue of that shard had stored it. */
    boolean hasLeftQueue() {
        return mode() == ForwardMode.MOVE || mode() == ForwardMode.UNDELIVERABLE || !deadLetterOf.isEmpty();
    }

    int estimatedBytes() {
        return HEADER_BYTES + message.size();
    }

    void writeTo(OutputStream body) throws IOException {
        BinaryFormat.write(body, out -> {
            out.writeByte(mode().ordinal());
            out.writeUTF(mark.user());
            out.writeUTF(address.toString());
            var type = routing.type();
            out.writeByte(type == null ? -1 : type.getType());
            out.writeBoolean(routing.isStated());
            out.writeBoolean(deduplicates);
            out.writeLong(dueMillis);
            out.writeBoolean(isDelayRelative);
            out.writeUTF(deadLetterOf);
            message.writeTo(out);
            if (hops > 0 || !connectionId.isEmpty() || mayBeDropped) {
                out.writeInt(hops);
            }
            if (!connectionId.isEmpty() || mayBeDropped) {
                out.writeUTF(connectionId);
            }
            if (mayBeDropped) {
                out.writeBoolean(true);
                out.writeBoolean(isAdmitted);
            }
        });
    }

    /** Returns whether the owner stores the message in the queue that is named after the address, if it has no other. */
    boolean isForOnlyQueue() {
        var isForTopic = routing.isStated() && routing.type() == RoutingType.MULTICAST && mode() != ForwardMode.MQTT;
        return !isForTopic
                && CompositeAddress.extractQueueName(address).equals(CompositeAddress.extractAddressName(address));
    }

    /** Returns the envelope that a message of an outbox contains, or an empty result if it cannot be read. */
    static Optional<Envelope> storedIn(Message message) {
        try {
            return Optional.of(parse(StoredBody.readStored(message)));
        } catch (RuntimeException unreadable) {
            return Optional.empty();
        }
    }

    static Envelope parse(byte[] bytes) {
        return BinaryFormat.read(
                bytes,
                in -> new Envelope(
                        new ForwardMode.Mark(ForwardMode.values()[in.readByte()], in.readUTF()),
                        SimpleString.of(in.readUTF()),
                        new Routing(RoutingType.getType(in.readByte()), in.readBoolean()),
                        in.readBoolean(),
                        in.readLong(),
                        in.readBoolean(),
                        in.readUTF(),
                        EncodedMessage.readFrom(in),
                        in.available() > 0 ? in.readInt() : 0,
                        in.available() > 0 ? in.readUTF() : "",
                        in.available() > 0 && in.readBoolean(),
                        in.available() > 0 && in.readBoolean()));
    }

    /**
     * Whether the message is for a queue or a topic.
     *
     * @param isStated false if the type is only the protocol's default for an address that it does not know
     */
    record Routing(@Nullable RoutingType type, boolean isStated) {}
}
