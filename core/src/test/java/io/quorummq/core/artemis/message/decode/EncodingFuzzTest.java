/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.testing.FuzzTarget;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.utils.collections.TypedProperties;
import org.apache.qpid.proton.codec.AMQPDefinedTypes;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.codec.EncoderImpl;
import org.apache.qpid.proton.codec.ReadableBuffer;

/** What a validator accepts must not make the real decoder exhaust the stack or the heap. The first byte selects both. */
final class EncodingFuzzTest extends FuzzTarget {
    @Override
    protected List<String> examples() {
        return List.of(
                "\0\0S\20\300\12\2\241\1c\340\4\2\243\0\0",
                "\1\0Sw\301\13\2\243\1k\0S\1\300\2\1\100",
                "\2\1\0\0\0\1\0\0\0\2k\0\12\0\0\0\2v\0",
                "\3\12\1\0\0\0\11\0\1\223");
    }

    @Override
    protected void check(byte[] input) {
        if (input.length < 2) {
            return;
        }
        var encoded = Arrays.copyOfRange(input, 1, input.length);
        try {
            switch (Byte.toUnsignedInt(input[0]) % 4) {
                case 0 -> decodeAmqp(encoded, AmqpEncodingValidator::checkFrame);
                case 1 -> decodeAmqp(encoded, AmqpEncodingValidator::checkBody);
                case 2 -> {
                    CoreEncodingValidator.checkBody(Message.MAP_TYPE, ActiveMQBuffers.wrappedBuffer(encoded));
                    new TypedProperties().decode(Unpooled.wrappedBuffer(encoded));
                }
                default -> CoreEncodingValidator.checkBody(Message.STREAM_TYPE, ActiveMQBuffers.wrappedBuffer(encoded));
            }
        } catch (RuntimeException rejected) {
            assertThat(CauseChain.of(rejected)).noneMatch(Error.class::isInstance);
        }
    }

    private static void decodeAmqp(byte[] encoded, Consumer<ReadableBuffer> validator) {
        validator.accept(ReadableBuffer.ByteBufferReader.wrap(encoded));
        var decoder = new DecoderImpl();
        AMQPDefinedTypes.registerAllTypes(decoder, new EncoderImpl(decoder));
        decoder.setMaxDecodeDepth(Integer.MAX_VALUE);
        decoder.setZeroWidthArrayElementLimit(Integer.MAX_VALUE);
        decoder.setBuffer(ReadableBuffer.ByteBufferReader.wrap(encoded));
        decoder.readObject();
    }
}
