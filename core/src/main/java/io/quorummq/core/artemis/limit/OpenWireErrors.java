/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.ErrorTexts;
import io.quorummq.core.artemis.message.OpenWire;
import java.util.Optional;
import javax.transaction.xa.XAException;
import org.apache.activemq.artemis.api.core.BaseInterceptor;

/** Turns exceeded limits and XA errors into the exceptions that OpenWire clients know. */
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
        if (!(response.getMethod("getException").invoke(command) instanceof Throwable error)) {
            return;
        }
        var setter = response.getMethod("setException", Throwable.class);
        if ((error instanceof IllegalStateException ? error.getCause() : error) instanceof XAException xa) {
            // Only the class and the text reach the client, which looks for this marker.
            setter.invoke(command, new XAException(xa.getMessage() + " xaErrorCode:" + xa.errorCode));
        } else if (ErrorTexts.isResourceLimit(error)) {
            var translated = Class.forName("javax.jms.ResourceAllocationException")
                    .getConstructor(String.class)
                    .newInstance(error.getMessage());
            setter.invoke(command, translated);
        }
    }
}
