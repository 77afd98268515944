/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.UnknownDescribedType;
import org.apache.qpid.proton.amqp.messaging.ApplicationProperties;
import org.apache.qpid.proton.amqp.messaging.DeliveryAnnotations;
import org.apache.qpid.proton.amqp.messaging.Footer;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.amqp.messaging.MessageAnnotations;
import org.apache.qpid.proton.amqp.messaging.Properties;
import org.apache.qpid.proton.amqp.transport.FrameBody;
import org.apache.qpid.proton.codec.AMQPDefinedTypes;
import org.apache.qpid.proton.codec.DecodeException;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.codec.DescribedTypeConstructor;
import org.apache.qpid.proton.codec.EncoderImpl;
import org.apache.qpid.proton.codec.EncodingCodes;
import org.apache.qpid.proton.codec.TypeConstructor;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the whole AMQP type grammar, so that the version of Proton does not decide which stored messages can be read.
 * Proton decodes only the scalar values. Like {@link AmqpEncodingValidator}, this follows the element counts of lists,
 * maps and arrays and ignores their sizes, which some encoders get wrong. Not thread-safe.
 */
public final class AmqpDecoder extends DecoderImpl {
    /** Above the limits of the validator, because early releases stored messages without them. */
    private static final int DEPTH_MAX = 4_000;

    /** Limits the array elements and their descriptors that occupy no bytes. The input's size limits all other values. */
    private static final int IMPLIED_VALUES_MAX = 1_000_000;

    private static final Map<Class<?>, Integer> FIELDS_MAX = Map.of(Header.class, 5, Properties.class, 13);
    private static final Map<Class<?>, Class<?>> KEY_TYPES = Map.of(
            DeliveryAnnotations.class, Symbol.class,
            MessageAnnotations.class, Symbol.class,
            ApplicationProperties.class, String.class);

    private static final char REPLACEMENT_CHARACTER = 0xfffd;
    private static final int ZERO_WIDTH = 0x4;
    private static final int FIRST_VARIABLE_WIDTH = 0xa;
    private static final int FIRST_COMPOUND = 0xc;

    private final Map<Object, DefinedType<?>> definedTypes = new HashMap<>();
    private final EncoderImpl encoder = new EncoderImpl(this);
    private long impliedValues;
    private boolean needsOwnBytes;

    /** Where a value is, which determines how its described values and arrays are represented. */
    private enum Place {
        /** Descriptors can name the types of the specification, such as the source of a link. */
        FRAME,
        /** Artemis may encode the value again, so it is an {@link EncodedValue} if Proton would change it. */
        METADATA,
        /** The value is one of those, other than a list or map, or a part of one. */
        WITHIN_METADATA,
        BODY
    }

    public AmqpDecoder() {
        AMQPDefinedTypes.registerAllTypes(this, encoder);
        PreEncodedType.registerWith(encoder);
    }

    /** Returns an encoder that writes the annotations and properties from this decoder without changing their values. */
    public EncoderImpl encoder() {
        return encoder;
    }

    @Override
    @SuppressWarnings("rawtypes")
    public void register(Object descriptor, DescribedTypeConstructor type) {
        definedTypes.put(descriptor, new DefinedType<>((DescribedTypeConstructor<?>) type));
    }

    /** Reads the descriptor of a section or performative. Any other value is left to the returned constructor. */
    @Override
    public TypeConstructor<?> readConstructor() {
        var in = getBuffer();
        var start = in.position();
        impliedValues = 0;
        var type = in.get() == EncodingCodes.DESCRIBED_TYPE_INDICATOR ? definedTypes.get(value(Place.BODY, 0)) : null;
        if (type != null && !(type.getTypeClass() == ApplicationProperties.class && hasWrongSize())) {
            return type;
        }
        var content = in.position();
        in.position(start);
        return type == null ? new AnyType<>(Object.class) : new WronglySized<>(type, content);
    }

