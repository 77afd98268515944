/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.unreadable;

import io.quorummq.core.artemis.message.PriorityLimit;
import io.quorummq.core.artemis.message.convert.CopyableAmqpMessage;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.message.decode.RecordLengthValidator;
import io.quorummq.core.artemis.message.decode.UnsafeEncodingException;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.message.impl.CoreMessagePersister;
import org.apache.activemq.artemis.core.persistence.CoreMessageObjectPools;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.LargeMessagePersister;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessagePersister;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessagePersisterV2;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersister;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersisterV2;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersisterV3;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessagePersisterV4;
import org.apache.activemq.artemis.spi.core.protocol.EmbedMessageUtil;
import org.apache.activemq.artemis.spi.core.protocol.MessagePersister;

/**
 * Decodes the stored form of messages, and returns a placeholder for each one with {@link UnreadableContent}. It
 * replaces Artemis' persisters, which would fail the whole load.
 */
public final class MessageRecords {
    private MessageRecords() {}

    /** Replaces Artemis' persisters, through which journals, pages, outboxes and half messages are read. */
    public static void install() {
        // Release 0.5.0 cannot read the newer records of AMQP messages.
        EmbedMessageUtil.setDefaultWireVersion(EmbedMessageUtil.EMBED_WIRE_VERSION_1);
        // Each starting engine registers these instances again.
        CoreMessagePersister.registerPersister(new CoreMessagePersister() {
            @Override
            public Message decode(ActiveMQBuffer record, Message unused, CoreMessageObjectPools pools) {
                return decodeOrReplace(getID(), record, () -> super.decode(record, unused, pools));
            }
        });
        AMQPMessagePersister.theInstance = new AMQPMessagePersister() {
            @Override
            public Message decode(ActiveMQBuffer record, Message unused, CoreMessageObjectPools pools) {
                return decodeOrReplace(getID(), record, () -> super.decode(record, unused, pools));
            }
        };
        AMQPMessagePersisterV2.theInstance = new AMQPMessagePersisterV2() {
            @Override
            public Message decode(ActiveMQBuffer record, Message unused, CoreMessageObjectPools pools) {
                return decodeOrReplace(getID(), record, () -> super.decode(record, unused, pools));
            }
        };
        AMQPMessagePersisterV3.theInstance = new AMQPMessagePersisterV3() {
            @Override
            public Message decode(ActiveMQBuffer record, Message unused, CoreMessageObjectPools pools) {
                return decodeOrReplace(getID(), record, () -> super.decode(record, unused, pools));
            }
        };
        AMQPLargeMessagePersister.theInstance = new AMQPLargeMessagePersister() {
            @Override
            public Message decode(ActiveMQBuffer record, Message unused, CoreMessageObjectPools pools) {
                return decodeOrReplace(getID(), record, () -> CopyableAmqpMessage.read(record));
            }
        };
        AMQPMessagePersisterV4.theInstance = new AMQPMessagePersisterV4() {
            @Override
            public Message decode(ActiveMQBuffer record, Message unused, CoreMessageObjectPools pools) {
                RecordLengthValidator.check(getID(), record);
                return asStored(super.decode(record, unused, pools));
            }
        };
        AMQPLargeMessagePersisterV2.theInstance = new AMQPLargeMessagePersisterV2() {
            @Override
            public Message decode(ActiveMQBuffer record, Message unused, CoreMessageObjectPools pools) {
                RecordLengthValidator.check(getID(), record);
                return asStored(super.decode(record, unused, pools));
            }
        };
    }

    /**
     * Returns a message as it would be loaded from its record. A core bridge sends the newer records, whose size estimate, priority and durability
     * Artemis takes on trust.
     */
    private static Message asStored(Message message) {
        var record = ActiveMQBuffers.dynamicBuffer(message.getPersister().getEncodeSize(message));
        message.getPersister().encode(record, message);
        return MessagePersister.getInstance().decode(record, null, null);
    }

    /** Decodes a record that a user has supplied. Throws an unchecked exception unless the result is readable and safe to decode. */
    public static Message decodeUntrusted(byte[] record, StorageManager storage) {
        var message = MessagePersister.getInstance().decode(ActiveMQBuffers.wrappedBuffer(record), null, null, storage);
        MessageProbe.faultOf(message).ifPresent(fault -> {
            throw new UnsafeEncodingException(fault);
        });
        return message;
    }

    /** The record is in memory and its checksum is verified, so a failure here is never one of the disk. */
    private static Message decodeOrReplace(byte persister, ActiveMQBuffer record, Supplier<Message> decoder) {
        RecordLengthValidator.check(persister, record);
        var start = record.readerIndex();
        try {
            var message = decoder.get();
            MessageProbe.decodeHeader(message);
            PriorityLimit.applyTo(message);
            return message;
        } catch (RuntimeException | StackOverflowError e) {
            record.readerIndex(start);
            return switch (persister) {
                case CoreMessagePersister.ID -> CorePlaceholder.read(record, e);
                case AMQPLargeMessagePersister.ID -> LargeAmqpPlaceholder.read(record, e);
                default -> AmqpPlaceholder.read(persister, record, e);
            };
        }
    }

    /** Decodes the header of a large core message, with which the buffer must end. Artemis has no hook for that. */
    public static LargeServerMessage decodeLargeCore(ActiveMQBuffer header, StorageManager storage) {
        var start = header.readerIndex();
        var large = storage.createCoreLargeMessage();
        try {
            return LargeMessagePersister.getInstance().decode(header, large, null);
        } catch (RuntimeException e) {
            // The fixed fields, which name the file, precede the properties.
            header.readerIndex(start);
            new UnreadableContent(header, header.readableBytes(), e).attachToLargeCore(large.toMessage());
            return large;
        }
    }

    /** Decodes a message again from its stored bytes, and returns a copy with a new id that may still be unreadable. */
    public static Message decodeAgain(Message message, StorageManager storage) throws ActiveMQException {
        var id = storage.generateID();
        if (message instanceof LargeAmqpPlaceholder placeholder) {
            return Optional.ofNullable(placeholder.copyFromFile(id))
                    .orElseThrow(() -> new IllegalStateException(
                            "failed to copy the body of large message " + message.getMessageID()));
        }
        if (message.isLargeMessage()) {
            var copy = MessageCopier.copy(message, id);
            UnreadableContent.of(message).ifPresent(content -> {
                var header = decodeLargeCore(ActiveMQBuffers.wrappedBuffer(content.bytes()), storage)
                        .toMessage();
                if (UnreadableContent.of(header).isEmpty()) {
                    ((CoreMessage) copy)
                            .moveHeadersAndProperties(header.setMessageID(id).setDurable(copy.isDurable()));
                }
            });
            return copy;
        }
        return MessageCopier.copy(asStored(message), id);
    }
}
