/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.catalog;

import io.quorummq.core.artemis.amqp.LinkRouting;
import io.quorummq.core.artemis.part.InternalQueues;
import io.quorummq.core.artemis.part.QueueAddress;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.GateQueues;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.OtherQueue;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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

/**
 * What a name means in the engine: which queue has it, and what else may have it. Artemis has one space of names for all queues, those
 * of subscriptions included, and a topic may share the address of a queue.
 */
public final class QueueLookup {
    private final ActiveMQServer server;
    private final GateQueues queues;

    public QueueLookup(ActiveMQServer server, GateQueues queues) {
        this.server = server;
        this.queues = queues;
    }

    /** Whether this is a queue as all protocols understand it, and CMQ callers may see it. */
    static boolean isShared(Queue queue) {
        return queue instanceof GateQueue gate
                && isQueueOfItsAddress(queue)
                && queue.isDurable()
                && !queue.isTemporary()
                && !queue.isInternalQueue()
                && !queue.isNonDestructive()
                && QueueAddress.nameOf(queue.getName())
                        .filter(name ->
                                name.tenant().equals(gate.rules().tenant().name()))
                        .isPresent();
    }

    /** Whether messages that are sent to a queue of this one's name come here. */
    private static boolean isQueueOfItsAddress(Queue queue) {
        return queue.getRoutingType() == RoutingType.ANYCAST && queue.getName().equals(queue.getAddress());
    }

    /** The queue of exactly this name. */
    public Optional<GateQueue> exact(QueueName name) {
        return bearer(QueueAddress.of(name)).filter(QueueLookup::isShared).map(GateQueue.class::cast);
    }

    /** The queue of exactly this name, else the oldest that differs from it in case alone. */
    public Optional<GateQueue> forgiving(QueueName name) {
        var address = QueueAddress.of(name).toString();
        return exact(name)
                .or(() -> queues.all().stream()
                        .filter(queue -> queue.getName().toString().equalsIgnoreCase(address))
                        .filter(QueueLookup::isShared)
                        .min(Comparator.comparingLong(GateQueue::getID)));
    }

    /** What has exactly this name and is no queue of CMQ's, in a few words. */
    public Optional<String> inTheWay(QueueName name) {
        var binding = server.getPostOffice().getBinding(QueueAddress.of(name));
        if (binding == null) {
            return Optional.empty();
        }
        if (!(binding.getBindable() instanceof Queue queue)) {
            return Optional.of("a divert of address " + binding.getAddress());
        }
        return isShared(queue) ? Optional.empty() : Optional.of(kind(queue));
    }

    /** The stored queues that CMQ callers do not see, but for the broker's own. */
    public List<OtherQueue> others() {
        return server.getPostOffice()
                .getAllBindings()
                .map(binding -> binding.getBindable())
                .filter(Queue.class::isInstance)
                .map(Queue.class::cast)
                .filter(queue -> queue.isDurable() && !queue.isTemporary() && !queue.isInternalQueue())
                .filter(queue ->
                        !isShared(queue) && InternalQueues.of(queue.getName()).isEmpty())
                .map(queue -> new OtherQueue(
                        queue.getName().toString(), queue.getAddress().toString(), queue.getMessageCount()))
                .toList();
    }

    private static String kind(Queue queue) {
        if (queue.getRoutingType() == RoutingType.MULTICAST) {
            return "a subscription of topic " + queue.getAddress();
        }
        if (queue.isTemporary()) {
            return "a temporary queue";
        }
        if (queue.isInternalQueue()) {
            return "an internal queue of the broker";
        }
        if (!queue.getName().equals(queue.getAddress())) {
            return "a queue of address " + queue.getAddress();
        }
        if (queue.isNonDestructive()) {
            return "a non-destructive queue, which CMQ does not support";
        }
        return queue instanceof GateQueue ? "a non-durable queue" : "a last-value queue, which CMQ does not support";
    }

    /**
     * The queue that the rules of senders are about: the one with the name of this address, unless the message is for the topic of
     * that name.
     *
     * @throws ActiveMQException if the message is for a queue that cannot be made, because something else has its name
     */
    public Optional<GateQueue> targetOf(Message message, SimpleString address) throws ActiveMQException {
        var bearer = bearer(address);
        if (bearer.isEmpty()) {
            return Optional.empty();
        }
        var queue = bearer.get();
        var type = LinkRouting.of(message);
        if (queue.getAddress().equals(CompositeAddress.extractAddressName(address))) {
            return bearer.filter(found -> type == null || type == found.getRoutingType())
                    .filter(GateQueue.class::isInstance)
                    .map(GateQueue.class::cast);
        }
        if (type != RoutingType.MULTICAST && bindings(address).isEmpty()) {
            throw nameTaken(address, queue);
        }
        return Optional.empty();
    }

    /**
     * Refuses to make this queue for a client that would be given another one in its place: JMS takes "exists" for an answer, and
     * consumes what has the name.
     */
    public void refuseSubscriptionInPlaceOf(QueueConfiguration wanted) throws ActiveMQException {
        if (wanted.getRoutingType() != RoutingType.ANYCAST || !wanted.isAutoCreated()) {
            return;
        }
        var bearer = bearer(wanted.getName()).filter(queue -> queue.getRoutingType() == RoutingType.MULTICAST);
        if (bearer.isPresent()) {
            throw nameTaken(wanted.getName(), bearer.get());
        }
    }

    /** The queues, and whatever else, that messages to this address go to. */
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

    private Optional<Queue> bearer(SimpleString name) {
        return Optional.ofNullable(server.getPostOffice().getBinding(name))
                .map(binding -> binding.getBindable())
                .filter(Queue.class::isInstance)
                .map(Queue.class::cast);
    }
}
