/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import io.quorummq.core.queue.MessageEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.AutoCreateResult;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Divert;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * The only way into a queue. It follows each message and its copies through Artemis' post office, which confirms a
 * message whether or not a queue takes it, and returns what has become of it.
 */
public final class MessageRouter implements SendStep {
    /** Ends a cycle of diverts before the stack does. */
    private static final int DEPTH_MAX = 64;

    private static final ThreadLocal<ThreadState> THREAD = ThreadLocal.withInitial(ThreadState::new);

    private final ActiveMQServer server;
    private final TargetInspector targets;
    private final UnstoredMessages unstored;

    /** The server of an engine. */
    public interface Owner {
        MessageRouter router();
    }

    private static final class ThreadState {
        private @Nullable Routing current;
        private Origin expected = Origin.OTHER;
    }

    public MessageRouter(ActiveMQServer server, UnstoredMessages unstored) {
        this.server = server;
        this.targets = new TargetInspector(server);
        this.unstored = unstored;
    }

    public static MessageRouter of(ActiveMQServer server) {
        return ((Owner) server).router();
    }

    /** Routes a message to its address, unless it is a duplicate. */
    public RoutingOutcome route(Message message, Origin origin, RoutingContext context) throws Exception {
        return route(new Routing(origin, message, context, context.getTransaction()));
    }

    /**
     * Routes a new message that has the queue's address as if a client had sent it to the queue's {@linkplain
     * QueueAddress#destinationOf destination}, so the queue's filter and the diverts of the address apply.
     */
    public RoutingOutcome routeTo(Queue queue, Message message, Origin origin, RoutingContext context)
            throws Exception {
        var isQualified = !QueueAddress.isPlain(queue);
        if (isQualified) {
            // No sender could satisfy the filter of an automatic queue.
            QueueAddress.collectedAddress(queue)
                    .ifPresent(source -> message.setBrokerProperty(Message.HDR_ORIGINAL_ADDRESS, source));
            message.setAddress(QueueAddress.qualifiedName(queue)).setRoutingType(queue.getRoutingType());
            MessageEncoding.update(message);
            context.setAddress(queue.getAddress());
            context.setDuplicateDetection(false);
        }
        context.setRoutingType(queue.getRoutingType());
        var stored = LargeServerMessageImpl.checkLargeMessage(message, server.getStorageManager());
        var routing = new Routing(origin, stored, context, context.getTransaction());
        routing.dropsQueueName = isQualified;
        if (!isQualified
                || !server.getConfiguration().getWildcardConfiguration().isWild(queue.getAddress())) {
            return route(routing);
        }
        // Artemis looks up no queues for a wildcard address.
        routing.only = server.getPostOffice().getAddressManager().getBinding(queue.getName());
        if (routing.only == null
                || (queue.getFilter() != null && !queue.getFilter().match(stored))) {
            UnstoredMessages.deleteBody(stored);
            return new NotStored(
                    routing.only == null ? MessageEnd.UNROUTABLE : MessageEnd.FILTERED, routing.address, queue);
        }
        transfer(routing, false, routing.only);
        return routing.outcome();
    }

    private RoutingOutcome route(Routing routing) throws Exception {
        var status = run(routing, () -> server.getPostOffice().route(routing.message, routing.context, false));
        return status == RoutingStatus.DUPLICATED_ID ? RoutingOutcome.Accepted.DUPLICATE : routing.outcome();
    }

    /**
     * Routes a message that has been accepted before, even if its duplicate id is known.
     *
     * @param only the binding that gets the message, or null for those of its address
     */
    public RoutingOutcome transfer(Message message, Origin origin, RoutingContext context, @Nullable Binding only)
            throws Exception {
        var routing = new Routing(origin, message, context, context.getTransaction());
        routing.only = only;
        transfer(routing, false, only);
        return routing.outcome();
    }

    RoutingStatus transfer(Routing routing, boolean rejectsDuplicates, @Nullable Binding binding) throws Exception {
        return run(
                routing,
                () -> server.getPostOffice()
                        .route(routing.message, routing.context, false, rejectsDuplicates, binding));
    }

    /**
     * Lets a session route the message of its client.
     *
     * @param address the address as the session has resolved it
     * @param tx the transaction, or null if the send is not part of one
     */
    public RoutingStatus send(
            Message message,
            SimpleString address,
            RoutingContext context,
            @Nullable Transaction tx,
            Callable<RoutingStatus> session)
            throws Exception {
        var isManagement = address.equals(server.getConfiguration().getManagementAddress());
        var routing = new Routing(isManagement ? Origin.OTHER : Origin.CLIENT, message, context, tx);
        routing.address = address;
        context.setTransaction(tx); // It still has that of the previous send.
        return run(routing, session);
    }

