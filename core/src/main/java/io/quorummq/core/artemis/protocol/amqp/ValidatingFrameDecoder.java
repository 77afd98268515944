/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.decode.AmqpEncodingValidator;
import io.quorummq.core.artemis.message.decode.UnsafeEncodingException;
import java.nio.ByteBuffer;
import org.apache.activemq.artemis.protocol.amqp.util.TLSEncode;
import org.apache.qpid.proton.codec.DecodeException;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.engine.Transport;
import org.apache.qpid.proton.engine.impl.TransportImpl;
import org.jspecify.annotations.Nullable;

/** An AMQP decoder that validates each frame before Proton decodes it. An unsafe frame closes the connection. */
final class ValidatingFrameDecoder extends DecoderImpl {
    private final DecoderImpl decoder;

    private ValidatingFrameDecoder(DecoderImpl decoder) {
        this.decoder = decoder;
        // The validator has its own limits, and Proton's would reject arrays that clients may send.
        decoder.setZeroWidthArrayElementLimit(Integer.MAX_VALUE);
    }

    /**
     * Installs the decoder. Must be called before the first byte is read, because that is when the transport passes its
     * decoder to the frame parser.
     */
    static void install(Transport transport) {
        ArtemisFields.PROTON_DECODER.set((TransportImpl) transport, new ValidatingFrameDecoder((DecoderImpl)
                ArtemisFields.PROTON_DECODER.get((TransportImpl) transport)));
    }

    @Override
    public void setByteBuffer(@Nullable ByteBuffer frame) {
        decoder.setByteBuffer(frame);
    }

    @Override
    public Object readObject() {
        try {
            AmqpEncodingValidator.checkFrame(decoder.getBuffer());
        } catch (UnsafeEncodingException e) {
            throw new DecodeException(e.getMessage());
        }
        var frame = decoder.getBuffer();
        var start = frame.position();
        try {
            return decoder.readObject();
        } catch (DecodeException e) {
            // Proton is faster for the usual frames, but rejects some descriptors, such as a string in a link's filter.
            var complete = TLSEncode.getDecoder();
            complete.setBuffer(frame.position(start));
            try {
                return complete.readObject();
            } finally {
                complete.setBuffer(null);
            }
        }
    }
}
