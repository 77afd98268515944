/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.part;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/** A field of a library for which it offers no other way; a version that lacks it is noticed when the class that needs it is loaded. */
public final class PrivateField {
    private PrivateField() {}

    public static VarHandle of(Class<?> owner, String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup()).findVarHandle(owner, name, type);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(owner.getName() + " has no field " + name, e);
        }
    }
}
