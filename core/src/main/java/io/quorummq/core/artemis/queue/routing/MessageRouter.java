/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import io.quorummq.core.artemis.storage.message.MessageIds;
import io.quorummq.core.queue.MessageEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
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
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * The only way into a queue. It follows each message and its copies through Artemis' post office, which confirms a
 * message whether or not a queue takes it, and returns what has become of it.
 */
public final class MessageRouter implements SendStep {
    /** Ends a cycle of diverts before the stack does. */
    private static final int DEPTH_MAX = 64;

    private final ActiveMQServer server;
    private final FeatureLevel level;
    private final TargetInspector targets;
    private final UnstoredMessages unstored;
    private final QueueSelection selection;
    private volatile BooleanSupplier isFederating = () -> false;

    /** The server of an engine. */
    public interface Owner {
        MessageRouter router();
    }

    public MessageRouter(ActiveMQServer server, UnstoredMessages unstored, FeatureLevel level) {
        this.server = server;
        this.level = level;
        this.targets = new TargetInspector(server);
        this.unstored = unstored;
        this.selection = new QueueSelection(server, targets, unstored);
    }

    public static MessageRouter of(ActiveMQServer server) {
        return ((Owner) server).router();
    }

    /** Sets the test for whether core federation is storing a message on the calling thread. */
    public void recognizeFederationBy(BooleanSupplier isStoring) {
        isFederating = isStoring;
    }

    /** Routes a message to its address, unless it is a duplicate. */
    public RoutingOutcome route(Message message, Origin origin, RoutingContext context) throws Exception {
        return run(Routing.begin(origin, message, context), true);
    }

    /** Routes the diverted copy of a management notification. Neither it nor any further copy is dead-lettered. */
    public void routeNotification(Message copy, RoutingContext context) throws Exception {
        var routing = Routing.begin(Origin.OTHER, copy, context);
        routing.isNotification = true;
        run(routing, true);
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
        var routing = Routing.begin(origin, stored, context);
        routing.dropsQueueName = isQualified;
        if (!isQualified
                || !server.getConfiguration().getWildcardConfiguration().isWild(queue.getAddress())) {
            return run(routing, true);
        }
        // Artemis looks up no queues for a wildcard address.
        routing.only = server.getPostOffice().getAddressManager().getBinding(queue.getName());
        if (routing.only == null
                || (queue.getFilter() != null && !queue.getFilter().match(stored))) {
            UnstoredMessages.deleteBody(stored);
            return new NotStored(
                    routing.only == null ? MessageEnd.UNROUTABLE : MessageEnd.FILTERED, routing.address, queue);
        }
        return run(routing, false);
    }

    /**
     * Routes a message that has been accepted before, even if its duplicate id is known.
     *
     * @param only the binding that gets the message, or null for those of its address
     */
    public RoutingOutcome transfer(Message message, Origin origin, RoutingContext context, @Nullable Binding only)
            throws Exception {
        var routing = Routing.begin(origin, message, context);
        routing.only = only;
        return run(routing, false);
    }

    private RoutingOutcome run(Routing routing, boolean rejectsDuplicates) throws Exception {
        RoutingStatus status;
        try {
            status = server.getPostOffice()
                    .route(routing.message, routing.context, false, rejectsDuplicates, routing.only);
        } catch (Exception e) {
            fail(routing, e);
            throw e;
        }
        if (status == RoutingStatus.DUPLICATED_ID) {
            unstored.addDuplicate(routing);
            return RoutingOutcome.Accepted.DUPLICATE;
        }
        return routing.outcome();
    }

    private void fail(Routing routing, Exception failure) {
        unstored.deleteSpares(routing.root);
        routing.releaseDuplicateId(failure);
    }

    /**
     * Prepares the context in which a session lets Artemis send the message of its client. The session must then call
     * {@link #endSend} or {@link #failSend}.
     *
     * @param address the address as the session has resolved it
     * @param settings the context that the protocol has passed to the session
     * @param tx the transaction, or null if the send is not part of one
     */
    public void beginSend(
            RouterContext context,
            Message message,
            SimpleString address,
            RoutingContext settings,
            @Nullable Transaction tx) {
        var isManagement = address.equals(server.getConfiguration().getManagementAddress());
        context.sendAs(settings);
        context.setTransaction(tx); // It still has that of the previous send.
        context.routing = new Routing(isManagement ? Origin.OTHER : Origin.CLIENT, message, context, tx, null, null);
        context.routing.address = address;
    }

    public void endSend(RouterContext context, RoutingStatus status) {
        if (status == RoutingStatus.DUPLICATED_ID) {
            unstored.addDuplicate(Objects.requireNonNull(context.routing));
        }
        context.routing = null;
    }

