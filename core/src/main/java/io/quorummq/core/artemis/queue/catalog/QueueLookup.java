/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.message.RoutingTypes;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.GateQueueRegistry;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.NonCmqQueue;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.tenant.TenantName;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a name to a queue, or to the subscription, divert or other object that uses that name in the broker. Artemis
 * has a single namespace for all queues, including subscription queues, and a topic can share its address with a queue.
 */
public final class QueueLookup {
    private final ActiveMQServer server;
    private final GateQueueRegistry queues;

    public QueueLookup(ActiveMQServer server, GateQueueRegistry queues) {
        this.server = server;
        this.queues = queues;
    }

    /** Returns the name by which API callers know the queue, if it is a regular queue that all protocols can use. */
    Optional<QueueName> nameOf(Queue queue) {
        if (!(queue instanceof GateQueue gate)
                || !queue.isDurable()
                || queue.isTemporary()
                || queue.isNonDestructive()
                || !isShared(queue)) {
            return Optional.empty();
        }
        return gate.rules()
                .record()
                .map(QueueRecord::name)
                .or(() -> nameOf(gate.rules().tenant().name(), queue.getName()));
    }

    /** Returns the name by which a tenant's API callers refer to one of its addresses, if they can. */
    Optional<QueueName> nameOf(TenantName owner, SimpleString address) {
        return QueueName.fromAddress(owner, address.toString()).filter(name -> !isReserved(name));
    }

    private boolean isReserved(QueueName name) {
        return TenantResolver.isReserved(server.getConfiguration(), name.tenant(), name.value());
    }

    /**
     * Returns whether the queue belongs neither to the broker nor to a client. A client needs a permission only for the
     * address of its queue, so it could otherwise collect the messages that API callers send to any unused name.
     */
    private static boolean isShared(Queue queue) {
        return !queue.isInternalQueue()
                && (QueueAddress.isPlain(queue)
                        || queue.isConfigurationManaged()
                        || (queue.getUser() == null
                                && (queue.getRoutingType() == RoutingType.ANYCAST || QueueAddress.isAutomatic(queue))));
    }

    /** Returns the queue with exactly this name if it is {@linkplain QueueAddress qualified}, without locking the post office. */
    public Optional<GateQueue> findQualified(QueueName name) {
        for (var queue : queues.namedIgnoringCase(QueueAddress.of(name))) {
            if (!QueueAddress.isPlain(queue)
                    && nameOf(queue).filter(name::equals).isPresent()) {
                return Optional.of(queue);
            }
        }
        return Optional.empty();
    }

    /** Returns the queue with exactly this name. */
    public Optional<GateQueue> findExact(QueueName name) {
        return queueNamed(QueueAddress.of(name))
                .filter(queue -> nameOf(queue).filter(name::equals).isPresent())
                .map(GateQueue.class::cast);
    }

    /** Returns the temporary queue of the name's tenant that has this name. Generated names have no tenant prefix. */
    public Optional<GateQueue> findTemporary(QueueName name) {
        return Stream.of(name, name.withTenant(TenantName.DEFAULT))
                .flatMap(candidate -> temporaryAt(candidate).stream())
                .filter(queue -> queue.rules().tenant().name().equals(name.tenant()))
                .findFirst();
    }

    /** Returns the temporary queue at the name's address, whichever tenant owns it. */
    public Optional<GateQueue> temporaryAt(QueueName name) {
        return queueNamed(QueueAddress.of(name))
                .filter(queue ->
                        queue.isTemporary() && QueueAddress.isPlain(queue) && isShared(queue) && !isReserved(name))
                .filter(GateQueue.class::isInstance)
                .map(GateQueue.class::cast);
    }

    /** Returns the queue with exactly this name, or else the oldest plain queue whose CMQ name differs only in case. */
    public Optional<GateQueue> findIgnoringCase(QueueName name) {
        return findExact(name)
                .or(() -> queues.namedIgnoringCase(QueueAddress.of(name)).stream()
                        .filter(queue -> nameOf(queue).filter(name::matches).isPresent())
                        .filter(QueueAddress::isPlain)
                        .min(Comparator.comparingLong(GateQueue::getID)));
    }

    /** Returns a short description of the object that has exactly this name but is not a CMQ queue, if there is one. */
    public Optional<String> describeNameConflict(QueueName name) {
        var binding = server.getPostOffice().getBinding(QueueAddress.of(name));
        if (binding == null) {
            return Optional.empty();
        }
        if (!(binding.getBindable() instanceof Queue queue)) {
            return Optional.of("a divert of address " + binding.getAddress());
        }
        if (queue instanceof GateQueue gate
                && !QueueAddress.isPlain(queue)
                && !gate.rules().tenant().name().equals(name.tenant())) {
            return Optional.of("a queue outside this tenant");
        }
        return nameOf(queue).isPresent() ? Optional.empty() : Optional.of(kind(queue));
    }

