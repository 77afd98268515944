/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import java.lang.reflect.Array;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.qpid.proton.amqp.DescribedType;
import org.jspecify.annotations.Nullable;

/**
 * The text of a decoded value, where a protocol allows only text, as for the keys of a map. It is the same in every
 * process, whereas {@code toString} names the identity of an array and shows a timestamp in the local time zone.
 */
public final class AmqpText {
    private AmqpText() {}

    public static String of(@Nullable Object value) {
        return value instanceof String text
                ? text
                : append(new StringBuilder(), value).toString();
    }

    @SuppressWarnings("JavaUtilDate") // proton-j decodes timestamps as java.util.Date.
    private static StringBuilder append(StringBuilder text, @Nullable Object value) {
        return switch (value) {
            case null -> text.append("null");
            case Date time -> text.append(time.toInstant());
            case EncodedValue encoded -> append(text, encoded.decoded());
            case DescribedType described -> {
                append(text.append("UnknownDescribedType{descriptor="), described.getDescriptor());
                yield append(text.append(", described="), described.getDescribed())
                        .append('}');
            }
            case Map<?, ?> map -> {
                var separator = "";
                text.append('{');
                for (var entry : map.entrySet()) {
                    append(append(text.append(separator), entry.getKey()).append('='), entry.getValue());
                    separator = ", ";
                }
                yield text.append('}');
            }
            case List<?> list -> {
                var separator = "";
                text.append('[');
                for (var item : list) {
                    append(text.append(separator), item);
                    separator = ", ";
                }
                yield text.append(']');
            }
            default -> value.getClass().isArray() ? append(text, itemsOf(value)) : text.append(value);
        };
    }

    /** An array stores its descriptor once, so repeating it for each item could multiply the size. */
    private static List<@Nullable Object> itemsOf(Object array) {
        return IntStream.range(0, Array.getLength(array))
                .<@Nullable Object>mapToObj(i -> withoutDescriptors(Array.get(array, i)))
                .toList();
    }

    private static @Nullable Object withoutDescriptors(@Nullable Object item) {
        return item instanceof DescribedType described ? withoutDescriptors(described.getDescribed()) : item;
    }
}
