/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.unreadable;

import java.util.HexFormat;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersister;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersisterV3;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.utils.collections.TypedProperties;
import org.jspecify.annotations.Nullable;

/**
 * The placeholder for an AMQP message with {@link UnreadableContent}. It replaces the ways in which Artemis copies and
 * stores a message, so that the original bytes are kept.
 */
final class AmqpPlaceholder extends AMQPStandardMessage {
    private static final String DURABLE_HEADER = "005370c0020141";

    private final UnreadableContent content;

    private AmqpPlaceholder(
            long id,
            long format,
            @Nullable SimpleString address,
            UnreadableContent content,
            @Nullable TypedProperties extra,
            long expiration) {
        super(format, HexFormat.of().parseHex(DURABLE_HEADER), extra);
        this.content = content;
        this.address = address;
        setMessageID(id);
        reloadExpiration(expiration);
        content.attachTo(this);
    }

    static Message read(byte persister, ActiveMQBuffer record, Throwable failure) {
        return new AmqpPlaceholder(
                record.readLong(),
                record.readLong(),
                record.readNullableSimpleString(),
                new UnreadableContent(record, record.readInt(), failure),
                persister == AMQPMessagePersister.ID ? null : readExtraProperties(record),
                persister == AMQPMessagePersisterV3.ID ? record.readLong() : 0);
    }

    /** Reads the properties that the broker stores beside an AMQP message. */
    static TypedProperties readExtraProperties(ActiveMQBuffer record) {
        var properties = new TypedProperties(INTERNAL_PROPERTY_NAMES_PREDICATE);
        if (record.readInt() != 0) {
            properties.decode(record.byteBuf());
        }
        return properties;
    }

    @Override
    public Message copy() {
        return new AmqpPlaceholder(messageID, messageFormat, address, content, extraProperties, expiration);
    }

    @Override
    public int getPersistSize() {
        return content.persistSize();
    }

    @Override
    public void persist(ActiveMQBuffer record) {
        content.persist(record);
    }

    @Override
    public synchronized int getMemoryEstimate() {
        return super.getMemoryEstimate() + content.persistSize();
    }
}
