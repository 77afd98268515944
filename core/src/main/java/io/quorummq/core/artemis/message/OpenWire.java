/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.UUID;
import org.apache.activemq.artemis.api.core.BaseInterceptor;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** Constants and interceptors for OpenWire, the protocol of ActiveMQ Classic. */
public final class OpenWire {
    /**
     * The protocol name that acceptors and connections use. Artemis defines this constant in a module that this one
     * does not depend on.
     */
    public static final String PROTOCOL = "OPENWIRE";

    /** The prefix of the addresses on which the broker notifies clients of events. */
    public static final String ADVISORY_PREFIX = "ActiveMQ.Advisory.";

    /** The property in which Artemis stores the id that an OpenWire producer gave a message. */
    public static final String MESSAGE_ID = "__HDR_MESSAGE_ID";

    /** The property with which Artemis remembers to compress a body for OpenWire consumers. */
    public static final String COMPRESSED = "__HDR_COMPRESSED";

    /** Larger bodies that arrive in one frame are converted straight into a file. */
    public static final int INLINE_BODY_BYTES_MAX = 512 << 10;

    /**
     * The property that carries a large body past Artemis' converter. Its name is random, because a client that set it would
     * bypass the validation.
     */
    public static final SimpleString RAW_BODY = SimpleString.of("QMQ_BODY_" + UUID.randomUUID());

    private static final String INTERCEPTOR = "org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor";

    private OpenWire() {}

    /** Returns whether this is an OpenWire interceptor that a user has installed. */
    public static boolean isUserInterceptor(Object interceptor) {
        try {
            return !Proxy.isProxyClass(interceptor.getClass())
                    && Class.forName(INTERCEPTOR).isInstance(interceptor);
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** Returns a proxy that implements Artemis' OpenWire interceptor, or empty if OpenWire is not installed. */
    @SuppressWarnings("ReferenceEquality")
    public static Optional<BaseInterceptor<?>> interceptor(CommandInterceptor interceptor) {
        try {
            var type = Class.forName(INTERCEPTOR);
            return Optional.of((BaseInterceptor<?>) Proxy.newProxyInstance(
                    type.getClassLoader(),
                    new Class<?>[] {type},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "intercept" -> interceptor.intercept(arguments[0], (RemotingConnection) arguments[1]);
                        case "equals" -> proxy == arguments[0];
                        case "hashCode" -> System.identityHashCode(proxy);
                        default -> interceptor.toString();
                    }));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    /** Calls a method without parameters, because this module does not depend on the OpenWire classes. */
    public static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }

    /** Responds to a command with an exception of the named class. */
    public static void sendError(RemotingConnection connection, int command, String exception, String reason)
            throws ReflectiveOperationException {
        var error = Class.forName(exception).getConstructor(String.class).newInstance(reason);
        var type = Class.forName("org.apache.activemq.command.ExceptionResponse");
        var response = type.getConstructor(Throwable.class).newInstance(error);
        type.getMethod("setCorrelationId", int.class).invoke(response, command);
        connection
                .getClass()
                .getMethod("physicalSend", Class.forName("org.apache.activemq.command.Command"))
                .invoke(connection, response);
    }

    /** Sees each command, and returns whether Artemis is to process it. */
    public interface CommandInterceptor {
        boolean intercept(Object command, RemotingConnection connection) throws ReflectiveOperationException;
    }
}
