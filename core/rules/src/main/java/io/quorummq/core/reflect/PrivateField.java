/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.reflect;

import io.quorummq.core.ConfigurationException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;

/**
 * A private field of a library that offers no alternative. All such fields are constants of {@code ArtemisFields},
 * {@code OpenWireFields} and {@code RatisFields}, which a node {@linkplain #resolveAll resolves} before it starts.
 */
public record PrivateField(Field field) {
    private static final String UNSUPPORTED = "; use the library versions that are shipped with QuorumMQ";

    /**
     * Looks up the fields that a class has as constants.
     *
     * @throws ConfigurationException if a library lacks one of them
     */
    public static void resolveAll(Class<?> constants) {
        try {
            Class.forName(constants.getName(), true, constants.getClassLoader());
        } catch (ClassNotFoundException | LinkageError e) {
            throw e.getCause() instanceof ConfigurationException missing
                    ? missing
                    : new ConfigurationException("failed to load a library class (" + e + ")" + UNSUPPORTED, e);
        }
    }

    /** Returns a handle, which is as fast as direct access but cannot set a final field. */
    public static VarHandle handle(Class<?> owner, String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup()).findVarHandle(owner, name, type);
        } catch (ReflectiveOperationException e) {
            throw missing(owner, name, e);
        }
    }

    /** Returns a field that must be set although it is final, or whose type is not public. */
    public static PrivateField named(Class<?> owner, String name) {
        try {
            var field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return new PrivateField(field);
        } catch (NoSuchFieldException e) {
            throw missing(owner, name, e);
        }
    }

    /** Returns a class that is not public. */
    public static Class<?> type(String name) {
        try {
            return Class.forName(name, false, PrivateField.class.getClassLoader());
        } catch (ClassNotFoundException absent) {
            throw new ConfigurationException("library class " + name + " is missing" + UNSUPPORTED, absent);
        }
    }

    private static ConfigurationException missing(Class<?> owner, String name, Exception cause) {
        return new ConfigurationException(
                "library class " + owner.getName() + " has no field " + name + UNSUPPORTED, cause);
    }

    public boolean existsIn(Object candidate) {
        return field.getDeclaringClass().isInstance(candidate);
    }

    public Object get(Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("Failed to read " + field + UNSUPPORTED, e);
        }
    }

    /** Sets the field. If it is final, no other thread may be using the owner yet. */
    public void set(Object owner, Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("Failed to set " + field + UNSUPPORTED, e);
        }
    }
}
