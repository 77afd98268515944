/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.message.convert.CopyableAmqpMessage;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPSessionCallback;
import org.apache.activemq.artemis.protocol.amqp.proton.MessageReader;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonAbstractReceiver;
import org.apache.qpid.proton.amqp.messaging.DeliveryAnnotations;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.Receiver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the frames of one large AMQP message to its file. It replaces Artemis' reader, which afterward reads the whole
 * file back into the heap to look for delivery annotations that a producer link ignores. That read would also block the
 * network thread until the file is replicated.
 */
final class LargeTransferReader implements MessageReader {
    private static final Logger LOG = LoggerFactory.getLogger(LargeTransferReader.class);

    private final ProtonAbstractReceiver link;
    private final AMQPSessionCallback session;
    /** The message whose file this reader still owns. Only tasks on the session's executor take it away. */
    private final AtomicReference<@Nullable AMQPLargeMessage> incomplete = new AtomicReference<>();

    private boolean isStarted;

    LargeTransferReader(ProtonAbstractReceiver link) {
        this.link = link;
        this.session = link.getSessionContext().getSessionSPI();
    }

    /** Always returns null: the frames are written on the session's executor, which reports the complete message. */
    @Override
    public @Nullable Message readBytes(Delivery delivery) throws Exception {
        var bytes = ((Receiver) delivery.getLink()).recv();
        if (!isStarted) {
            incomplete.set(create(delivery, bytes));
            isStarted = true;
        }
        var isLast = !delivery.isPartial();
        link.getConnection().disableAutoRead();
        session.execute(() -> write(delivery, bytes, isLast));
        return null;
    }

    private AMQPLargeMessage create(Delivery delivery, ReadableBuffer firstBytes) throws Exception {
        var storage = session.getStorageManager();
        var message = new CopyableAmqpMessage(
                storage.generateID(), delivery.getMessageFormat(), session.getCoreMessageObjectPools(), storage);
        message.parseHeader(firstBytes);
        storage.onLargeMessageCreate(message.getMessageID(), message);
        return message;
    }

    private void write(Delivery delivery, ReadableBuffer bytes, boolean isLast) {
        var connection = link.getConnection();
        try {
            var message = incomplete.get();
            if (message != null) {
                message.addBytes(bytes);
                if (isLast) {
                    message.releaseResources(connection.isLargeMessageSync(), true);
                    incomplete.set(null);
                    connection.runNow(() -> link.onMessageComplete(delivery, message, null));
                }
            }
        } catch (Exception | Error e) {
            link.onExceptionWhileReading(e);
        } finally {
            connection.runNow(connection::enableAutoRead);
        }
    }

    @Override
    public MessageReader open() {
        return this;
    }

    /** Deletes the file if the message was aborted or its link has closed. */
    @Override
    public void close() {
        if (incomplete.get() != null) {
            try {
                session.execute(this::deleteIncomplete);
            } catch (RuntimeException e) {
                LOG.debug("Leaving the file of an incomplete large message to the next start", e);
            }
        }
    }

    private void deleteIncomplete() {
        var message = incomplete.getAndSet(null);
        if (message != null) {
            deleteFile(message);
        }
    }

    static void deleteFile(AMQPLargeMessage message) {
        try {
            message.deleteFile();
        } catch (Exception e) {
            LOG.warn(
                    "Failed to delete the file of incomplete large message {}. Will retry at the next start.",
                    message.getMessageID(),
                    e);
        }
    }

    @Override
    public @Nullable DeliveryAnnotations getDeliveryAnnotations() {
        return null;
    }
}
