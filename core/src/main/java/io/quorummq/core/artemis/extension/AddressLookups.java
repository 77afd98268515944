/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import io.quorummq.core.reflect.Proxies;
import java.lang.reflect.InvocationHandler;
import org.apache.activemq.artemis.core.postoffice.AddressManager;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.jspecify.annotations.Nullable;

/** Intercepts the post office's lookups of addresses and bindings, for which Artemis has no extension point. */
public final class AddressLookups {
    private AddressLookups() {}

    /** Runs before each call of the post office's {@link AddressManager}. */
    public interface Interceptor {
        /**
         * Returns the result of the call, or null to let the call proceed.
         *
         * @param subject the first argument, or null if there is none
         */
        @Nullable
        Object before(String method, @Nullable Object subject);
    }

    /** Adds an interceptor, which runs before those that were added earlier. */
    public static void intercept(PostOffice postOffice, Interceptor interceptor) {
        var next = postOffice.getAddressManager();
        InvocationHandler lookup = (proxy, method, arguments) -> {
            var result = interceptor.before(method.getName(), arguments == null ? null : arguments[0]);
            return result != null ? result : Proxies.forward(method, next, arguments);
        };
        ArtemisFields.ADDRESS_MANAGER.set(postOffice, Proxies.of(AddressManager.class, lookup));
    }
}
