/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The types that a message property can have. They are those of JMS, and bytes. */
public enum PropertyType {
    STRING(String.class),
    BOOLEAN(Boolean.class),
    BYTE(Byte.class),
    SHORT(Short.class),
    INT(Integer.class),
    LONG(Long.class),
    FLOAT(Float.class),
    DOUBLE(Double.class),
    /** Bytes, which are represented by their Base64 encoding. */
    BINARY(String.class);

    private final Class<?> representation;

    PropertyType(Class<?> representation) {
        this.representation = representation;
    }

    /** Returns the type with the given {@link #label}. */
    public static Optional<PropertyType> withLabel(String label) {
        return Arrays.stream(values())
                .filter(type -> type.label().equals(label))
                .findFirst();
    }

    /** Returns the name that the APIs use, such as {@code long}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    boolean isRepresentedBy(Object value) {
        return representation.isInstance(value);
    }
}
