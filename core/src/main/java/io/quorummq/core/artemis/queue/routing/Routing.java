/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.queue.MessageEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.Divert;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** The routing of one message or copy. That of the original collects the results of its copies. One thread uses it. */
public final class Routing {
    final Origin origin;
    final Routing root;
    final int depth;
    /** The caller's transaction. The context may have another, which Artemis has begun for a duplicate id. */
    final @Nullable Transaction tx;

    private final Message sent;
    private final @Nullable Routing parent;
    private final @Nullable Divert divert;
    /** Whether a retry returns the message to one queue of its address. Artemis removes that header while it routes. */
    private final boolean hasQueueId;

    Message message;
    RoutingContext context;
    SimpleString address;
    /** The only binding that gets the message, if it bypasses the others. */
    @Nullable
    Binding only;

    /** Whether the message has its qualified address only until Artemis has chosen the queue. */
    boolean dropsQueueName;

    /** In the root, whether the message is the diverted copy of a management notification. */
    boolean isNotification;

    boolean hasCopies;
    /** Whether an exclusive divert or a dead letter has taken the place of the address's queues. */
    boolean isReplaced;
    /** Whether Artemis passes the message on because of {@code send-to-dla-on-no-route}. */
    boolean isRedirected;
    /** In the root, whether the disk is too full for a message that leaves a queue, or null until that is measured. */
    @Nullable
    Boolean isDiskFull;
    /** In the root, the number of targets that store the message or a copy. */
    int stored;
    /** In the root, the message and the copies that were not stored. */
    final List<Failure> failures = new ArrayList<>();

    /**
     * A message or copy that its target has not stored.
     *
     * @param spare a copy of a large message for its dead letter, because Artemis deletes the body of the message itself
     */
    record Failure(
            NotStored outcome,
            Origin.Action action,
            Routing routing,
            @Nullable Message spare) {}

    Routing(
            Origin origin,
            Message message,
            RoutingContext context,
            @Nullable Transaction tx,
            @Nullable Routing parent,
            @Nullable Divert divert) {
        this.origin = origin;
        this.sent = message;
        this.message = message;
        this.context = context;
        this.address = context.getAddress(message);
        this.tx = tx;
        this.parent = parent;
        this.divert = divert;
        this.hasQueueId = origin == Origin.RETRY && message.getExtraBytesProperty(Message.HDR_ROUTE_TO_IDS) != null;
        this.root = parent == null ? this : parent.root;
        this.depth = parent == null ? 0 : parent.depth + 1;
    }

    /** Begins the routing of an original, in a context of its own with the given settings. */
    static Routing begin(Origin origin, Message message, RoutingContext settings) {
        var context = new RouterContext(settings);
        context.routing = new Routing(origin, message, context, context.getTransaction(), null, null);
        return context.routing;
    }

    /** Works like {@link #begin} for a copy of this message. */
    Routing beginCopy(Origin kind, Message copy, RoutingContext settings, Divert maker) {
        var own = new RouterContext(settings);
        own.routing =
                new Routing(root.isNotification ? Origin.OTHER : kind, copy, own, own.getTransaction(), this, maker);
        return own.routing;
    }

    public Origin origin() {
        return origin;
    }

    /** Returns the routing of the original, which is this one unless the message is a copy. */
    public Routing root() {
        return root;
    }

    /** Returns the message with which the routing began. If Artemis replaces it with a large one, that lacks its marks. */
    public Message sent() {
        return sent;
    }

    public boolean isCopy() {
        return parent != null;
    }

    public SimpleString address() {
        return address;
    }

    /** Returns the diverts and subscriptions that have led to this copy. */
    public Stream<Divert> diverts() {
        return parent == null ? Stream.empty() : Stream.concat(parent.diverts(), Stream.ofNullable(divert));
    }

    /** Returns whether the original is a dead letter or an expired message. A producer can only imitate their markers. */
    public boolean isOfDeadLetter() {
        return root.origin.source() != Origin.Source.PRODUCER
                && MessageMapper.deadLetter(root.message).isPresent();
    }

    /** Returns whether the address has not stored the copy that was made for it. */
    public boolean hasFailedAt(String target) {
        return root.failures.stream()
                .anyMatch(failure -> failure.outcome().address().toString().equals(target));
    }

    /** Removes the queues of the message, because a dead letter has been stored in its place. */
    public void replacedByDeadLetter() {
        context.clear().setReusable(false);
        isReplaced = true;
        root.stored++;
    }

    /**
     * Rolls back the transaction that Artemis has begun for the duplicate id of a failed message. Artemis does so only if the
     * message's own address is full, and would otherwise take a retry for a duplicate.
     */
    void releaseDuplicateId(Exception failure) {
        var begun = root.tx == null ? root.context.getTransaction() : null;
        if (begun != null && begun.getState() != Transaction.State.COMMITTED) {
            try {
                begun.rollback();
            } catch (Exception e) {
                failure.addSuppressed(e);
            }
        }
    }

    /** Returns whether the message is for one queue, which is then its target whatever its kind. */
    public boolean namesQueue() {
        return only != null
                || (hasQueueId && !isRedirected)
                || dropsQueueName
                || CompositeAddress.isFullyQualified(message.getAddress());
    }

    /** Returns whether the message will stay in the queue that it was to leave unless this routing stores it. */
    boolean decidesLeaving() {
        return leavesQueue() && root.stored == 0 && (divert == null || divert.isExclusive());
    }

    boolean leavesQueue() {
        return root.origin.source() == Origin.Source.QUEUE;
    }

    /** Returns the outcome so far. That of a copy is part of its root's. */
    RoutingOutcome outcome() {
        if (isCopy()) {
            return root.outcome();
        }
        var stays = stored == 0 && leavesQueue();
        for (var failure : failures) {
            if (stays || failure.action() == Origin.Action.REJECT) {
                return failure.outcome();
            }
        }
        if (stays) {
            return new NotStored(MessageEnd.UNROUTABLE, address, null);
        }
        return stored > 0 ? RoutingOutcome.Accepted.STORED : RoutingOutcome.Accepted.DROPPED;
    }
}
