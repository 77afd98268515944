/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.message.convert.CopyableAmqpMessage;
import io.quorummq.core.artemis.queue.routing.UnstoredMessages;
import io.quorummq.core.artemis.storage.upload.BodyClaim;
import io.quorummq.core.artemis.storage.upload.Upload;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.ActiveMQException;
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
    private final Function<AMQPLargeMessage, Upload> uploads;
    private final Runnable closeReader;

    // Used only on the connection's thread.
    private @Nullable Body body;
    private @Nullable RejectedTransfer rejected;
    private boolean hasLastFrame;
    private boolean isClosed;

    private record Body(AMQPLargeMessage message, Upload upload) {}

    LargeTransferReader(ProtonAbstractReceiver link, Function<AMQPLargeMessage, Upload> uploads, Runnable closeReader) {
        this.link = link;
        this.session = link.getSessionContext().getSessionSPI();
        this.uploads = uploads;
        this.closeReader = closeReader;
    }

    /** Always returns null: the frames are written on the session's executor, which reports the complete message. */
    @Override
    public @Nullable Message readBytes(Delivery delivery) throws Exception {
        if (rejected != null) {
            return rejected.readBytes(delivery);
        }
        if (hasLastFrame) {
            return null; // The producer has only settled or updated the delivery.
        }
        var bytes = ((Receiver) delivery.getLink()).recv();
        var target = body == null ? begin(delivery, bytes) : body;
        body = target;
        var isLast = !delivery.isPartial();
        hasLastFrame = isLast;
        link.getConnection().disableAutoRead();
        session.execute(() -> write(target, delivery, bytes, isLast));
        return null;
    }

    private Body begin(Delivery delivery, ReadableBuffer firstBytes) throws Exception {
        var storage = session.getStorageManager();
        var message = new CopyableAmqpMessage(
                storage.generateID(), delivery.getMessageFormat(), session.getCoreMessageObjectPools(), storage);
        message.parseHeader(firstBytes);
        storage.onLargeMessageCreate(message.getMessageID(), message);
        return new Body(message, uploads.apply(message));
    }

    private void write(Body target, Delivery delivery, ReadableBuffer bytes, boolean isLast) {
        var connection = link.getConnection();
        var message = target.message();
        try {
            target.upload().append(bytes.remaining(), () -> message.addBytes(bytes));
            var rejection = isLast ? target.upload().finish() : target.upload().rejection();
            if (rejection != null) {
                connection.runNow(() -> reject(delivery, rejection));
            } else if (isLast) {
                message.releaseResources(connection.isLargeMessageSync(), true);
                connection.runNow(() -> complete(delivery, message));
            }
        } catch (Exception | Error e) {
            link.onExceptionWhileReading(e);
        } finally {
            connection.runNow(connection::enableAutoRead);
        }
    }

    private void reject(Delivery delivery, ActiveMQException reason) {
        if (isClosed || rejected != null) {
            return;
        }
        rejected = new RejectedTransfer(link, reason, closeReader);
        try {
            rejected.readBytes(delivery);
        } catch (Exception e) {
            link.onExceptionWhileReading(e);
        }
    }

    /** Artemis rejects some messages before the session has them, and leaves their files behind. */
    private void complete(Delivery delivery, AMQPLargeMessage message) {
        var claim = BodyClaim.offer(message);
        try {
            link.onMessageComplete(delivery, message, null);
        } finally {
            cleanUp(() -> {
                if (!claim.isTaken()) {
                    UnstoredMessages.deleteBody(message);
                }
            });
        }
    }

    @Override
    public MessageReader open() {
        return this;
    }

    /** Deletes the file if the message was aborted or its link has closed. */
    @Override
    public void close() {
        isClosed = true;
        var unfinished = body;
        if (unfinished != null) {
            cleanUp(() -> unfinished.upload().abandon("its transfer has ended"));
        }
    }

    private void cleanUp(Runnable task) {
        try {
            session.execute(task);
        } catch (RuntimeException e) {
            LOG.debug("Leaving the file of a large message that was not stored to the next start", e);
        }
    }

    @Override
    public @Nullable DeliveryAnnotations getDeliveryAnnotations() {
        return null;
    }
}
