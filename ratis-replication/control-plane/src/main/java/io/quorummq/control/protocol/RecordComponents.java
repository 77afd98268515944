/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.lang.reflect.RecordComponent;
import org.jspecify.annotations.Nullable;

/**
 * The rules for record components that requests and responses share.
 */
final class RecordComponents {
    private RecordComponents() {}

    /** Returns the name of a component in JSON, which for {@code isReady} is {@code ready}. */
    static String memberName(String component) {
        return component.length() > 2 && component.startsWith("is") && Character.isUpperCase(component.charAt(2))
                ? Character.toLowerCase(component.charAt(2)) + component.substring(3)
                : component;
    }

    static boolean isNullable(RecordComponent component) {
        return component.getAnnotatedType().isAnnotationPresent(Nullable.class);
    }

    static @Nullable Object valueOf(RecordComponent component, Record owner) {
        try {
            var accessor = component.getAccessor();
            accessor.setAccessible(true);
            return accessor.invoke(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + component + " of " + owner.getClass(), e);
        }
    }
}
