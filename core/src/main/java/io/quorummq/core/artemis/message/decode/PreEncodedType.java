/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.apache.activemq.artemis.protocol.amqp.util.NettyWritable;
import org.apache.qpid.proton.codec.AMQPType;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.codec.EncoderImpl;
import org.apache.qpid.proton.codec.TypeEncoding;

/** Lets Proton's encoder write the values of a class from their finished bytes, which include the constructor. */
record PreEncodedType<V>(EncoderImpl encoder, Class<V> type, Function<V, byte[]> bytes)
        implements AMQPType<V>, TypeEncoding<V> {
    /** Proton can write these alone, but not inside a list or map. */
    private static final List<Class<?>> PRIMITIVE_ARRAYS = List.of(
            boolean[].class,
            byte[].class,
            short[].class,
            int[].class,
            long[].class,
            float[].class,
            double[].class,
            char[].class);

    static void registerWith(EncoderImpl encoder) {
        encoder.register(new PreEncodedType<>(encoder, EncodedValue.class, EncodedValue::bytes));
        var plain = new EncoderImpl(new DecoderImpl());
        for (var type : PRIMITIVE_ARRAYS) {
            encoder.register(new PreEncodedType<>(encoder, type, array -> encodeAlone(plain, array)));
        }
    }

    private static byte[] encodeAlone(EncoderImpl encoder, Object value) {
        var buffer = Unpooled.buffer();
        try {
            encoder.setByteBuffer(new NettyWritable(buffer));
            encoder.writeObject(value);
            return ByteBufUtil.getBytes(buffer);
        } finally {
            buffer.release();
        }
    }

    @Override
    public void write(V value) {
        var encoded = bytes.apply(value);
        encoder.getBuffer().put(encoded, 0, encoded.length);
    }

    @Override
    public void writeConstructor() {}

    @Override
    public int getConstructorSize() {
        return 0;
    }

    @Override
    public void writeValue(V value) {
        write(value);
    }

    @Override
    public int getValueSize(V value) {
        return bytes.apply(value).length;
    }

    @Override
    public Class<V> getTypeClass() {
        return type;
    }

    @Override
    public AMQPType<V> getType() {
        return this;
    }

    @Override
    public TypeEncoding<V> getEncoding(V value) {
        return this;
    }

    @Override
    public TypeEncoding<V> getCanonicalEncoding() {
        return this;
    }

    @Override
    public Collection<TypeEncoding<V>> getAllEncodings() {
        return List.of(this);
    }

    @Override
    public boolean isFixedSizeVal() {
        return false;
    }

    @Override
    public boolean encodesSuperset(TypeEncoding<V> other) {
        return equals(other);
    }

    @Override
    public boolean encodesJavaPrimitive() {
        return false;
    }
}