    /**
     * Has a session create the missing queue for an anycast message, or rejects the message. Artemis does so only if no
     * listener is bound to the address.
     */
    public void createQueueDespiteListeners(ServerSession session, SimpleString address, @Nullable Transaction tx)
            throws Exception {
        if (targets.hasOnlyListeners(address)
                && session.checkAutoCreate(QueueConfiguration.of(address).setRoutingType(RoutingType.ANYCAST))
                        == AutoCreateResult.NOT_FOUND) {
            var missing = ActiveMQMessageBundle.BUNDLE.addressDoesNotExist(address);
            if (tx != null) {
                tx.markAsRollbackOnly(missing);
            }
            throw missing;
        }
    }

    /** Returns the address that this thread has passed to {@link #send}. */
    public SimpleString addressOfSend(Message message) {
        var current = THREAD.get().current;
        return current == null ? message.getAddressSimpleString() : current.address;
    }

    /** Routes the copy that a divert or a subscription has made. Its outcome becomes a part of the original's. */
    public void routeCopy(Routing original, Divert divert, Origin origin, Message copy, RoutingContext context)
            throws Exception {
        if (original.only != null && !divert.isExclusive()) {
            UnstoredMessages.deleteBody(copy);
            return;
        }
        original.hasCopies = true;
        original.isReplaced |= divert.isExclusive();
        if (original.leavesQueue()) {
            // The target may know the id from the first send.
            context.setDuplicateDetection(false);
        }
        if (original.origin == Origin.EXPIRY) {
            DeadLetterHistory.keepExpirySource(original.message, copy);
        }
        // Artemis routes a notification under a lock with which the creation of a dead-letter queue could deadlock.
        var isNotification = original.root.origin == Origin.OTHER
                && original.root.address.equals(server.getConfiguration().getManagementNotificationAddress());
        try {
            if (original.depth >= DEPTH_MAX) {
                UnstoredMessages.deleteBody(copy);
                throw abort(
                        original.root,
                        new ActiveMQIllegalStateException(
                                "the message to " + original.root.address + " was copied more than " + DEPTH_MAX
                                        + " times in a row; look for a cycle of diverts"));
            }
            run(
                    new Routing(
                            isNotification ? Origin.OTHER : origin,
                            copy,
                            context,
                            context.getTransaction(),
                            original,
                            divert),
                    () -> {
                        if (context.getServerSession() != null && context.getRoutingType() == RoutingType.ANYCAST) {
                            createQueueDespiteListeners(
                                    context.getServerSession(), context.getAddress(copy), context.getTransaction());
                        }
                        return server.getPostOffice().route(copy, context, false);
                    });
        } catch (Exception e) {
            // The original is stored after its copies, so it fails with them.
            UnstoredMessages.deleteBody(original.message);
            throw e;
        }
    }

    /**
     * Writes a message to queues that an earlier routing has chosen, without any step or plugin.
     *
     * @throws ActiveMQAddressFullException if an address has not stored it, so that the transaction must be rolled back
     */
    public void append(Message message, List<? extends Queue> queues, @Nullable Transaction tx) throws Exception {
        var context = new RoutingContextImpl(tx);
        queues.forEach(queue -> context.addQueue(queue.getAddress(), queue));
        server.getPostOffice().processRoute(message, context, false);
        var full = EnginePagingStore.addressesThatDropped(message);
        if (!full.isEmpty()) {
            throw new ActiveMQAddressFullException("address " + full.get(0) + " is full");
        }
    }

    private RoutingStatus run(Routing routing, Callable<RoutingStatus> artemis) throws Exception {
        var thread = THREAD.get();
        var outer = thread.current;
        thread.current = routing;
        try {
            var status = artemis.call();
            if (status == RoutingStatus.DUPLICATED_ID) {
                unstored.addDuplicate(routing);
            }
            return status;
        } catch (Exception e) {
            unstored.deleteSpares(routing.root);
            routing.releaseDuplicateId(e);
            throw e;
        } finally {
            thread.current = outer;
        }
    }

    /** Names the origin of the messages that Artemis itself routes on this thread, until it is reset to {@code OTHER}. */
    public static void expect(Origin origin) {
        THREAD.get().expected = origin;
    }