    /** Returns whether the next value is a list or map that does not end where its size says. */
    private boolean hasWrongSize() {
        var in = getBuffer();
        var start = in.position();
        try {
            skip(true);
            var end = in.position();
            var code = in.position(start).get();
            return isListOrMap(code) && number(code) != end - in.position();
        } catch (RuntimeException malformed) {
            return false;
        } finally {
            in.position(start);
            impliedValues = 0;
        }
    }

    @Override
    public @Nullable Object readObject() {
        return readConstructor().readValue();
    }

    private @Nullable Object value(Place place, int depth) {
        var in = getBuffer();
        var start = in.position();
        var code = in.get(start);
        if (place == Place.METADATA && !isListOrMap(code)) {
            needsOwnBytes = !isKeptByProton(start);
            var decoded = value(Place.WITHIN_METADATA, depth);
            return needsOwnBytes ? new EncodedValue(decoded, bytesSince(start)) : decoded;
        }
        if (code != EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            return content(code, primitiveType(), place, depth);
        }
        in.get();
        return described(value(place, deeper(depth)), value(place, deeper(depth)), place);
    }

    /** Some clients send strings that are not valid UTF-8, and receive them too. */
    private String lenientText(byte code) {
        var bytes = new byte[available(number(code))];
        getBuffer().get(bytes);
        var text = new String(bytes, UTF_8);
        needsOwnBytes |= text.indexOf(REPLACEMENT_CHARACTER) >= 0 && !Arrays.equals(text.getBytes(UTF_8), bytes);
        return text;
    }

    private static boolean isListOrMap(byte code) {
        return category(code) == FIRST_COMPOUND || category(code) == FIRST_COMPOUND + 1;
    }

    private byte[] bytesSince(int start) {
        var bytes = new byte[getBuffer().position() - start];
        getBuffer().position(start).get(bytes);
        return bytes;
    }

    private int available(long bytes) {
        if (bytes > getBuffer().remaining()) {
            throw new DecodeException("the value at byte " + getBuffer().position() + " ends after the message");
        }
        return (int) bytes;
    }

    /** Returns whether Proton can represent and encode the value at a position. */
    private boolean isKeptByProton(int position) {
        var in = getBuffer();
        return switch (in.get(position)) {
            case EncodingCodes.DESCRIBED_TYPE_INDICATOR -> false;
            case EncodingCodes.CHAR -> in.get(position + 1) == 0 && in.get(position + 2) == 0;
            case EncodingCodes.ARRAY8, EncodingCodes.ARRAY32 -> {
                var count = count(in.get());
                var element = in.get();
                in.position(position);
                yield count > 0
                        && element != EncodingCodes.CHAR
                        && category(element) > ZERO_WIDTH
                        && category(element) < FIRST_COMPOUND;
            }
            default -> true;
        };
    }

    private TypeConstructor<?> primitiveType() {
        TypeConstructor<?> type = super.readConstructor();
        if (type == null) {
            throw unknownCode();
        }
        return type;
    }

    private @Nullable Object content(byte code, TypeConstructor<?> type, Place place, int depth) {
        return switch (code) {
            case EncodingCodes.LIST8, EncodingCodes.LIST32 -> list(count(code), place, deeper(depth));
            case EncodingCodes.MAP8, EncodingCodes.MAP32 -> map(count(code), place, deeper(depth));
            case EncodingCodes.ARRAY8, EncodingCodes.ARRAY32 -> array(count(code), place, deeper(depth));
            case EncodingCodes.CHAR -> character(getBuffer().getInt());
            case EncodingCodes.STR8, EncodingCodes.STR32 ->
                place == Place.WITHIN_METADATA ? lenientText(code) : type.readValue();
            default -> type.readValue();
        };
    }

    private static Object character(int codePoint) {
        return Character.isSupplementaryCodePoint(codePoint)
                ? Character.toString(codePoint)
                : (Object) (char) codePoint;
    }

