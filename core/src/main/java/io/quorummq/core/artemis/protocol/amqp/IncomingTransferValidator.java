/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.decode.AmqpEncodingValidator;
import io.quorummq.core.artemis.message.decode.UnsafeEncodingException;
import io.quorummq.core.artemis.message.decode.UnsafeMessageInterceptor;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPLargeMessageReader;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPMessageReader;
import org.apache.activemq.artemis.protocol.amqp.proton.MessageReader;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonAbstractReceiver;
import org.apache.qpid.proton.codec.CompositeReadableBuffer;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.impl.DeliveryImpl;
import org.jspecify.annotations.Nullable;

/** Validates a message from an AMQP client before Artemis decodes it. */
final class IncomingTransferValidator {
    /**
     * The maximum size of the sections before the body. This is more than a journal record can hold with the default
     * buffer size.
     */
    private static final int HEAD_BYTES_MAX = 1 << 20;

    private IncomingTransferValidator() {}

    /**
     * Returns the selected reader if the message is safe, or otherwise a reader that rejects it.
     *
     * @return the reader, or null if the sections before the body have not fully arrived
     */
    static @Nullable MessageReader reader(
            ProtonAbstractReceiver link, Delivery delivery, @Nullable MessageReader selected, Runnable closeReader) {
        if (!(selected instanceof AMQPMessageReader || selected instanceof AMQPLargeMessageReader)) {
            return selected;
        }
        try {
            if (AmqpEncodingValidator.checkHead(received(delivery)) || !delivery.isPartial()) {
                return selected;
            }
        } catch (UnsafeEncodingException e) {
            return new RejectedTransfer(
                    link, UnsafeMessageInterceptor.rejection(String.valueOf(e.getMessage())), closeReader);
        }
        if (delivery.available() <= HEAD_BYTES_MAX) {
            return null;
        }
        var reason = "the annotations and properties are too large; allowed: up to " + HEAD_BYTES_MAX + " bytes";
        return new RejectedTransfer(link, UnsafeMessageInterceptor.rejection(reason), closeReader);
    }

    /** Validates a message whose body Artemis also decodes. Throws {@link UnsafeEncodingException} if it is unsafe. */
    static void checkWhole(Delivery delivery) {
        AmqpEncodingValidator.checkBody(received(delivery));
    }

    /** Returns a view of the bytes received so far. Proton has no method that reads them without consuming them. */
    private static ReadableBuffer received(Delivery delivery) {
        var received = (CompositeReadableBuffer) ArtemisFields.PROTON_DELIVERY_DATA.get((DeliveryImpl) delivery);
        return received == null ? ReadableBuffer.ByteBufferReader.allocate(0) : received.duplicate();
    }
}
