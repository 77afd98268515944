/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import java.util.Base64;

/**
 * The typed value of a message property.
 *
 * @param value a string, or the boxed Java value of the type; for {@link PropertyType#BINARY}, the bytes in Base64
 */
public record PropertyValue(PropertyType type, Object value) {
    /** The maximum length of a property name that API callers can send and receive. */
    public static final int NAME_BYTES_MAX = 256;

    /** Rejects a value that does not belong to the type. */
    public PropertyValue {
        if (!type.isRepresentedBy(value)) {
            throw new IllegalArgumentException(
                    "a property of type " + type.label() + " cannot hold a " + value.getClass());
        }
    }

    /** Wraps a boxed primitive or a byte array. Any other value, such as a character, becomes a string. */
    public static PropertyValue of(Object value) {
        if (value instanceof byte[] bytes) {
            return new PropertyValue(PropertyType.BINARY, Base64.getEncoder().encodeToString(bytes));
        }
        for (var type : PropertyType.values()) {
            if (type.isRepresentedBy(value)) {
                return new PropertyValue(type, value);
            }
        }
        return new PropertyValue(PropertyType.STRING, value.toString());
    }

    /** Returns the value as {@link #of} takes it, which is a byte array for a binary value. */
    public Object unwrapped() {
        return type == PropertyType.BINARY ? Base64.getDecoder().decode(text()) : value;
    }

    /** Returns the value as text, for example for a header. A binary value is in Base64. */
    public String text() {
        return value.toString();
    }

    /** Returns the number of bytes that the value counts toward the size of a message. */
    public int size() {
        return switch (type) {
            case STRING -> MessageSize.ofText(text());
            case BINARY -> MessageSize.ofBase64(text());
            case BOOLEAN, BYTE -> Byte.BYTES;
            case SHORT -> Short.BYTES;
            case INT, FLOAT -> Integer.BYTES;
            case LONG, DOUBLE -> Long.BYTES;
        };
    }
}
