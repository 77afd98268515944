/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.UnstoredMessages;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.management.ResourceNames;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a new wildcard subscription the history of each retroactive address that it matches. Artemis would keep a history for
 * the wildcard itself, with a divert that fails every send to those addresses. Also keeps the histories of those addresses usable.
 */
final class RetroactiveWildcards implements EnginePart, SendStep, ActiveMQServerQueuePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(RetroactiveWildcards.class);

    private final ActiveMQServer server;

    /** The retroactive addresses, keyed by the names of their diverts. */
    private final Map<String, SimpleString> addresses = new ConcurrentHashMap<>();

    RetroactiveWildcards(ActiveMQServer server) {
        this.server = server;
    }

    /** Returns whether the divert is to be deployed. */
    boolean admits(DivertConfiguration divert) {
        if (isForWildcard(divert)) {
            return false;
        }
        if (isRetroactive(divert)) {
            addresses.put(divert.getName(), SimpleString.of(divert.getAddress()));
        }
        return true;
    }

    void forgetDivert(SimpleString name) {
        addresses.remove(name.toString());
    }

    /** Deletes the diverts and histories that Artemis has stored for wildcards, and creates the missing histories. */
    @Override
    public void load() {
        for (var stored : server.getStorageManager().recoverDivertConfigurations()) {
            var divert = stored.getDivertConfiguration();
            try {
                if (isForWildcard(divert)) {
                    delete(divert);
                }
            } catch (Exception e) {
                LOG.warn("Failed to delete the unused divert {}. The next start will retry.", divert.getName(), e);
            }
        }
        for (var address : addresses.values()) {
            try {
                createHistoryIfMissing(address);
            } catch (Exception e) {
                LOG.warn("Failed to create the history of {}. The next start will retry.", address, e);
            }
        }
    }

    /** Artemis gives an address that is older than its setting only the divert, whose copies would become dead letters. */
    private void createHistoryIfMissing(SimpleString address) throws Exception {
        var count = server.getAddressSettingsRepository()
                .getMatch(address.toString())
                .getRetroactiveMessageCount();
        var history =
                ResourceNames.getRetroactiveResourceAddressName(server.getInternalNamingPrefix(), delimiter(), address);
        for (var type : RoutingType.values()) {
            if (count > 0 && server.locateQueue(historyOf(address, type)) == null) {
                server.addAddressInfo(new AddressInfo(history, EnumSet.allOf(RoutingType.class)));
                server.createQueue(QueueConfiguration.of(historyOf(address, type))
                        .setAddress(history)
                        .setRoutingType(type)
                        .setMaxConsumers(0)
                        .setRingSize(count));
            }
        }
    }

    private void delete(DivertConfiguration divert) throws Exception {
        for (var type : RoutingType.values()) {
            var history = historyOf(SimpleString.of(divert.getAddress()), type);
            if (server.locateQueue(history) != null) {
                server.destroyQueue(history);
            }
        }
        server.getStorageManager().deleteDivertConfiguration(divert.getName());
    }

    /** Artemis cannot be kept from creating the history of a wildcard, so that stays empty. */
    @Override
    public void beforeCreateQueue(QueueConfiguration queue) {
        if (isHistory(queue.getAddress()) && isWild(queue.getAddress())) {
            queue.setFilterString(Filter.GENERIC_IGNORED_FILTER);
        }
    }

    @Override
    public void afterCreateQueue(Queue queue) {
        if (!isWild(queue.getAddress()) || isHistory(queue.getAddress())) {
            return;
        }
        for (var address : addresses.values()) {
            var history = server.locateQueue(historyOf(address, queue.getRoutingType()));
            if (history != null
                    && (queue.getRoutingType() != RoutingType.MULTICAST || isTopic(address))
                    && QueueAddress.bindingsOf(server, address).stream()
                            .anyMatch(binding -> binding.getUniqueName().equals(queue.getName()))) {
                try (var messages = history.browserIterator()) {
                    messages.forEachRemaining(ref -> copy(ref.getMessage(), address, queue));
                }
            }
        }
    }

    /** The multicast history of a dead-letter or expiry queue has the messages that came from topics. */
    private boolean isTopic(SimpleString address) {
        var info = server.getAddressInfo(address);
        return info != null
                && info.getRoutingTypes().contains(RoutingType.MULTICAST)
                && QueueAddress.targetsOf(server, address).stream()
                        .noneMatch(
                                binding -> binding.getBindable() instanceof Queue own && QueueAddress.isAutomatic(own));
    }

    private void copy(Message message, SimpleString address, Queue queue) {
        try {
            var copy = MessageCopier.copy(message, server.getStorageManager().generateID());
            MessageEncoding.updateAfterMove(copy.setAddress(address));
            if (queue.getFilter() == null || queue.getFilter().match(copy)) {
                MessageRouter.of(server).append(copy, List.of(queue), null);
            } else {
                UnstoredMessages.deleteBody(copy);
            }
        } catch (Exception e) {
            LOG.warn("Failed to copy an earlier message of {} to the new queue {}", address, queue.getName(), e);
        }
    }

    /**
     * Keeps the copy for a history from the subscribers of {@code #}, which get the original. The copy gets the original's address
     * back, because Artemis replays it as it was stored.
     */
    @Override
    public void beforeStore(Message message, RoutingContext context) {
        if (addresses.isEmpty() || !isHistory(context.getAddress(message))) {
            return;
        }
        var queues = MessageRouter.queuesOf(context);
        queues.removeIf(queue -> isWild(queue.getAddress()));
        context.setAddress(context.getAddress(message));
        context.clear().setReusable(false);
        queues.forEach(queue -> context.addQueue(queue.getAddress(), queue));
        MessageRouter.of(server)
                .routingOf(message, context)
                .diverts()
                .filter(divert -> isHistory(divert.getUniqueName()))
                .findAny()
                .ifPresent(divert -> MessageEncoding.updateAfterMove(message.setAddress(divert.getAddress())));
    }

    private boolean isForWildcard(DivertConfiguration divert) {
        return isRetroactive(divert) && isWild(SimpleString.of(divert.getAddress()));
    }

    private boolean isRetroactive(DivertConfiguration divert) {
        return divert.getName() != null && divert.getAddress() != null && isHistory(SimpleString.of(divert.getName()));
    }

    private boolean isHistory(SimpleString name) {
        return ResourceNames.isRetroactiveResource(server.getInternalNamingPrefix(), name);
    }

    private boolean isWild(SimpleString address) {
        var syntax = server.getConfiguration().getWildcardConfiguration();
        return syntax.isRoutingEnabled() && syntax.isWild(address);
    }

    private SimpleString historyOf(SimpleString address, RoutingType type) {
        return ResourceNames.getRetroactiveResourceQueueName(
                server.getInternalNamingPrefix(), delimiter(), address, type);
    }

    private String delimiter() {
        return server.getConfiguration().getWildcardConfiguration().getDelimiterString();
    }
}
