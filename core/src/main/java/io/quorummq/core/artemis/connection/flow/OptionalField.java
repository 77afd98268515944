/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.flow;

import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/**
 * Provides reflective access to a field in one of Artemis' optional protocol modules, which this module is not compiled
 * against.
 */
final class OptionalField {
    private final Field field;

    /** Finds the field with the given name in the class or one of its superclasses. */
    OptionalField(Class<?> type, String name) {
        field = find(type, name);
        field.setAccessible(true);
    }

    private static Field find(Class<?> type, String name) {
        try {
            return type.getDeclaredField(name);
        } catch (NoSuchFieldException e) {
            if (type.getSuperclass() == null) {
                throw new IllegalStateException(
                        "This version of Artemis has no field " + name + ", which flow control needs", e);
            }
            return find(type.getSuperclass(), name);
        }
    }

    /** Looks up the field and reads it. Too slow to be called for every message. */
    static @Nullable Object read(@Nullable Object owner, String name) {
        return owner == null ? null : new OptionalField(owner.getClass(), name).get(owner);
    }

    @Nullable
    Object get(Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    void set(Object owner, Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