    private List<@Nullable Object> list(long count, Place place, int depth) {
        var list = new ArrayList<@Nullable Object>();
        for (var i = 0L; i < count; i++) {
            list.add(value(place, depth));
        }
        return list;
    }

    private Map<?, ?> map(long count, Place place, int depth) {
        var map = new LinkedHashMap<@Nullable Object, @Nullable Object>();
        for (var i = 0L; i < count / 2; i++) {
            map.put(value(place, depth), value(place, depth));
        }
        return map;
    }

    private Object array(long count, Place place, int depth) {
        var in = getBuffer();
        var descriptors = new ArrayList<@Nullable Object>();
        while (in.get(in.position()) == EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
            in.get();
            descriptors.add(0, value(place, deeper(depth + descriptors.size())));
        }
        var code = in.get(in.position());
        var type = primitiveType();
        impliedValues += count * (descriptors.size() + (category(code) == ZERO_WIDTH ? 1 : 0));
        if (impliedValues > IMPLIED_VALUES_MAX) {
            throw UnsafeEncodingException.tooMany("a section", IMPLIED_VALUES_MAX);
        }
        var elements = new ArrayList<@Nullable Object>();
        for (var i = 0L; i < count; i++) {
            var element = content(code, type, place, depth + descriptors.size());
            for (var descriptor : descriptors) {
                element = described(descriptor, element, place);
            }
            elements.add(element);
        }
        return typedArray(type, elements);
    }

    /** Returns an array of the class that Proton would choose, such as {@code int[]}, if that can hold the elements. */
    private static Object typedArray(TypeConstructor<?> type, List<@Nullable Object> elements) {
        var boxed = type.getTypeClass();
        if (!elements.stream().allMatch(boxed::isInstance)) {
            return elements.toArray();
        }
        var component = type.encodesJavaPrimitive()
                ? MethodType.methodType(boxed).unwrap().returnType()
                : boxed;
        var array = Array.newInstance(component, elements.size());
        for (var i = 0; i < elements.size(); i++) {
            Array.set(array, i, elements.get(i));
        }
        return array;
    }

    private Object described(@Nullable Object descriptor, @Nullable Object value, Place place) {
        var type = place == Place.FRAME ? definedTypes.get(descriptor) : null;
        return type == null ? new UnknownDescribedType(descriptor, value) : type.create(value);
    }

    /**
     * Skips a value.
     *
     * @param followsCounts whether to end where decoding would, rather than where the size says
     */
    private void skip(boolean followsCounts) {
        var in = getBuffer();
        for (var values = 1L; values > 0; values--) {
            var code = in.get();
            if (code == EncodingCodes.DESCRIBED_TYPE_INDICATOR) {
                values += 2;
            } else if (category(code) < ZERO_WIDTH) {
                throw unknownCode();
            } else if (followsCounts && isListOrMap(code)) {
                values += count(code);
            } else if (followsCounts && category(code) > FIRST_COMPOUND) {
                array(count(code), Place.WITHIN_METADATA, 0);
            } else if (category(code) > ZERO_WIDTH) {
                var bytes =
                        category(code) >= FIRST_VARIABLE_WIDTH ? number(code) : 1L << (category(code) - ZERO_WIDTH - 1);
                in.position(in.position() + available(bytes));
            }
        }
    }

    private DecodeException unknownCode() {
        return new DecodeException("unknown format code at byte " + (getBuffer().position() - 1));
    }

    private long count(byte code) {
        number(code);
        return number(code);
    }

    private long number(byte code) {
        var in = getBuffer();
        return category(code) % 2 == 0 ? Byte.toUnsignedInt(in.get()) : Integer.toUnsignedLong(in.getInt());
    }

    /** The upper four bits of a format code determine the layout of the value (AMQP 1.0, 1.2). */
    private static int category(byte code) {
        return Byte.toUnsignedInt(code) >> 4;
    }

