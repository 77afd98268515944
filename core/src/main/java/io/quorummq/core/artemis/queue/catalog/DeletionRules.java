/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.message.OpenWire;
import java.util.Collection;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerAddressPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.protocol.amqp.broker.ProtonProtocolManagerFactory;

/**
 * Prevents clients of any protocol from deleting the queues and addresses that {@code broker.xml} relies on, such as
 * its dead-letter queue, and from deleting a queue as if it were a subscription.
 */
public final class DeletionRules implements ActiveMQServerQueuePlugin, ActiveMQServerAddressPlugin {
    /** Follows the name of a queue that a client has tried to delete as if it were a subscription. */
    private static final String NO_SUBSCRIPTION = " is a queue, not a subscription, so unsubscribing cannot delete it";

    private final ActiveMQServer server;

    public DeletionRules(ActiveMQServer server) {
        this.server = server;
    }

    /**
     * Returns whether the arguments indicate that Artemis is auto-deleting an unused, auto-created queue, which is
     * allowed.
     */
    public static boolean isAutoDelete(Queue queue, boolean checkConsumerCount, boolean autoDeleteAddress) {
        return queue.isSwept() && checkConsumerCount && !autoDeleteAddress;
    }

    @Override
    public void beforeDestroyQueue(
            Queue queue,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress)
            throws ActiveMQException {
        if (queue.isTemporary() || isAutoDelete(queue, checkConsumerCount, autoDeleteAddress)) {
            return;
        }
        if (canDeleteOnlySubscriptions(session)) {
            requireSubscription(queue);
        }
        var use = dependentSetting(queue);
        if (use.isPresent()) {
            throw new ActiveMQException(
                    "queue " + queue.getName() + " cannot be deleted while it is the " + use.get() + " of broker.xml",
                    ActiveMQExceptionType.ILLEGAL_STATE);
        }
    }

    /** Rejects a CMQ request to delete a queue that {@code broker.xml} depends on, with error 4000/10750. */
    public void requireUnused(Queue queue) {
        dependentSetting(queue).ifPresent(use -> {
            throw CmqError.DEAD_LETTER_TARGET_IN_USE.because(
                    "queueName", queue.getName(), "a queue that is not the " + use + " of broker.xml");
        });
    }

    /** Deletes a queue for an API caller, unless {@link #requireUnused} objects. A topic outlives its last queue. */
    public void deleteUnused(Queue queue) throws Exception {
        requireUnused(queue);
        var address = server.getAddressInfo(queue.getAddress());
        var isTopic = address != null && address.getRoutingTypes().contains(RoutingType.MULTICAST);
        server.destroyQueue(queue.getName(), null, false, true, !isTopic);
    }

    /** Rejects an attempt to delete an anycast queue as if it were a subscription with the same name. */
    private static void requireSubscription(Queue queue) throws ActiveMQException {
        if (queue.getRoutingType() == RoutingType.ANYCAST) {
            throw new ActiveMQException(queue.getName() + NO_SUBSCRIPTION, ActiveMQExceptionType.QUEUE_DOES_NOT_EXIST);
        }
    }

    /**
     * Protects addresses that {@code broker.xml} depends on. Management can remove an address together with its queues,
     * and then only this hook is called.
     */
    @Override
    public void beforeRemoveAddress(SimpleString address) throws ActiveMQException {
        var isBound = !bindingsOf(address).isEmpty();
        var use = isBound ? dependentSetting(address) : Optional.<String>empty();
        if (use.isPresent()) {
            throw new ActiveMQException(
                    "address " + address + " cannot be removed while it is the " + use.get() + " of broker.xml",
                    ActiveMQExceptionType.ILLEGAL_STATE);
        }
    }

    /**
     * Returns whether the client may delete only subscriptions. JMS and AMQP have no operation for deleting a queue,
     * but Artemis' clients treat any queue with a matching name as the subscription.
     */
    private boolean canDeleteOnlySubscriptions(SecurityAuth client) {
        return client instanceof ServerSession session
                && (ProtonProtocolManagerFactory.AMQP_PROTOCOL_NAME.equals(
                                session.getRemotingConnection().getProtocolName())
                        || OpenWire.PROTOCOL.equals(
                                session.getRemotingConnection().getProtocolName())
                        || isJmsSession(server, session));
    }

    /**
     * Returns whether the session belongs to Artemis' JMS client, which marks only the first session of its connection.
     */
    public static boolean isJmsSession(ActiveMQServer server, ServerSession session) {
        return isJmsConnection(server, session.getConnectionID());
    }

    /** Works like {@link #isJmsSession} for the ID of a connection. */
    public static boolean isJmsConnection(ActiveMQServer server, Object connection) {
        return server.getSessions(connection.toString()).stream()
                .anyMatch(any -> any.getMetaData(ClientSession.JMS_SESSION_IDENTIFIER_PROPERTY) != null);
    }

    /**
     * Returns the {@code broker.xml} setting that would be left without a queue if this queue were deleted. Expired
     * messages would then be lost, or a poison message would be redelivered forever.
     */
    public Optional<String> dependentSetting(Queue queue) {
        return dependentSetting(queue.getAddress()).filter(used -> isLast(queue));
    }

    private Optional<String> dependentSetting(SimpleString address) {
        return server.getAddressSettingsRepository().values().stream()
                .flatMap(settings -> referencingSetting(address, settings).stream())
                .findFirst();
    }

    private static Optional<String> referencingSetting(SimpleString address, AddressSettings settings) {
        if (address.equals(settings.getDeadLetterAddress()) && !settings.isAutoCreateDeadLetterResources()) {
            return Optional.of("dead-letter-address");
        }
        return address.equals(settings.getExpiryAddress()) && !settings.isAutoCreateExpiryResources()
                ? Optional.of("expiry-address")
                : Optional.empty();
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isLast(Queue queue) {
        return bindingsOf(queue.getAddress()).stream().allMatch(binding -> binding.getBindable() == queue);
    }

    private Collection<Binding> bindingsOf(SimpleString address) {
        try {
            return server.getPostOffice().getDirectBindings(address);
        } catch (Exception e) {
            throw new IllegalStateException("failed to look up the queues of address " + address, e);
        }
    }
}
