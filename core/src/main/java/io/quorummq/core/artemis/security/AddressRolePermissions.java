/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.credential.AddressRole;
import io.quorummq.core.credential.Credential;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.QueueConfigurationUtils;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.utils.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Defines the permissions of the {@link AddressRole}s. Besides sending or consuming, they allow what client libraries do
 * implicitly: auto-creation, and creating and deleting subscriptions.
 */
record AddressRolePermissions(Supplier<ActiveMQServer> server) {
    /** The names that client libraries give non-durable subscriptions, and AMQP's shared ones without a client ID. */
    private static final Pattern LIBRARY_NAME = Pattern.compile("nonDurable\\..*|.*:(global|shared-volatile)");

    /**
     * Returns whether an address role allows the operation. A new queue must also pass {@link #allowCreating}, because
     * Artemis does not say what kind of queue it checks.
     *
     * @param queue null for the management actions, so that they cannot create, change or delete queues
     */
    boolean allow(Credential user, CheckType permission, String address, @Nullable String queue) {
        return switch (permission) {
            case SEND -> has(user, AddressRole.SEND, address);
            case CONSUME, BROWSE -> has(user, AddressRole.CONSUME, address);
            case CREATE_ADDRESS -> uses(user, address) && settingsOf(address).isAutoCreateAddresses();
            case CREATE_DURABLE_QUEUE, CREATE_NON_DURABLE_QUEUE -> queue != null && uses(user, address);
            case DELETE_DURABLE_QUEUE, DELETE_NON_DURABLE_QUEUE ->
                has(user, AddressRole.CONSUME, address) && mayUnsubscribe(user, queue);
            case DELETE_ADDRESS -> has(user, AddressRole.CONSUME, address) && isAbandoned(address);
            default -> false;
        };
    }

    /** Returns whether the queue is a subscription of a consumer, or the plain queue that auto-creation gives an address. */
    boolean allowCreating(Credential user, QueueConfiguration queue) {
        var address = queue.getAddress().toString();
        var settings = settingsOf(address);
        var routing = Objects.requireNonNullElse(queue.getRoutingType(), settings.getDefaultQueueRoutingType());
        if (routing == RoutingType.MULTICAST) {
            return has(user, AddressRole.CONSUME, address) && maySubscribeAs(user, queue);
        }
        return uses(user, address)
                && settings.isAutoCreateQueues()
                && queue.getName().equals(queue.getAddress())
                && (queue.getFilterString() == null || queue.getFilterString().isEmpty())
                && attributesOf(queue, settings)
                        .equals(attributesOf(
                                QueueConfiguration.of(address).setAutoCreated(queue.isAutoCreated()), settings))
                && !wouldShareMessages(queue);
    }

    /** Subscriptions and queues share one namespace, so a name that a queue could need requires a role of its own. */
    private boolean maySubscribeAs(Credential user, QueueConfiguration queue) {
        var existing = server.get().locateQueue(queue.getName());
        var name = user.tenant().nameOf(queue.getName().toString());
        return (existing != null && existing.getAddress().equals(queue.getAddress()))
                || has(user, AddressRole.CONSUME, queue.getName().toString())
                // A pattern names the client ID as its user writes it.
                || has(user, AddressRole.CONSUME, queue.getName().toString().replace("\\.", "."))
                || UUID.isUUID(name)
                || LIBRARY_NAME.matcher(name).matches()
                // MQTT and virtual topics append the topic, as do some internal queues.
                || (name.endsWith("." + queue.getAddress()) && !name.startsWith("$"));
    }

    private static List<?> attributesOf(QueueConfiguration requested, AddressSettings settings) {
        var queue = QueueConfiguration.of(requested);
        QueueConfigurationUtils.applyDefaults(queue, settings);
        return Arrays.asList(
                queue.isDurable(),
                queue.isTemporary(),
                queue.isEnabled(),
                queue.getRingSize(),
                queue.isPurgeOnNoConsumers(),
                queue.isLastValue(),
                queue.getLastValueKey(),
                queue.isNonDestructive(),
                queue.getMaxConsumers(),
                queue.isExclusive(),
                queue.getConsumersBeforeDispatch(),
                queue.getDelayBeforeDispatch(),
                queue.isAutoDelete(),
                queue.getAutoDeleteDelay(),
                queue.getAutoDeleteMessageCount(),
                queue.getGroupBuckets(),
                queue.getGroupFirstKey(),
                queue.isGroupRebalance(),
                queue.isGroupRebalancePauseDispatch());
    }

    private boolean wouldShareMessages(QueueConfiguration queue) {
        var others = bindingsOf(queue.getAddress().toString());
        return server.get().locateQueue(queue.getName()) == null
                && others.stream()
                        .anyMatch(binding -> binding.getBindable() instanceof Queue other
                                && other.getRoutingType() == RoutingType.ANYCAST);
    }

    /** A sender has no use for a wildcard address, whose queue would collect the messages of others. */
    private boolean uses(Credential user, String address) {
        return has(user, AddressRole.CONSUME, address)
                || (has(user, AddressRole.SEND, address) && !patternOf(address).isWildcard());
    }

    private boolean has(Credential user, AddressRole kind, String address) {
        var tenant = user.tenant();
        return user.roles().stream()
                .flatMap(role -> kind.patternIn(role).stream())
                .anyMatch(pattern -> covers(tenant.addressOf(tenant.nameOf(pattern)), address));
    }

    private boolean covers(String pattern, String address) {
        return pattern.equals(address) || patternOf(pattern).covers(patternOf(address));
    }

    /** A shared non-durable subscription is deleted by its last consumer, who may not have created it. */
    private boolean mayUnsubscribe(Credential user, @Nullable String name) {
        var queue = name == null ? null : server.get().locateQueue(name);
        return queue != null
                && queue.getRoutingType() == RoutingType.MULTICAST
                && (!queue.isDurable() || SimpleString.of(user.userName()).equals(queue.getUser()));
    }

    /** Artemis deletes an auto-created address with its last subscription, in the name of the subscriber. */
    private boolean isAbandoned(String address) {
        var known = server.get().getAddressInfo(SimpleString.of(address));
        return known != null && known.isAutoCreated() && bindingsOf(address).isEmpty();
    }

    private Collection<Binding> bindingsOf(String address) {
        try {
            return server.get().getPostOffice().getDirectBindings(SimpleString.of(address));
        } catch (Exception e) {
            throw new IllegalStateException("failed to read the bindings of address " + address, e);
        }
    }

    private AddressPattern patternOf(String text) {
        return new AddressPattern(text, server.get().getConfiguration().getWildcardConfiguration());
    }

    private AddressSettings settingsOf(String address) {
        return server.get().getAddressSettingsRepository().getMatch(address);
    }
}
