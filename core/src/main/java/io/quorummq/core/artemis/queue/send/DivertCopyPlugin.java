/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.Routing;
import io.quorummq.core.reflect.Proxies;
import java.time.Duration;
import java.util.concurrent.Executor;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Artemis' diverts copy messages with {@link MessageCopier} and route them with the {@link MessageRouter}. Artemis has no
 * hook for the copy that a divert makes.
 */
public record DivertCopyPlugin(ActiveMQServer server) implements ActiveMQServerBindingPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(DivertCopyPlugin.class);
    private static final LogLimiter WARNINGS = new LogLimiter(Duration.ofMinutes(1), System::nanoTime);

    @Override
    public void beforeAddBinding(Binding binding) {
        if (binding instanceof DivertBinding bound && bound.getDivert() instanceof DivertImpl divert) {
            var notifications = server.getExecutorFactory().getExecutor();
            ArtemisFields.BINDING_DIVERT.set(bound, Proxies.of(Divert.class, (proxy, method, arguments) -> {
                // Only the methods that route have these parameters.
                if (arguments == null
                        || !(arguments[0] instanceof Message message)
                        || !(arguments[1] instanceof RoutingContext context)) {
                    return Proxies.forward(method, divert, arguments);
                }
                // A divert to the message's own address routes it without a copy.
                if (message.isLargeMessage() && !forwardsTo(divert, context.getAddress(message))) {
                    MessageCopier.requireSpace(message);
                    arguments[0] = message instanceof AMQPLargeMessage ? withCopier(message) : message;
                }
                return Proxies.forward(
                        method,
                        withRouter(divert, MessageRouter.of(server).routingOf(message, context), notifications),
                        arguments);
            }));
        }
    }

    /** Returns an equal divert for one message. Routing a copy is all that a divert asks of its post office. */
    private Divert withRouter(Divert divert, Routing original, Executor notifications) {
        var router = Proxies.of(PostOffice.class, (proxy, route, arguments) -> {
            var copy = (Message) arguments[0];
            var context = (RoutingContext) arguments[1];
            if (Thread.holdsLock(server.getPostOffice().getNotificationLock())) {
                // The routing may need the post office's monitor, which comes before this lock.
                notifications.execute(() -> routeNotification(divert, copy, context));
            } else {
                MessageRouter.of(server).routeCopy(original, divert, Origin.DIVERT, copy, context);
            }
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

    private void routeNotification(Divert divert, Message copy, RoutingContext context) {
        try {
            if (server.isActive()) {
                MessageRouter.of(server).routeNotification(copy, context);
            }
        } catch (Exception e) {
            if (WARNINGS.allows()) {
                LOG.warn(
                        "Divert {}: failed to route a notification to {}, so it is discarded: {}",
                        divert.getUniqueName(),
                        copy.getAddress(),
                        e.toString());
            }
        }
    }

    private static boolean forwardsTo(Divert divert, SimpleString address) {
        return Stream.of(divert.getForwardAddress().toString().split(","))
                .anyMatch(target -> target.strip().equals(address.toString()));
    }

    private static Message withCopier(Message original) {
        return Proxies.of(
                Message.class,
                (proxy, method, arguments) -> method.getName().equals("copy") && arguments != null
                        ? MessageCopier.copy(original, (long) arguments[0])
                        : Proxies.forward(method, original, arguments));
    }
}
