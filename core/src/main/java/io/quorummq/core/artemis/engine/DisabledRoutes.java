/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.artemis.message.selector.StoredFilter;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.queue.UnreadableKind;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.ActiveMQInvalidFilterExpressionException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.BridgeConfiguration;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Divert;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the stored queue filters, diverts and bridges that the engine cannot read until they are deleted. It rejects the
 * sends that would be lost without a queue's filter, or that would bypass an exclusive divert without its filter.
 */
final class DisabledRoutes implements EnginePart, SendStep, ActiveMQServerQueuePlugin {
    private static final String QUEUE = "queue";
    private static final String DIVERT = "divert";
    private static final String BRIDGE = "bridge";

    private final ActiveMQServer server;
    private final UnreadableItems unreadable;

    /** The address that each route blocks. */
    private final Map<Route, SimpleString> blocked = new ConcurrentHashMap<>();

    DisabledRoutes(ActiveMQServer server, UnreadableItems unreadable) {
        this.server = server;
        this.unreadable = unreadable;
    }

    /** A subscription blocks nothing, because its topic must keep serving the others. */
    void disableFilter(QueueConfiguration queue, Throwable failure) {
        var name = queue.getName().toString();
        unreadable.report(UnreadableKind.FILTER, name, QUEUE, failure.toString());
        if (queue.getRoutingType() == RoutingType.ANYCAST) {
            blocked.put(new Route(QUEUE, name), queue.getAddress());
        }
    }

    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        forgetFilter(queue);
    }

    /**
     * Returns whether a queue takes a message for which its filter has failed. A subscription does, because the publish
     * is confirmed. It is paused, so that its consumers get no message that the filter might exclude.
     */
    boolean takesUnfiltered(SimpleString name) {
        var queue = server.locateQueue(name);
        if (queue == null || queue.getRoutingType() == RoutingType.ANYCAST) {
            return false;
        }
        if (!queue.isPersistedPause()) {
            queue.pause();
            // Storing the pause blocks the thread.
            queue.getExecutor().execute(() -> {
                if (!queue.isPersistedPause()) {
                    queue.pause(true);
                }
            });
        }
        return true;
    }

    /** Updates a queue. Artemis parses the old filter again, so an unreadable one is replaced first. */
    @Nullable
    Queue update(QueueConfiguration changed, Callable<Queue> update) throws Exception {
        var queue = server.locateQueue(changed.getName());
        if (queue == null || !(queue.getFilter() instanceof StoredFilter stored)) {
            return update.call();
        }
        if (changed.getFilterString() != null) {
            queue.setFilter(stored.withParsableText());
        }
        try {
            return update.call();
        } finally {
            if (queue.getFilter() instanceof StoredFilter) {
                queue.setFilter(stored);
            } else {
                forgetFilter(queue);
            }
        }
    }

    private void forgetFilter(Queue queue) {
        forget(UnreadableKind.FILTER, QUEUE, queue.getName().toString());
    }

    /** Deploys a divert, and reports a failure if it is the stored one. Artemis only logs that failure. */
    @SuppressWarnings("ReferenceEquality") // An equal divert from a client or from broker.xml is not the stored one.
    @Nullable
    Divert deploy(DivertConfiguration divert, Callable<Divert> deployment) throws Exception {
        try {
            var deployed = deployment.call();
            if (deployed != null) {
                forget(UnreadableKind.RECORD, DIVERT, divert.getName());
            }
            return deployed;
        } catch (Exception | LinkageError e) {
            if (server.getStorageManager().recoverDivertConfigurations().stream()
                    .noneMatch(stored -> stored.getDivertConfiguration() == divert)) {
                throw e;
            }
            unreadable.report(UnreadableKind.RECORD, divert.getName(), DIVERT, e.toString());
            if (divert.isExclusive() && e instanceof ActiveMQInvalidFilterExpressionException) {
                blocked.put(new Route(DIVERT, divert.getName()), SimpleString.of(divert.getAddress()));
            }
            return null;
        }
    }

    /** Deploys a bridge, and reports a failure if it is the stored one. Artemis would stop the engine. */
    @SuppressWarnings("ReferenceEquality") // As for a divert.
    boolean deploy(BridgeConfiguration bridge, Callable<Boolean> deployment) throws Exception {
        try {
            boolean isDeployed = deployment.call();
            if (isDeployed) {
                forget(UnreadableKind.RECORD, BRIDGE, bridge.getName());
            }
            return isDeployed;
        } catch (Exception | LinkageError e) {
            var stored = server.getStorageManager().recoverBridgeConfigurations().stream()
                    .filter(one -> one.getBridgeConfiguration() == bridge)
                    .findAny();
            if (stored.isEmpty()) {
                throw e;
            }
            unreadable.report(UnreadableKind.RECORD, stored.get().getName(), BRIDGE, e.toString());
            return false;
        }
    }

    /** Deletes a divert if it is disabled, and returns whether it was. Artemis deletes only deployed ones. */
    boolean deleteDivert(String name) throws Exception {
        var wasDisabled = forget(UnreadableKind.RECORD, DIVERT, name);
        if (wasDisabled) {
            server.getStorageManager().deleteDivertConfiguration(name);
        }
        return wasDisabled;
    }

    /** Deletes a bridge if it is disabled. */
    void deleteBridge(String name) throws Exception {
        if (forget(UnreadableKind.RECORD, BRIDGE, name)) {
            server.getStorageManager().deleteBridgeConfiguration(name);
        }
    }

    private boolean forget(UnreadableKind kind, String type, String name) {
        blocked.remove(new Route(type, name));
        return unreadable.clear(kind, name, type);
    }

    @Override
    public void beforeStore(Message message, RoutingContext context) throws SendRejectedException {
        if (blocked.isEmpty()) {
            return;
        }
        var address = CompositeAddress.extractAddressName(context.getAddress(message));
        var isLost = context.getQueueCount() == 0 && context.getRoutingType() != RoutingType.MULTICAST;
        for (var entry : blocked.entrySet()) {
            var route = entry.getKey();
            if (entry.getValue().equals(address) && (isLost || route.type().equals(DIVERT))) {
                throw new SendRejectedException("the stored filter of " + route.type() + " " + route.name()
                        + " cannot be read: delete that " + route.type() + " and create it again");
            }
        }
    }

    private record Route(String type, String name) {}
}
