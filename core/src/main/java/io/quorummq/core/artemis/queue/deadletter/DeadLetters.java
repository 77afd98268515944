/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.extension.ForwardMode;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.DurabilityUpgrade;
import io.quorummq.core.artemis.message.convert.MessageCopier;
import io.quorummq.core.artemis.queue.deadletter.DeadLetterTargets.Target;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.queue.routing.Undeliverable;
import io.quorummq.core.artemis.queue.routing.UnstoredMessages;
import io.quorummq.core.artemis.queue.trace.QueueTrace.Removal;
import io.quorummq.core.artemis.queue.trace.TraceableQueue;
import io.quorummq.core.artemis.storage.message.DeadLetterHistory;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.message.DeadLetterEvent;
import io.quorummq.core.message.DeliveryFailure;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.trace.TraceStage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds and stores every dead letter, for all kinds of queues. A dead letter is a new message, with a new id, a new
 * retention period and a receive count of zero.
 */
public final class DeadLetters {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);

    private final ActiveMQServer server;
    private final DeadLetterTargets targets;
    private final InstantSource clock;
    private final FeatureLevel level;
    private final LogLimiter warnings;
    private final RecentSends ofForwardedSends = new RecentSends();

    /** The server of an engine. */
    public interface Owner {
        DeadLetters deadLetters();
    }

    /** Why a message is dead-lettered, and how its last attempt has failed if that is the reason. */
    public record Cause(String reason, Optional<DeliveryFailure> lastFailure) {
        public Cause(String reason) {
            this(reason, Optional.empty());
        }

        public static Cause exhausted(MessageReference ref, Optional<DeliveryFailure> lastFailure) {
            return new Cause("received " + ref.getDeliveryCount() + " times", lastFailure);
        }
    }

    public DeadLetters(ActiveMQServer server, TenantResolver owners, InstantSource clock, FeatureLevel level) {
        this.level = level;
        this.server = server;
        this.targets = new DeadLetterTargets(server, owners);
        this.clock = clock;
        this.warnings = new LogLimiter(Duration.ofSeconds(10), clock);
    }

    public static DeadLetters of(ActiveMQServer server) {
        return ((Owner) server).deadLetters();
    }

    public DeadLetterTargets targets() {
        return targets;
    }

    /** Returns the rejected sends that have a dead letter already, and that a bridge may repeat. */
    public RecentSends ofForwardedSends() {
        return ofForwardedSends;
    }

    /**
     * Moves a message out of its queue. The dead letter, the acknowledgement and the end of the lease are one transaction.
     *
     * @param delivering whether the queue counts the message as being delivered to a JMS or AMQP consumer
     * @return false if the target has not stored the message, so that the caller must return it to its queue
     */
    public boolean move(Queue from, MessageReference ref, Target target, Cause cause, boolean delivering)
            throws Exception {
        var tx = new TransactionImpl(server.getStorageManager());
        Attempt attempt;
        try {
            attempt = store(from, ref.getMessage(), ref.getDeliveryCount(), target, cause, tx);
        } catch (Exception e) {
            tx.rollback();
            throw e;
        }
        if (!attempt.isStored()) {
            tx.rollback();
            return false;
        }
        var failure = cause.lastFailure()
                .map(last -> "; last failure: " + last.describe())
                .orElse("");
        acknowledge(from, ref, target, cause.reason() + failure, delivering, tx);
        tx.commit();
        var hasOwnQueue =
                target.isConfigured() && targets.settingsOf(from.getAddress()).isAutoCreateDeadLetterResources();
        if (delivering && (hasOwnQueue || from.isLastValue())) {
            reportMove(ref, target, attempt, tx);
        }
        return true;
    }

    /**
     * Works like {@link #move} for a message that a consumer has given up, if there is a target. Failures are logged: the
     * caller may be a rollback, so an exception would leave the message in no queue.
     */
    public boolean moveDelivered(Queue from, MessageReference ref, Optional<Target> target, Cause cause) {
        try {
            return target.isPresent() && move(from, ref, target.get(), cause, true);
        } catch (Exception e) {
            LOG.error(
                    "Queue {}: failed to dead-letter message {}. It stays in the queue.",
                    from.getName(),
                    ref.getMessageID(),
                    e);
            return false;
        }
    }

    /** Begins a {@link #move} of a message that an administrator has selected, in the given transaction. */
    public PendingMove moveForAdministrator(Queue from, MessageReference ref, Target target, Transaction tx)
            throws Exception {
        var reason = "by an administrator";
        var attempt = store(from, ref.getMessage(), ref.getDeliveryCount(), target, new Cause(reason), tx);
        return new PendingMove(attempt.outcome(), MessageEnd.DEAD_LETTERED, () -> {
            acknowledge(from, ref, target, reason, true, tx);
            reportMove(ref, target, attempt, tx);
        });
    }

    private static void acknowledge(
            Queue from, MessageReference ref, Target target, String reason, boolean delivering, Transaction tx)
            throws Exception {
        if (from instanceof DeadLetterSource source) {
            source.countDeadLetter();
        }
        var traced = new Removal(TraceStage.DEAD_LETTERED, "to " + target.address() + ": " + reason);
        TraceableQueue.removeFrom(from, tx, ref, AckReason.KILLED, delivering, traced);
    }

    /** Calls the hook on which users' Artemis plugins rely for these moves. It cannot undo the move. */
    private void reportMove(MessageReference ref, Target target, Attempt attempt, Transaction tx) {
        try {
            server.callBrokerMessagePlugins(plugin -> plugin.messageMoved(
                    tx, ref, AckReason.KILLED, target.address(), null, null, attempt.letter(), RoutingStatus.OK));
        } catch (ActiveMQException e) {
            LOG.warn("A plugin failed after message {} was dead-lettered", ref.getMessageID(), e);
        }
    }

    /** Stores a dead letter in place of a message that is being routed to the queue, and returns whether that succeeded. */
    public boolean storeInstead(Queue queue, Message message, String reason, @Nullable Transaction tx)
            throws Exception {
        var target = targets.of(queue);
        return target.isPresent()
                && store(queue, message, 0, target.get(), new Cause(reason), tx).isStored();
    }

    private record Attempt(Message letter, RoutingOutcome outcome) {
        boolean isStored() {
            return !(outcome instanceof NotStored);
        }
    }

    private Attempt store(
            Queue from, Message message, int deliveries, Target target, Cause cause, @Nullable Transaction tx)
            throws Exception {
        var type = target.isConfigured() ? null : RoutingType.ANYCAST;
        Callable<Message> letters = () -> {
            var copy = copyOf(message);
            var failure = cause.lastFailure().filter(_ -> level.allows(FeatureLevel.RETRY_POLICIES));
            record(message, copy, new DeadLetter(from.getName().toString(), cause.reason(), failure), deliveries);
            copy.referenceOriginalMessage(message, from.getName());
            return address(copy, target.address(), type);
        };
        var own = target.isConfigured() ? targets.createQueueFor(from.getAddress(), target.address()) : null;
        var letter = letters.call();
        var outcome = route(letter, type, null, tx);
        // The filter of that queue matches no message of a wildcard subscription, which has another address.
        // Artemis may also have chosen a disabled queue of the dead-letter address.
        if (outcome instanceof NotStored && own != null) {
            letter = letters.call();
            outcome = route(letter, type, own, tx);
        }
        if (outcome instanceof NotStored failure) {
            warnOfKept(from, message.getMessageID(), failure.describe());
        }
        return new Attempt(letter, outcome);
    }

    /** Logs, at a limited rate, that a message could not leave its queue. */
    public void warnOfKept(Queue queue, long messageId, String cause) {
        if (warnings.allows()) {
            LOG.warn(
                    "Queue {}: message {} was not dead-lettered and stays in the queue, because {}",
                    queue.getName(),
                    messageId,
                    cause);
        }
    }

    /**
     * Stores a message that its target has not taken, in a new queue if necessary.
     *
     * @param copies creates the message, because Artemis deletes the body of a large one that it cannot route
     * @return false if the dead-letter queue is disabled or full
     */
    public boolean storeUndeliverable(Callable<Message> copies, Undeliverable why, @Nullable Transaction tx)
            throws Exception {
        var target = targets.ofUndeliverable(why.address());
        var isRemote = targets.owners().isRemote(target.toString());
        var namesQueue = why.bypassesDiverts() && !CompositeAddress.isFullyQualified(target);
        Callable<Message> letters = () -> {
            var letter = copies.call();
            markUndeliverable(letter, why);
            if (!letter.isDurable()) {
                DurabilityUpgrade.makeDurable(letter);
            }
            return address(letter, namesQueue ? CompositeAddress.toFullyQualified(target, target) : target, null);
        };
        if (!isRemote) {
            return storeAt(target, letters, tx);
        }
        var letter = letters.call();
        ForwardMode.UNDELIVERABLE.applyTo(letter);
        return !(route(letter, null, null, tx) instanceof NotStored);
    }

    /** Works like {@link #storeUndeliverable} with copies of the message. */
    public boolean storeUndeliverableCopy(Message message, Undeliverable why, @Nullable Transaction tx)
            throws Exception {
        return storeUndeliverable(() -> copyOf(message), why, tx);
    }

    private Message copyOf(Message message) throws ActiveMQException {
        var copy = MessageCopier.copyForMove(message, server.getStorageManager().generateID());
        return MessageRouter.of(server).withOrigin(message, copy);
    }

    /** Stores an undeliverable dead letter on this shard. One that names its queue bypasses the diverts of the address. */
    public boolean storeAt(SimpleString address, Callable<Message> letters, @Nullable Transaction tx) throws Exception {
        var letter = LargeServerMessageImpl.checkLargeMessage(letters.call(), server.getStorageManager());
        if (!CompositeAddress.isFullyQualified(letter.getAddressSimpleString())) {
            if (!(route(letter, null, null, tx) instanceof NotStored)) {
                return true;
            }
            letter = letters.call();
        }
        var only = targets.lastResort(address, letter);
        if (only == null) {
            UnstoredMessages.deleteBody(letter);
            return false;
        }
        var type = ((Queue) only.getBindable()).getRoutingType();
        return !(route(address(letter, only.getAddress(), type), type, only, tx) instanceof NotStored);
    }

    /** Records the reason on a message, and the queue to which a redrive sends it. */
    public void markUndeliverable(Message message, Undeliverable why) {
        var earlier = MessageMapper.deadLetter(message).filter(letter -> why.keepsSource());
        var queue = earlier.map(DeadLetter::sourceQueue)
                .orElse(CompositeAddress.extractQueueName(why.address()).toString());
        record(message, message, new DeadLetter(queue, why.reason()), 0);
        if (earlier.isEmpty()) {
            message.referenceOriginalMessage(message, SimpleString.of(queue));
        }
    }

    private void record(Message original, Message letter, DeadLetter cause, int deliveries) {
        DeadLetterHistory.add(original, letter, new DeadLetterEvent(clock.millis(), cause, deliveries));
        MessageMapper.setDeadLetterReason(letter, cause.reason());
        DeadLetterHistory.setLastFailure(letter, cause.lastFailure());
    }

    private Message address(Message letter, SimpleString target, @Nullable RoutingType type) throws Exception {
        letter.setAddress(target);
        letter.setExpiration(0);
        letter.setScheduledDeliveryTime(0L);
        letter.setRoutingType(type);
        MessageEncoding.updateAfterMove(letter);
        return LargeServerMessageImpl.checkLargeMessage(letter, server.getStorageManager());
    }

    private RoutingOutcome route(
            Message letter, @Nullable RoutingType type, @Nullable Binding only, @Nullable Transaction tx)
            throws Exception {
        var context = new RoutingContextImpl(tx).setRoutingType(type).setDuplicateDetection(false);
        return MessageRouter.of(server).transfer(letter, Origin.DEAD_LETTERING, context, only);
    }
}
