/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.limit.ResourceLimit;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.core.exception.ActiveMQXAException;

/** Turns an exceeded limit into the {@code ResourceAllocationException} that OpenWire clients know. */
public final class OpenWireErrors {
    private static final String INTERCEPTOR = "org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor";

    private final Class<?> response;

    private OpenWireErrors(Class<?> response) {
        this.response = response;
    }

    /**
     * Returns an interceptor for outgoing commands, or empty if OpenWire is not installed. It is a proxy, because this
     * module does not depend on the OpenWire classes.
     */
    public static Optional<BaseInterceptor<?>> interceptor() {
        try {
            var type = Class.forName(INTERCEPTOR);
            var errors = new OpenWireErrors(Class.forName("org.apache.activemq.command.ExceptionResponse"));
            return Optional.of((BaseInterceptor<?>)
                    Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, errors::invoke));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private Object invoke(Object proxy, Method method, Object[] arguments) throws ReflectiveOperationException {
        return switch (method.getName()) {
            case "intercept" -> {
                if (response.isInstance(arguments[0])) {
                    translate(arguments[0]);
                }
                yield true;
            }
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> getClass().getSimpleName();
        };
    }

    private void translate(Object command) throws ReflectiveOperationException {
        if (response.getMethod("getException").invoke(command) instanceof Throwable error
                && !(error instanceof ActiveMQXAException)
                && String.valueOf(error.getMessage()).startsWith(ResourceLimit.ERROR_PREFIX)) {
            var translated = Class.forName("javax.jms.ResourceAllocationException")
                    .getConstructor(String.class)
                    .newInstance(error.getMessage());
            response.getMethod("setException", Throwable.class).invoke(command, translated);
        }
    }
}
