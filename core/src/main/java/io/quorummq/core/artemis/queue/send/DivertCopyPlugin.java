/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.Routing;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.postoffice.impl.DivertBinding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Divert;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.DivertImpl;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBindingPlugin;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPLargeMessage;
import org.jspecify.annotations.Nullable;

/**
 * Makes Artemis' diverts copy messages with {@link MessageCopier} and route them with the {@link MessageRouter}. Artemis has no
 * hook for the copy that a divert makes.
 */
public record DivertCopyPlugin(ActiveMQServer server) implements ActiveMQServerBindingPlugin {
    @Override
    public void beforeAddBinding(Binding binding) {
        if (binding instanceof DivertBinding bound && bound.getDivert() instanceof DivertImpl divert) {
            ArtemisFields.BINDING_DIVERT.set(bound, proxy(Divert.class, (proxy, method, arguments) -> {
                // Only the methods that route have these parameters.
                if (arguments == null
                        || !(arguments[0] instanceof Message message)
                        || !(arguments[1] instanceof RoutingContext context)) {
                    return invoke(method, divert, arguments);
                }
                // A divert to the message's own address routes it without a copy.
                if (message.isLargeMessage() && !forwardsTo(divert, context.getAddress(message))) {
                    MessageCopier.requireSpace(message);
                    arguments[0] = message instanceof AMQPLargeMessage ? withCopier(message) : message;
                }
                return invoke(
                        method, withRouter(divert, MessageRouter.of(server).routingOf(message, context)), arguments);
            }));
        }
    }

    /** Returns an equal divert for one message. Routing a copy is all that a divert asks of its post office. */
    private Divert withRouter(Divert divert, Routing original) {
        var router = proxy(PostOffice.class, (proxy, route, arguments) -> {
            MessageRouter.of(server)
                    .routeCopy(original, divert, Origin.DIVERT, (Message) arguments[0], (RoutingContext) arguments[1]);
            return RoutingStatus.OK;
        });
        return new DivertImpl(
                divert.getUniqueName(),
                divert.getAddress(),
                divert.getForwardAddress(),
                divert.getRoutingName(),
                divert.isExclusive(),
                divert.getFilter(),
                divert.getTransformer(),
                router,
                server.getStorageManager(),
                divert.getRoutingType());
    }

    private static boolean forwardsTo(Divert divert, SimpleString address) {
        return Stream.of(divert.getForwardAddress().toString().split(","))
                .anyMatch(target -> target.strip().equals(address.toString()));
    }

    private static Message withCopier(Message original) {
        return proxy(
                Message.class,
                (proxy, method, arguments) -> method.getName().equals("copy") && arguments != null
                        ? MessageCopier.copy(original, (long) arguments[0])
                        : invoke(method, original, arguments));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object invoke(Method method, Object target, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
