/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.amqp;

import io.quorummq.core.artemis.decode.AmqpEncoding;
import io.quorummq.core.artemis.decode.SymbolCache;
import io.quorummq.core.artemis.decode.UnsafeEncodingException;
import io.quorummq.core.artemis.decode.UnsafeMessages;
import io.quorummq.core.artemis.part.PrivateField;
import java.lang.invoke.VarHandle;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPLargeMessageReader;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPMessageReader;
import org.apache.activemq.artemis.protocol.amqp.proton.MessageReader;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonAbstractReceiver;
import org.apache.qpid.proton.amqp.messaging.DeliveryAnnotations;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.proton.codec.CompositeReadableBuffer;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.Receiver;
import org.apache.qpid.proton.engine.impl.DeliveryImpl;
import org.jspecify.annotations.Nullable;

/** Checks a message from an AMQP client before Artemis decodes it. */
final class IncomingTransfer {
    /** More than a journal record can hold with the default buffer size. */
    private static final int HEAD_BYTES_MAX = 1 << 20;

    private static final VarHandle RECEIVED =
            PrivateField.of(DeliveryImpl.class, "_dataBuffer", CompositeReadableBuffer.class);

    private IncomingTransfer() {}

    /**
     * The reader for a message: the selected one if the message is safe, or one that rejects it.
     *
     * @return null while the sections before the body have not arrived completely
     */
    static @Nullable MessageReader reader(
            ProtonAbstractReceiver link, Delivery delivery, @Nullable MessageReader selected, Runnable closeReader) {
        if (!(selected instanceof AMQPMessageReader || selected instanceof AMQPLargeMessageReader)) {
            return selected;
        }
        SymbolCache.limit();
        try {
            if (AmqpEncoding.checkHead(received(delivery)) || !delivery.isPartial()) {
                return selected;
            }
        } catch (UnsafeEncodingException e) {
            return new RejectingReader(link, UnsafeMessages.rejection(String.valueOf(e.getMessage())), closeReader);
        }
        if (delivery.available() <= HEAD_BYTES_MAX) {
            return null;
        }
        var reason = "the annotations and properties are too large; allowed: up to " + HEAD_BYTES_MAX + " bytes";
        return new RejectingReader(link, UnsafeMessages.rejection(reason), closeReader);
    }

    /** Checks a message whose body Artemis decodes too; throws {@link UnsafeEncodingException}. */
    static void checkWhole(Delivery delivery) {
        AmqpEncoding.checkBody(received(delivery));
    }

    /** A view of the bytes that have arrived; Proton has no method that does not consume them. */
    private static ReadableBuffer received(Delivery delivery) {
        var received = (CompositeReadableBuffer) RECEIVED.get((DeliveryImpl) delivery);
        return received == null ? ReadableBuffer.ByteBufferReader.allocate(0) : received.duplicate();
    }

    /** Discards a message and rejects it when it has ended. The link stays open. */
    private record RejectingReader(ProtonAbstractReceiver link, ActiveMQException error, Runnable closeReader)
            implements MessageReader {
        @Override
        public @Nullable Message readBytes(Delivery delivery) throws Exception {
            var receiver = (Receiver) delivery.getLink();
            receiver.recv();
            if (!delivery.isPartial()) {
                receiver.advance();
                closeReader.run();
                if (delivery.getRemoteState() instanceof TransactionalState state) {
                    link.getSessionContext()
                            .getSessionSPI()
                            .getTransaction(state.getTxnId(), false)
                            .markAsRollbackOnly(error);
                }
                link.incrementSettle();
                link.deliveryFailed(delivery, receiver, error);
            }
            return null;
        }

        @Override
        public MessageReader open() {
            return this;
        }

        @Override
        public void close() {}

        @Override
        public @Nullable DeliveryAnnotations getDeliveryAnnotations() {
            return null;
        }
    }
}
