/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.queue.MessageEnd;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the table in {@link Origin} to the messages and copies that their targets have not stored. */
public final class UnstoredMessages {
    private static final Logger LOG = LoggerFactory.getLogger(UnstoredMessages.class);

    private final ActiveMQServer server;
    private final DeadLetterStore deadLetters;
    private final DropCounter drops;

    /** Stores undeliverable messages. */
    public interface DeadLetterStore {
        /**
         * Returns whether the dead letter was stored.
         *
         * @param copies creates the message anew for each attempt
         */
        boolean store(Callable<Message> copies, Undeliverable why, @Nullable Transaction tx) throws Exception;
    }

    /** Counts dropped messages. */
    public interface DropCounter {
        void record(
                MessageEnd reason,
                SimpleString address,
                @Nullable Queue queue,
                Message message,
                @Nullable Transaction tx);
    }

    public UnstoredMessages(ActiveMQServer server, DeadLetterStore deadLetters, DropCounter drops) {
        this.server = server;
        this.deadLetters = deadLetters;
        this.drops = drops;
    }

    /** Notes a failure. What follows from it depends on the other copies, so it waits for {@link #settle}. */
    void add(Routing routing, NotStored outcome, Origin.Action action) throws ActiveMQException {
        var needsSpare = routing.isCopy() && routing.message.isLargeMessage() && action == Origin.Action.DEAD_LETTER;
        routing.root.failures.add(
                new Routing.Failure(outcome, action, routing, needsSpare ? copyOf(routing.message) : null));
    }

    /** Notes that a full address has dropped a message instead of writing it. */
    void addDropped(Routing routing, NotStored outcome, Origin.Action action) {
        var failure = new Routing.Failure(outcome, action, routing, null);
        routing.root.failures.add(failure);
        // The failures of copies have yet to be settled.
        if (!routing.isCopy() && !(routing.outcome() instanceof NotStored)) {
            drop(failure, routing.tx);
        }
    }

    void addDuplicate(Routing routing) {
        var meant = new TargetInspector(server).whyNoQueue(routing).map(NotStored::queue);
        drops.record(MessageEnd.DUPLICATE, routing.address, meant.orElse(null), routing.message, routing.tx);
    }

    /**
     * Dead-letters or drops what was not stored, unless the caller is going to reject or keep the message. Must be called
     * when all copies are routed and the original is about to be stored, so that dead letters join its transaction.
     *
     * @throws ActiveMQAddressFullException if the message would be lost because no dead-letter queue takes it
     */
    void settle(Routing root) throws Exception {
        if (root.failures.isEmpty()) {
            return;
        }
        try {
            if (!(root.outcome() instanceof NotStored outcome)) {
                deadLetterOrDrop(root);
            } else if (root.origin == Origin.EXPIRY) {
                deadLetter(root, root.message, new Undeliverable(outcome.address(), outcome.cause(), true, false));
            }
        } finally {
            deleteSpares(root);
        }
    }

    private void deadLetterOrDrop(Routing root) throws Exception {
        var dropped = new ArrayList<Routing.Failure>();
        NotStored lost = null;
        for (var failure : root.failures) {
            var outcome = failure.outcome();
            if (failure.action() != Origin.Action.DEAD_LETTER) {
                dropped.add(failure);
            } else if (!deadLetter(
                    root,
                    Objects.requireNonNullElse(failure.spare(), failure.routing().message),
                    new Undeliverable(outcome.address(), outcome.cause(), false, root.isOfDeadLetter()))) {
                lost = outcome;
                dropped.add(failure);
            }
        }
        if (lost != null && root.stored == 0 && root.origin != Origin.OTHER) {
            throw new ActiveMQAddressFullException(lost.describe() + ", and the dead-letter queue does not accept it");
        }
        dropped.forEach(failure -> drop(failure, root.context.getTransaction()));
    }

    private boolean deadLetter(Routing root, Message message, Undeliverable why) throws Exception {
        var isStored = deadLetters.store(() -> copyOf(message), why, root.context.getTransaction());
        if (isStored) {
            root.stored++;
        }
        return isStored;
    }

    private void drop(Routing.Failure failure, @Nullable Transaction tx) {
        if (failure.routing().origin != Origin.OTHER && failure.action() != Origin.Action.NONE) {
            var outcome = failure.outcome();
            var reason = failure.action() == Origin.Action.DROP ? outcome.reason() : MessageEnd.UNROUTABLE;
            drops.record(reason, outcome.address(), outcome.queue(), failure.routing().message, tx);
        }
    }

    private Message copyOf(Message message) throws ActiveMQException {
        var copy = MessageCopier.copyForMove(message, server.getStorageManager().generateID());
        return MessageRouter.of(server).withOrigin(message, copy);
    }

    void deleteSpares(Routing root) {
        root.failures.replaceAll(failure -> {
            deleteBody(failure.spare());
            return new Routing.Failure(failure.outcome(), failure.action(), failure.routing(), null);
        });
    }

    /** Deletes the body of a large message that will not be routed. */
    public static void deleteBody(@Nullable Message message) {
        if (message instanceof LargeServerMessage large) {
            try {
                large.deleteFile();
            } catch (Exception e) {
                LOG.debug("Failed to delete the body of message {}; the next start does", message.getMessageID(), e);
            }
        }
    }
}
