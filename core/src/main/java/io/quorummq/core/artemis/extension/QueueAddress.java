/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import io.quorummq.core.message.QueueName;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.management.ResourceNames;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.impl.AddressImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Relates queues to their addresses. A <em>plain</em> queue is the anycast queue that is named after its address. Any other
 * is <em>qualified</em>: a sender can single it out only as {@code address::queue}.
 */
public final class QueueAddress {
    private static final Pattern AUTOMATIC_FILTER =
            Pattern.compile(Message.HDR_ORIGINAL_ADDRESS + " = '((?:[^']|'')*+)'");

    private QueueAddress() {}

    /** Returns the queue's name in Artemis, which is also the address of a plain queue. */
    public static SimpleString of(QueueName name) {
        return SimpleString.of(name.address());
    }

    public static boolean isPlain(Queue queue) {
        return queue.getRoutingType() == RoutingType.ANYCAST && queue.getName().equals(queue.getAddress());
    }

    /** Returns the name to which a client sends the messages for this queue. */
    public static SimpleString destinationOf(Queue queue) {
        return isPlain(queue) ? queue.getAddress() : qualifiedName(queue);
    }

    public static SimpleString qualifiedName(Queue queue) {
        return CompositeAddress.toFullyQualified(queue.getAddress(), queue.getName());
    }

    /**
     * Returns the address of a message that is moved to a queue of the target address. A dead letter that returns to a wildcard
     * subscription gets its topic back, which the subscriber may need.
     */
    public static SimpleString ofMovedMessage(
            ActiveMQServer server, @Nullable SimpleString original, SimpleString target) {
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        var topic = original == null ? null : CompositeAddress.extractAddressName(original);
        return topic != null && new AddressImpl(topic, wildcards).matches(new AddressImpl(target, wildcards))
                ? topic
                : target;
    }

    /** Returns whether the broker has created the queue for the dead letters or expired messages of one address. */
    public static boolean isAutomatic(Queue queue) {
        var filter = queue.getFilter();
        return queue.isAutoCreated()
                && filter != null
                && filter.getFilterString().startsWith(Message.HDR_ORIGINAL_ADDRESS);
    }

    /** Returns the address whose messages an {@linkplain #isAutomatic automatic} queue collects. */
    public static Optional<SimpleString> collectedAddress(Queue queue) {
        return Optional.of(queue)
                .filter(QueueAddress::isAutomatic)
                .map(automatic -> AUTOMATIC_FILTER.matcher(
                        automatic.getFilter().getFilterString().toString()))
                .filter(Matcher::lookingAt)
                .map(filter -> SimpleString.of(filter.group(1).replace("''", "'")));
    }

    /** Returns whether the name is that of the address, queue or divert that keeps the history of a retroactive address. */
    public static boolean isHistory(ActiveMQServer server, String name) {
        return ResourceNames.isRetroactiveResource(server.getInternalNamingPrefix(), SimpleString.of(name));
    }

    /** Returns the configuration of a queue created through the CMQ API, which is durable and is not auto-deleted. */
    public static QueueConfiguration queue(SimpleString address) {
        return QueueConfiguration.of(address)
                .setAddress(address)
                .setRoutingType(RoutingType.ANYCAST)
                .setDurable(true)
                .setAutoDelete(false)
                .setAutoCreateAddress(true);
    }

    /** Returns the queues and diverts to which the messages for an address or a qualified queue name can be routed. */
    public static Collection<Binding> bindingsOf(ActiveMQServer server, SimpleString address) {
        try {
            var bindings =
                    server.getPostOffice().lookupBindingsForAddress(CompositeAddress.extractAddressName(address));
            return bindings == null ? List.of() : bindings.getBindings();
        } catch (Exception e) {
            throw new IllegalStateException("failed to look up the queues of address " + address, e);
        }
    }

    /** Returns the routing type of a queue that is created for a message without one. */
    public static RoutingType defaultTypeAt(ActiveMQServer server, SimpleString destination) {
        var address = CompositeAddress.extractAddressName(destination);
        var known = server.getAddressInfo(address);
        return known == null || known.getRoutingTypes().isEmpty()
                ? server.getAddressSettingsRepository()
                        .getMatch(address.toString())
                        .getDefaultAddressRoutingType()
                : known.getRoutingType();
    }

    /** Works like {@link #bindingsOf}, without the {@linkplain #isListener listeners} that the name does not single out. */
    public static List<Binding> targetsOf(ActiveMQServer server, SimpleString destination) {
        var address = CompositeAddress.extractAddressName(destination);
        var named = address.equals(destination) ? null : CompositeAddress.extractQueueName(destination);
        return bindingsOf(server, address).stream()
                .filter(binding -> !(binding.getBindable() instanceof Queue queue)
                        || queue.getName().equals(named)
                        || !isListener(server, queue, address))
                .toList();
    }

    /**
     * Returns whether a queue only listens in on an address, through a wildcard or as a non-durable subscription. It gets
     * messages, but does not store them in the place of the address's own queues.
     */
    public static boolean isListener(ActiveMQServer server, Queue queue, SimpleString address) {
        return queue.getAddress().equals(address)
                ? !queue.isDurable() && queue.getRoutingType() == RoutingType.MULTICAST
                : server.getConfiguration().getWildcardConfiguration().isWild(queue.getAddress());
    }
}