    /** Does nothing unless a send has begun. */
    public void failSend(RouterContext context, Exception failure) {
        if (context.routing != null) {
            fail(context.routing, failure);
            context.routing = null;
        }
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

    /** Returns the address that the session has passed to {@link #beginSend}. */
    public SimpleString addressOfSend(ServerSession session, Message message) {
        var routing = session instanceof RouterContext.Owner owner ? owner.routerContext().routing : null;
        return routing == null ? message.getAddressSimpleString() : routing.address;
    }

    /** Routes the copy that a divert or a subscription has made. Its outcome becomes a part of the original's. */
    public void routeCopy(Routing original, Divert divert, Origin origin, Message copy, RoutingContext context)
            throws Exception {
        if (original.only != null && !divert.isExclusive()) {
            UnstoredMessages.deleteBody(copy);
            return;
        }
        withOrigin(original.message, copy);
        original.hasCopies = true;
        original.isReplaced |= divert.isExclusive();
        if (original.leavesQueue()) {
            // The target may know the id from the first send.
            context.setDuplicateDetection(false);
        }
        if (original.origin == Origin.EXPIRY) {
            DeadLetterHistory.keepExpirySource(original.message, copy);
        }
        try {
            var routing = original.beginCopy(origin, copy, context, divert);
            admitCopy(routing);
            run(routing, true);
        } catch (Exception e) {
            // The original is stored after its copies, so it fails with them.
            UnstoredMessages.deleteBody(original.message);
            throw e;
        }
    }

    private void admitCopy(Routing copy) throws Exception {
        var context = copy.context;
        try {
            if (copy.depth > DEPTH_MAX) {
                throw abort(
                        copy.root,
                        new ActiveMQIllegalStateException(
                                "the message to " + copy.root.address + " was copied more than " + DEPTH_MAX
                                        + " times in a row; look for a cycle of diverts"));
            }
            if (context.getServerSession() != null && context.getRoutingType() == RoutingType.ANYCAST) {
                createQueueDespiteListeners(context.getServerSession(), copy.address, copy.tx);
            }
        } catch (Exception e) {
            UnstoredMessages.deleteBody(copy.message);
            fail(copy, e);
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
        keepCommitOrder(tx);
        server.getPostOffice().processRoute(message, context, false);
        var full = EnginePagingStore.addressesThatDropped(message);
        if (!full.isEmpty()) {
            throw new ActiveMQAddressFullException("address " + full.get(0) + " is full");
        }
    }

    /** Returns the routing of a message that has not been stored yet. */
    public Routing routingOf(Message message, RoutingContext context) {
        var routing =
                context instanceof RouterContext own && own.routing != null ? own.routing : adopt(message, context);
        // A session can replace the message, and a redirection replaces the context.
        routing.message = message;
        routing.context = context;
        routing.address = context.getAddress(message);
        return routing;
    }

    /**
     * Follows a message for which Artemis has created the context: one of federation, a mirror or a plugin, a notification,
     * or one that it redirects. Only the message can carry its routing then.
     */
    @SuppressWarnings("ReferenceEquality")
    private Routing adopt(Message message, RoutingContext context) {
        if (message.getUserContext(Routing.class) instanceof Routing noted
                && (noted.context == context || noted.isRedirected)) {
            return noted;
        }
        var routing = isFederating.getAsBoolean()
                        && !context.isMirrorDisabled()
                        && !isNotification(context.getAddress(message))
                ? new Routing(Origin.FEDERATION, message, context, null, null, null)
                : new Routing(Origin.OTHER, message, context, context.getTransaction(), null, null);
        message.setUserContext(Routing.class, routing);
        return routing;
    }

    private boolean isNotification(SimpleString address) {
        return server.getConfiguration().getManagementNotificationAddress().equals(address);
    }

    @Override
    public void beforeStore(Message message, RoutingContext context) throws ActiveMQException {
        keepCommitOrder(context.getTransaction());
        var routing = routingOf(message, context);
        try {
            if (context.getQueueCount() == 0 && selection.isRedirectedByArtemis(routing)) {
                routing.isRedirected = true;
                message.setUserContext(Routing.class, routing);
                return;
            }
            selection.beforeStore(routing);
            if (!routing.isCopy()) {
                unstored.settle(routing);
            }
        } catch (Exception e) {
            UnstoredMessages.deleteBody(message);
            throw abort(routing.root, e);
        }
    }

    /** Artemis would let the message enter its queues with the transaction's first one, ahead of the operations that were added for it since. */
    private static void keepCommitOrder(@Nullable Transaction tx) {
        if (tx != null) {
            tx.putProperty(TransactionPropertyIndexes.ADD_MESSAGE, null);
        }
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
        // The next step needs the duplicate id to be released already.
        if (session instanceof RouterContext.Owner owner) {
            failSend(owner.routerContext(), failure);
        }
    }

    @Override
    public void afterStore(Message message, RoutingContext context, RoutingStatus result) {
        var routing = context instanceof RouterContext own ? own.routing : null;
        if (routing == null && message.getUserContext(Routing.class) instanceof Routing adopted) {
            message.setUserContext(Routing.class, null);
            routing = adopted;
        }
        if (routing != null && result == RoutingStatus.OK) {
            selection.afterStore(routing);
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

    /** Gives a copy that becomes a message of its own the origin ID of the original, and returns the copy. */
    public Message withOrigin(Message original, Message copy) {
        if (level.allows(FeatureLevel.MESSAGE_IDS)) {
            MessageIds.noteOrigin(original, copy);
        }
        return copy;
    }
}