    static Origin expected() {
        return THREAD.get().expected;
    }

    /** Returns the routing of a message that has not been stored yet. It begins one if Artemis routes on its own. */
    public Routing routingOf(Message message, RoutingContext context) {
        var routing = find(message, context);
        if (routing == null) {
            routing = adopt(message, context);
        }
        // A session can replace the message, and a redirection replaces the context.
        routing.message = message;
        routing.context = context;
        routing.address = context.getAddress(message);
        return routing;
    }

    private static @Nullable Routing find(Message message, RoutingContext context) {
        var current = THREAD.get().current;
        if (current != null && current.context == context) {
            return current;
        }
        return message.getUserContext(Routing.class) instanceof Routing noted
                        && (noted.context == context || noted.isRedirected)
                ? noted
                : null;
    }

    private static Routing adopt(Message message, RoutingContext context) {
        var routing = expected() == Origin.FEDERATION && THREAD.get().current == null
                ? new Routing(Origin.FEDERATION, message, context, null)
                : new Routing(Origin.OTHER, message, context, context.getTransaction());
        message.setUserContext(Routing.class, routing);
        return routing;
    }

    @Override
    public void beforeStore(Message message, RoutingContext context) throws ActiveMQException {
        var routing = routingOf(message, context);
        try {
            var hasNoQueue = context.getQueueCount() == 0;
            if (hasNoQueue && isRedirectedByArtemis(routing)) {
                routing.isRedirected = true;
                message.setUserContext(Routing.class, routing);
                return;
            }
            if (!hasNoQueue && routing.origin == Origin.RETRY && routing.only != null && !routing.isRedirected) {
                routing.only.route(message, context.clear().setReusable(false));
            }
            if (!hasNoQueue && routing.dropsQueueName && !routing.isRedirected) {
                // The filters of automatic dead-letter and expiry queues expect the bare address.
                message.setAddress(routing.address);
            }
            preferAutomaticQueue(routing);
            var isReached = targets.isReached(routing);
            if (!isReached && !routing.isReplaced && routing.origin != Origin.OTHER) {
                noteMiss(routing);
            }
            if (leaveOutFullAddresses(routing) ? targets.isReached(routing) : isReached) {
                routing.root.stored++;
            } else if (routing.decidesLeaving()) {
                leaveOutListeners(routing);
            }
            if (!routing.isCopy()) {
                unstored.settle(routing);
            }
        } catch (Exception e) {
            UnstoredMessages.deleteBody(message);
            throw abort(routing.root, e);
        }
    }

    /** Notes that no target has taken the message. Listeners get it only if that is all that becomes of it. */
    private void noteMiss(Routing routing) throws ActiveMQException {
        var isHeard = routing.context.getQueueCount() > 0;
        if (isHeard && routing.context.getRoutingType() == RoutingType.MULTICAST && !routing.leavesQueue()) {
            return;
        }
        if (routing.origin == Origin.EXPIRY
                && !routing.isRedirected
                && QueueAddress.targetsOf(server, routing.address).isEmpty()) {
            // Artemis would have discarded the message if no listener were bound to the expiry address.
            routing.root.stored++;
            return;
        }
        var failure = targets.whyNoQueue(routing).orElse(null);
        if (failure == null) {
            return;
        }
        var action = routing.origin.actionFor(failure.reason());
        if (isHeard && failure.reason() == MessageEnd.NO_SUBSCRIBER) {
            action = Origin.Action.NONE;
        } else if (isHeard && isRedirectedByArtemis(routing)) {
            // Artemis takes the listeners for a route.
            action = Origin.Action.DEAD_LETTER;
        }
        unstored.add(routing, failure, action);
        if (action == Origin.Action.REJECT || action == Origin.Action.DEAD_LETTER) {
            leaveOutListeners(routing);
        }
    }

    private static void leaveOutListeners(Routing routing) {
        routing.context.clear().setReusable(false);
    }

    /** A listener that is full misses the message, which has no other consequence. */
    private Origin.Action actionIfFull(Queue queue, Routing routing) {
        return targets.isListener(queue, routing)
                ? Origin.Action.DROP
                : routing.origin.actionFor(MessageEnd.ADDRESS_FULL);
    }

    private boolean isRedirectedByArtemis(Routing routing) {
        var isDirect = routing.origin == Origin.MOVE
                || routing.dropsQueueName
                || (routing.only != null && routing.origin != Origin.RETRY);
        return !isDirect && !routing.isRedirected && !routing.isReplaced && targets.redirects(routing.address);
    }