    /** Returns the durable queues other than plain ones with a CMQ name, excluding the broker's internal queues. */
    public List<NonCmqQueue> others() {
        return server.getPostOffice()
                .getAllBindings()
                .map(binding -> binding.getBindable())
                .filter(Queue.class::isInstance)
                .map(Queue.class::cast)
                .filter(queue -> queue.isDurable() && !queue.isTemporary() && !queue.isInternalQueue())
                .filter(queue -> (!QueueAddress.isPlain(queue)
                                || nameOf(queue).filter(QueueName::isCmqName).isEmpty())
                        && InternalQueues.of(queue.getName()).isEmpty())
                .map(queue -> new NonCmqQueue(
                        queue.getName().toString(), queue.getAddress().toString(), queue.getMessageCount()))
                .toList();
    }

    private static String kind(Queue queue) {
        if (queue.isNonDestructive()) {
            return "a non-destructive queue, which CMQ does not support";
        }
        if (queue.getLastValueKey() != null && !queue.getLastValueKey().isEmpty()) {
            return "a last-value queue, which CMQ does not support";
        }
        if (queue.getRoutingType() == RoutingType.MULTICAST) {
            return "a subscription of topic " + queue.getAddress();
        }
        if (queue.isTemporary()) {
            return "a temporary queue";
        }
        if (queue.isInternalQueue()) {
            return "an internal queue of the broker";
        }
        return queue.isDurable() ? "a queue of address " + queue.getAddress() : "a non-durable queue";
    }

    /**
     * Returns the queue whose send rules apply to a message. This is the {@linkplain #queueAt queue at its address},
     * unless the message is for the topic with that name.
     *
     * @throws ActiveMQException if the message is for a queue that cannot be created because its name is already in
     *     use
     */
    public Optional<GateQueue> targetOf(Message message, SimpleString address) throws ActiveMQException {
        var namesake = queueNamed(address).orElse(null);
        if (namesake != null
                && !isAt(address, namesake)
                && (CompositeAddress.isFullyQualified(address) || RoutingTypes.of(message) != RoutingType.MULTICAST)
                && bindings(address).isEmpty()) {
            throw nameTaken(address, namesake);
        }
        return queueAt(address, namesake).filter(queue -> {
            var type = RoutingTypes.of(message);
            return type == null || type == queue.getRoutingType();
        });
    }

    /**
     * Returns the queue that a client's destination names, or else the only anycast queue of that address if it has
     * attributes. Those of one queue among several must not reject the messages for the others.
     */
    public Optional<GateQueue> queueAt(SimpleString destination) {
        return queueAt(destination, queueNamed(destination).orElse(null));
    }

    private Optional<GateQueue> queueAt(SimpleString destination, @Nullable Queue namesake) {
        var isQualified = CompositeAddress.isFullyQualified(destination);
        if (namesake != null && isAt(destination, namesake)) {
            var isOneSubscriber = !isQualified && !QueueAddress.isPlain(namesake) && isGoverned(namesake);
            return namesake instanceof GateQueue gate && !isOneSubscriber ? Optional.of(gate) : Optional.empty();
        }
        var address = isQualified ? null : server.getAddressInfo(destination);
        if (address == null || !address.getRoutingTypes().contains(RoutingType.ANYCAST)) {
            return Optional.empty();
        }
        var anycast = QueueAddress.bindingsOf(server, destination).stream()
                .map(Binding::getBindable)
                .filter(bound -> bound instanceof Queue queue
                        && queue.getRoutingType() == RoutingType.ANYCAST
                        && isAt(destination, queue))
                .limit(2)
                .toList();
        return anycast.size() == 1 && anycast.get(0) instanceof GateQueue only && isGoverned(only)
                ? Optional.of(only)
                : Optional.empty();
    }

    private static boolean isAt(SimpleString destination, Queue queue) {
        return queue.getAddress().equals(CompositeAddress.extractAddressName(destination));
    }

    private static boolean isGoverned(Queue queue) {
        return queue instanceof GateQueue gate
                && gate.rules().record().filter(QueueRecord::governed).isPresent();
    }

    /**
     * Rejects the auto-creation of a queue whose name belongs to a subscription. A JMS client treats "already exists"
     * as success and would consume from the subscription instead.
     */
    public void rejectIfNameIsSubscription(QueueConfiguration wanted) throws ActiveMQException {
        if (wanted.getRoutingType() != RoutingType.ANYCAST || !wanted.isAutoCreated()) {
            return;
        }
        var namesake = queueNamed(wanted.getName()).filter(queue -> queue.getRoutingType() == RoutingType.MULTICAST);
        if (namesake.isPresent()) {
            throw nameTaken(wanted.getName(), namesake.get());
        }
    }

    /** Returns the queues and other bindings that messages sent to this address are routed to. */
    public Collection<Binding> bindings(SimpleString address) throws ActiveMQException {
        try {
            var bindings = server.getPostOffice().lookupBindingsForAddress(address);
            return bindings == null ? List.of() : bindings.getBindings();
        } catch (ActiveMQException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static ActiveMQException nameTaken(SimpleString name, Queue other) {
        return new ActiveMQException(
                "cannot create queue " + name + " because the name is already used by " + kind(other)
                        + "; its messages are available at " + other.getAddress() + "::" + name,
                ActiveMQExceptionType.INVALID_QUEUE_CONFIGURATION);
    }

    private Optional<Queue> queueNamed(SimpleString name) {
        return Optional.ofNullable(server.getPostOffice().getBinding(name))
                .map(binding -> binding.getBindable())
                .filter(Queue.class::isInstance)
                .map(Queue.class::cast);
    }
}