    private static int deeper(int depth) {
        if (depth >= DEPTH_MAX) {
            throw UnsafeEncodingException.tooDeep("a section", DEPTH_MAX);
        }
        return depth + 1;
    }

    private class AnyType<T> implements TypeConstructor<T> {
        private final Class<T> type;

        AnyType(Class<T> type) {
            this.type = type;
        }

        @Override
        public @Nullable T readValue() {
            return type.cast(value(Place.BODY, 0));
        }

        @Override
        public void skipValue() {
            skip(false);
        }

        @Override
        public boolean encodesJavaPrimitive() {
            return false;
        }

        @Override
        public Class<T> getTypeClass() {
            return type;
        }
    }

    /**
     * Application properties whose descriptor is left unread. Artemis finds the body by their declared size if the buffer is at their
     * map, and otherwise calls {@link #skipValue}.
     */
    private final class WronglySized<T> extends AnyType<T> {
        private final DefinedType<T> section;
        private final int mapPosition;

        WronglySized(DefinedType<T> section, int mapPosition) {
            super(section.getTypeClass());
            this.section = section;
            this.mapPosition = mapPosition;
        }

        @Override
        public T readValue() {
            getBuffer().position(mapPosition);
            return section.readValue();
        }

        @Override
        public void skipValue() {
            getBuffer().position(mapPosition);
            section.skipValue();
        }
    }

    /** A section, a performative or another type of the specification. */
    private final class DefinedType<T> extends AnyType<T> {
        private final DescribedTypeConstructor<T> constructor;
        private final @Nullable Class<?> keyType;
        private final int fieldsMax;
        private final Place place;

        @SuppressWarnings("unchecked")
        DefinedType(DescribedTypeConstructor<T> constructor) {
            super((Class<T>) constructor.getTypeClass());
            var type = constructor.getTypeClass();
            this.constructor = constructor;
            this.keyType = KEY_TYPES.get(type);
            this.fieldsMax = FIELDS_MAX.getOrDefault(type, Integer.MAX_VALUE);
            if (keyType != null || type == Properties.class || type == Footer.class) {
                this.place = Place.METADATA;
            } else {
                this.place = FrameBody.class.isAssignableFrom(type) ? Place.FRAME : Place.BODY;
            }
        }

        @Override
        public T readValue() {
            return create(value(place, 0));
        }

        /** Artemis finds the body by skipping the application properties, and must find it even if they are malformed. */
        @Override
        public void skipValue() {
            var start = getBuffer().position();
            try {
                skip(place == Place.METADATA);
            } catch (RuntimeException e) {
                getBuffer().position(start);
                skip(false);
            }
        }

        T create(@Nullable Object content) {
            if (content instanceof List<?> fields && fields.size() > fieldsMax) {
                throw malformed("has " + fields.size() + " fields; allowed: up to " + fieldsMax);
            }
            if (keyType != null && content instanceof Map<?, ?> map) {
                for (var key : map.keySet()) {
                    if (!keyType.isInstance(key)) {
                        return create(withStringKeys(map));
                    }
                }
            }
            try {
                // Proton cannot encode a section whose map is null.
                return constructor.newInstance(keyType != null && content == null ? new LinkedHashMap<>() : content);
            } catch (RuntimeException e) {
                throw malformed("has a value of the wrong type: " + e.getMessage());
            }
        }

        /** Some clients name properties with symbols or numbers, although the specification requires strings. */
        private Map<?, ?> withStringKeys(Map<?, ?> map) {
            if (keyType != String.class) {
                throw malformed("has a key that is not a symbol");
            }
            var renamed = new LinkedHashMap<String, @Nullable Object>();
            map.forEach((key, value) -> renamed.put(AmqpText.of(key), value));
            return renamed;
        }

        private DecodeException malformed(String fault) {
            return new DecodeException(getTypeClass().getSimpleName() + " " + fault);
        }
    }
}
