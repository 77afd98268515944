/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.artemis.message.decode.AmqpText;
import io.quorummq.core.artemis.message.decode.EncodedValue;
import java.math.BigDecimal;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnsignedByte;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.UnsignedLong;
import org.apache.qpid.proton.amqp.UnsignedShort;
import org.jspecify.annotations.Nullable;

/** Converts AMQP values to the closest type that a core message can hold, or to a string if there is none. */
public final class CoreValueConverter {
    private CoreValueConverter() {}

    /** Converts application properties. A group sequence that is not a number is dropped. */
    static Map<String, Object> properties(Map<?, ?> values) {
        var properties = map(values);
        if (properties.containsKey(MessageUtil.JMSXGROUPSEQ)
                && !(properties.get(MessageUtil.JMSXGROUPSEQ) instanceof Number)) {
            properties.remove(MessageUtil.JMSXGROUPSEQ);
        }
        return properties;
    }

    /** Converts the values of a map, and its keys to strings. */
    public static Map<String, Object> map(Map<?, ?> values) {
        var converted = new LinkedHashMap<String, Object>();
        values.forEach((name, value) -> converted.put(AmqpText.of(name), of(value)));
        return converted;
    }

    @SuppressWarnings("JavaUtilDate") // proton-j decodes timestamps as java.util.Date.
    public static @Nullable Object of(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case String _, Boolean _, Character _, byte[] _ -> value;
            case EncodedValue encoded -> of(encoded.decoded());
            case Number number -> number(number);
            case Date date -> date.getTime();
            case Binary binary -> bytes(binary);
            case UUID _, Symbol _ -> value.toString();
            default -> JsonValueRenderer.of(value);
        };
    }

    static byte[] bytes(Binary binary) {
        var bytes = new byte[binary.getLength()];
        binary.asByteBuffer().get(bytes);
        return bytes;
    }

    /**
     * Converts a number. An unsigned number becomes the signed type of the same width if it fits, and the next wider
     * type otherwise.
     */
    private static Object number(Number number) {
        return switch (number) {
            case UnsignedByte small -> fits(small.byteValue() >= 0, small.byteValue(), small.shortValue());
            case UnsignedShort small -> fits(small.shortValue() >= 0, small.shortValue(), small.intValue());
            case UnsignedInteger whole -> fits(whole.intValue() >= 0, whole.intValue(), whole.longValue());
            case UnsignedLong whole -> fits(whole.longValue() >= 0, whole.longValue(), whole.toString());
            default ->
                AmqpDecimals.of(number)
                        .<Object>map(BigDecimal::doubleValue)
                        .orElse(isKnown(number) ? number : Double.NaN);
        };
    }

    private static Object fits(boolean does, Object narrow, Object wide) {
        return does ? narrow : wide;
    }

    private static boolean isKnown(Number number) {
        return List.of(Byte.class, Short.class, Integer.class, Long.class, Float.class, Double.class)
                .contains(number.getClass());
    }
}
