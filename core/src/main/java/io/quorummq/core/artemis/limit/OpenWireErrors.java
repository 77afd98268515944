/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.ErrorTexts;
import io.quorummq.core.artemis.message.OpenWire;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.core.exception.ActiveMQXAException;

/** Turns an exceeded limit into the {@code ResourceAllocationException} that OpenWire clients know. */
public final class OpenWireErrors {
    private OpenWireErrors() {}

    /** Returns an interceptor for outgoing commands, or empty if OpenWire is not installed. */
    public static Optional<BaseInterceptor<?>> interceptor() {
        return OpenWire.interceptor((command, connection) -> {
            if (command.getClass().getSimpleName().equals("ExceptionResponse")) {
                translate(command);
            }
            return true;
        });
    }

    private static void translate(Object command) throws ReflectiveOperationException {
        var response = command.getClass();
        if (response.getMethod("getException").invoke(command) instanceof Throwable error
                && !(error instanceof ActiveMQXAException)
                && ErrorTexts.isResourceLimit(error)) {
            var translated = Class.forName("javax.jms.ResourceAllocationException")
                    .getConstructor(String.class)
                    .newInstance(error.getMessage());
            response.getMethod("setException", Throwable.class).invoke(command, translated);
        }
    }
}
