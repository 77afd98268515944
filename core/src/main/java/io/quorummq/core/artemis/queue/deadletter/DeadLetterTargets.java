/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import io.quorummq.core.artemis.extension.BuiltInRouting;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQQueueExistsException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.impl.LocalQueueBinding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Chooses where dead letters go, and creates the queues for them. */
public record DeadLetterTargets(ActiveMQServer server, TenantResolver owners) {
    /**
     * The destination of a queue's dead letters.
     *
     * @param isConfigured whether it is the {@code dead-letter-address} of {@code broker.xml}, which can be a topic, rather
     *     than the queue of a policy or a subscription
     */
    public record Target(SimpleString address, boolean isConfigured) {
        /** Returns the target that a policy or a subscription names. */
        public static Target queue(SimpleString address) {
            return new Target(address, false);
        }
    }

    /** Returns the target of the queue's dead-letter policy, or else the configured one. */
    public Optional<Target> of(Queue queue) {
        var own = queue instanceof DeadLetterSource source
                ? source.rules().deadLetterTarget()
                : Optional.<SimpleString>empty();
        return own.map(Target::queue).or(() -> configured(queue));
    }

    /** Returns the queue's {@code dead-letter-address}, unless nothing is bound to it or it is the queue's own address. */
    public Optional<Target> configured(Queue queue) {
        var settings = settingsOf(queue.getAddress());
        var address = settings.getDeadLetterAddress();
        var isUsable = address != null
                && !address.isEmpty()
                && !isOwnAddress(queue, address)
                && (settings.isAutoCreateDeadLetterResources()
                        || !QueueAddress.targetsOf(server, address).isEmpty());
        return isUsable ? Optional.of(new Target(address, true)) : Optional.empty();
    }

    /** Works like {@link #configured}, but creates a missing queue, for a message that cannot stay where it is. */
    public Optional<Target> configuredOrCreated(Queue queue, Message message) throws Exception {
        var address = settingsOf(queue.getAddress()).getDeadLetterAddress();
        if (address != null
                && !address.isEmpty()
                && !isOwnAddress(queue, address)
                && configured(queue).isEmpty()) {
            lastResort(address, message);
        }
        return configured(queue);
    }

    private static boolean isOwnAddress(Queue queue, SimpleString address) {
        return address.equals(queue.getAddress())
                || address.equals(CompositeAddress.toFullyQualified(queue.getAddress(), queue.getName()));
    }

    /** Returns the {@code expiry-address} for a message of the given address, unless nothing is bound to it. */
    public Optional<SimpleString> ofExpired(SimpleString origin) throws Exception {
        var settings = settingsOf(origin);
        var address = settings.getExpiryAddress();
        if (address == null || address.isEmpty()) {
            return Optional.empty();
        }
        if (settings.isAutoCreateExpiryResources()) {
            createQueueFor(origin, address, settings.getExpiryQueuePrefix(), settings.getExpiryQueueSuffix());
        }
        var bound = server.getPostOffice().lookupBindingsForAddress(address);
        return bound == null || bound.getBindings().isEmpty() ? Optional.empty() : Optional.of(address);
    }

    /** Returns the address for the messages that cannot be stored at the given one. It need not exist. */
    SimpleString ofUndeliverable(SimpleString address) {
        var configured = settingsOf(address).getDeadLetterAddress();
        var isUsable =
                configured != null && !configured.isEmpty() && !owners.isForeign(owners.of(configured.toString()));
        return isUsable
                ? configured
                : SimpleString.of(owners.of(address.toString()).addressOf(BuiltInRouting.DEAD_LETTER_QUEUE.toString()));
    }

    /**
     * Creates the queue that {@code broker.xml} may prescribe for the dead letters or expired messages of one address.
     *
     * @return its binding, or null if there is no such queue on this shard
     */
    public @Nullable Binding createQueueFor(SimpleString origin, SimpleString target) throws Exception {
        var settings = settingsOf(origin);
        if (settings.isAutoCreateDeadLetterResources() && target.equals(settings.getDeadLetterAddress())) {
            return createQueueFor(
                    origin, target, settings.getDeadLetterQueuePrefix(), settings.getDeadLetterQueueSuffix());
        }
        return settings.isAutoCreateExpiryResources() && target.equals(settings.getExpiryAddress())
                ? createQueueFor(origin, target, settings.getExpiryQueuePrefix(), settings.getExpiryQueueSuffix())
                : null;
    }

    private @Nullable Binding createQueueFor(
            SimpleString origin, SimpleString target, SimpleString prefix, SimpleString suffix) throws Exception {
        var address = CompositeAddress.extractAddressName(origin);
        var name = prefix.concat(address).concat(suffix);
        // A message keeps the qualified name to which it was sent.
        var filter = Stream.of(address, origin)
                .distinct()
                .map(any ->
                        Message.HDR_ORIGINAL_ADDRESS + " = '" + any.toString().replace("'", "''") + "'")
                .collect(Collectors.joining(" OR "));
        return create(QueueConfiguration.of(name)
                .setAddress(target)
                .setFilterString(filter)
                .setAutoCreated(true)
                .setAutoCreateAddress(true));
    }

    /**
     * Returns a queue of a dead-letter address for a message that must bypass its diverts, or that nothing there accepts.
     * The queue that is named after the address is created only if no other matches the message, because it would take a
     * share of all later dead letters.
     */
    @Nullable
    Binding lastResort(SimpleString address, Message message) throws Exception {
        var name = CompositeAddress.extractQueueName(address);
        Binding other = null;
        for (var binding : QueueAddress.targetsOf(server, address)) {
            if (binding.getBindable() instanceof Queue queue) {
                if (queue.getName().equals(name)) {
                    return binding;
                }
                if (other == null
                        && queue.isDurable()
                        && queue.isEnabled()
                        && (binding.getFilter() == null || binding.getFilter().match(message))) {
                    other = binding;
                }
            }
        }
        return other != null
                ? other
                : create(QueueAddress.queue(name).setAddress(CompositeAddress.extractAddressName(address)));
    }

    /** Returns null if another shard has the address, or if the name belongs to something else. */
    private @Nullable Binding create(QueueConfiguration queue) throws Exception {
        if (owners.isRemote(queue.getAddress().toString())) {
            return null;
        }
        if (server.getPostOffice().getBinding(queue.getName()) == null) {
            try {
                server.createQueue(queue, true);
            } catch (ActiveMQQueueExistsException createdMeanwhile) {
                // It is found below.
            }
        }
        return server.getPostOffice().getBinding(queue.getName()) instanceof LocalQueueBinding bound
                        && bound.getAddress().equals(queue.getAddress())
                ? bound
                : null;
    }

    AddressSettings settingsOf(SimpleString address) {
        return server.getAddressSettingsRepository()
                .getMatch(CompositeAddress.extractAddressName(address).toString());
    }
}