    /** Keeps a dead letter or an expired message that has an automatic queue out of the general queue of the address. */
    private static void preferAutomaticQueue(Routing routing) {
        var context = routing.context;
        if (context.getQueueCount() < 2 || !(routing.leavesQueue() || routing.origin == Origin.FORWARDED)) {
            return;
        }
        var queues = queuesOf(context);
        if (queues.stream()
                .anyMatch(queue -> QueueAddress.collectedAddress(queue).isPresent())) {
            context.clear().setReusable(false);
            queues.stream()
                    .filter(queue -> !QueueAddress.isPlain(queue))
                    .forEach(queue -> context.addQueue(queue.getAddress(), queue));
        }
    }

    /**
     * Keeps a message from full addresses where Artemis would do more harm: it fails the transaction, which other moved
     * messages share, and deletes the body of a large message, which other addresses share.
     *
     * @return whether a queue was left out
     */
    private boolean leaveOutFullAddresses(Routing routing) throws ActiveMQException {
        var context = routing.context;
        var sharesBody = routing.message.isLargeMessage()
                && context.getContexListing().size() > 1
                && !routing.message.hasScheduledDeliveryTime();
        if (!routing.leavesQueue() && !sharesBody) {
            return false;
        }
        var queues = queuesOf(context);
        var full = queues.stream()
                .filter(queue -> !InternalQueues.OUTBOX.include(queue.getName()))
                .filter(queue -> queue.getPagingStore() instanceof EnginePagingStore pages
                        && (pages.dropsMessages() || (routing.leavesQueue() && pages.rejectsMessages())))
                .toList();
        if (full.isEmpty()) {
            return false;
        }
        context.clear().setReusable(false);
        for (var queue : queues) {
            if (full.contains(queue)) {
                unstored.add(
                        routing,
                        new NotStored(MessageEnd.ADDRESS_FULL, queue.getAddress(), queue),
                        actionIfFull(queue, routing));
            } else {
                context.addQueue(queue.getAddress(), queue);
            }
        }
        return true;
    }

    /** Fails the caller's transaction, as Artemis does for a full address. */
    private static ActiveMQException abort(Routing root, Exception cause) {
        var error = cause instanceof ActiveMQException known
                ? known
                : new ActiveMQException(
                        "failed to route a message to " + root.address + ": " + cause,
                        cause,
                        ActiveMQExceptionType.INTERNAL_ERROR);
        if (root.tx != null) {
            root.tx.markAsRollbackOnly(error);
        }
        return error;
    }

    /** Ends the routing of a message that a step or the store has rejected, even if Artemis routes it on its own. */
    public void onRejection(Message message, RoutingContext context, Exception failure) {
        routingOf(message, context).releaseDuplicateId(failure);
    }

    @Override
    public void onSendFailure(ServerSession session, @Nullable Transaction tx, Message message, Exception failure) {
        var current = THREAD.get().current;
        if (current != null) {
            current.releaseDuplicateId(failure);
        }
    }

    @Override
    public void afterStore(Message message, RoutingContext context, RoutingStatus result) {
        var full = EnginePagingStore.addressesThatDropped(message);
        var routing = full.isEmpty() || result != RoutingStatus.OK ? null : find(message, context);
        if (routing != null) {
            var dropped = queuesOf(context).stream()
                    .filter(queue -> full.contains(queue.getAddress()))
                    .toList();
            if (!dropped.stream().allMatch(queue -> targets.isListener(queue, routing))) {
                routing.root.stored--;
            }
            dropped.forEach(queue -> unstored.addDropped(
                    routing,
                    new NotStored(MessageEnd.ADDRESS_FULL, queue.getAddress(), queue),
                    actionIfFull(queue, routing)));
        }
        if (message.getUserContext(Routing.class) != null) {
            message.setUserContext(Routing.class, null);
        }
    }

    /** Returns the queues that are about to get the message of the context. */
    public static List<Queue> queuesOf(RoutingContext context) {
        var queues = new ArrayList<Queue>(context.getQueueCount());
        for (var listed : context.getContexListing().values()) {
            queues.addAll(listed.getDurableQueues());
            queues.addAll(listed.getNonDurableQueues());
        }
        return queues;
    }

    /** Returns whether the address is full and would drop a message. */
    public boolean wouldDrop(SimpleString address) throws Exception {
        return server.getPagingManager().getPageStore(CompositeAddress.extractAddressName(address))
                        instanceof EnginePagingStore pages
                && pages.dropsMessages();
    }
}
