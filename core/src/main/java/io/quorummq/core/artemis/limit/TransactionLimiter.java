/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerResourcePlugin;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperation;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/** Limits the number and memory of client transactions, both local and XA. */
public final class TransactionLimiter implements SendStep, ActiveMQServerMessagePlugin, ActiveMQServerResourcePlugin {
    private static final int PROPERTY = TransactionProperty.OPEN_TRANSACTION.index();

    /**
     * The memory charged for an acknowledgement or a paged message, and for any other message in addition to its
     * content.
     */
    private static final long ENTRY_BYTES = 500;

    private static final long REFERENCE_BYTES = 128;

    /** The memory charged for the open file of a large message. */
    private static final long LARGE_MESSAGE_BYTES = 2048;

    /**
     * The divisor for the share of its size that a paged message is charged. Consumers must read past the message until
     * its transaction ends.
     */
    private static final int PAGED_SIZE_DIVISOR = 32;

    private final ActiveMQServer server;
    private final LimitCounters ofBroker;
    private final long bytesMax;
    private final long brokerBytesMax;
    private final AtomicLong brokerBytes = new AtomicLong();
    private final Set<OpenTransaction> open = ConcurrentHashMap.newKeySet();

    TransactionLimiter(ActiveMQServer server, ResourceLimits limits, LimitCounters ofBroker) {
        this.server = server;
        this.ofBroker = ofBroker;
        this.bytesMax = limits.max(ResourceLimit.TRANSACTION_BYTES);
        this.brokerBytesMax = limits.max(ResourceLimit.BROKER_TRANSACTION_BYTES);
    }

    /**
     * Starts tracking the transaction unless it is already tracked. If there are too many transactions, it fails
     * immediately.
     */
    public OpenTransaction track(Transaction tx, ConnectionUsage owner) {
        if (tx.getProperty(PROPERTY) instanceof OpenTransaction known) {
            return known;
        }
        var tracked = attach(tx, new OpenTransaction(server, this, tx, owner));
        tracked.count();
        return tracked;
    }

    /** Returns the limit violation for which the transaction was rolled back, if any. */
    public static Optional<LimitExceededException> failureOf(@Nullable Transaction tx) {
        return tx != null && tx.getProperty(PROPERTY) instanceof OpenTransaction tracked
                ? tracked.failure()
                : Optional.empty();
    }

    /**
     * Returns each consumer's acknowledgements in its oldest open transaction. Prepared transactions are omitted,
     * because only their transaction manager can end them.
     */
    public Map<ServerConsumer, UncommittedAcks> uncommittedAcks() {
        var byConsumer = new HashMap<ServerConsumer, UncommittedAcks>();
        for (var tracked : open) {
            if (tracked.canFail()) {
                tracked.acknowledgements()
                        .forEach((consumer, acks) -> byConsumer.merge(consumer, acks, UncommittedAcks::earlier));
            }
        }
        return byConsumer;
    }

    /** Returns the messages of the queue that consumers have acknowledged in transactions that are still open. */
    public Stream<MessageReference> acknowledgedOf(Queue queue) {
        return open.stream().flatMap(tracked -> tracked.acknowledgedOf(queue));
    }

    private OpenTransaction attach(Transaction tx, OpenTransaction tracked) {
        open.add(tracked);
        tx.putProperty(PROPERTY, tracked);
        tx.addOperation(tracked);
        return tracked;
    }

    /** Counts the prepared transactions that are loaded from the journal. */
    @Override
    public void afterPutTransaction(Xid xid, Transaction tx, @Nullable RemotingConnection connection) {
        if (tx.getState() != Transaction.State.PREPARED || tx.getProperty(PROPERTY) != null) {
            return;
        }
        var tracked = new OpenTransaction(server, this, tx, null);
        ofBroker.add(ResourceLimit.TRANSACTIONS, 1);
        tracked.markCounted();
        tracked.add(tx.getAllOperations().stream()
                .map(TransactionOperation::getRelatedMessageReferences)
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .mapToLong(ref -> ENTRY_BYTES + (ref.isPaged() ? 0 : ref.getMessageMemoryEstimate()))
                .sum());
        attach(tx, tracked);
    }

    /** Charges a routed message to its transaction. Also called for the copies that diverts and subscriptions route. */
    @Override
    public void afterStore(Message message, RoutingContext context, RoutingStatus result) {
        var tx = context.getTransaction();
        if (tx == null || !(tx.getProperty(PROPERTY) instanceof OpenTransaction tracked)) {
            return;
        }
        var references = message.getRefCount(); // The count is zero if the message was paged.
        if (message.isLargeMessage()) {
            charge(tracked, LARGE_MESSAGE_BYTES + references * REFERENCE_BYTES);
        } else if (references == 0) {
            charge(tracked, ENTRY_BYTES + message.getEncodeSize() / PAGED_SIZE_DIVISOR);
        } else {
            charge(tracked, ENTRY_BYTES + message.getMemoryEstimate() + references * REFERENCE_BYTES);
            if (tracked.bytes() > bytesMax / 4 || brokerBytes.get() > brokerBytesMax / 2) {
                context.getContexListing().keySet().forEach(this::startPaging);
            }
        }
    }

    /**
     * Starts paging the address, so that further messages go to disk and a transaction can be much larger than its
     * memory limit.
     */
    private void startPaging(SimpleString address) {
        try {
            var store = server.getPagingManager().getPageStore(address);
            if (store != null && store.getAddressFullMessagePolicy() == AddressFullMessagePolicy.PAGE) {
                store.startPaging();
            }
        } catch (Exception e) {
            throw new IllegalStateException("Failed to start paging on address " + address, e);
        }
    }

    /** Charges an acknowledgement to its transaction. The message itself is accounted for by its queue. */
    @Override
    public void messageAcknowledged(
            @Nullable Transaction tx, MessageReference ref, AckReason reason, @Nullable ServerConsumer consumer) {
        if (tx != null && tx.getProperty(PROPERTY) instanceof OpenTransaction tracked) {
            if (consumer != null) {
                tracked.addAcknowledgement(consumer, ref);
            }
            charge(tracked, ENTRY_BYTES);
        }
    }

    /** Charges a message that a transaction holds without having routed it. */
    public void chargeMessage(Transaction tx, long bytes) {
        if (tx.getProperty(PROPERTY) instanceof OpenTransaction tracked) {
            charge(tracked, ENTRY_BYTES + bytes);
        }
    }

    private void charge(OpenTransaction tracked, long bytes) {
        if (tracked.add(bytes) > bytesMax) {
            tracked.fail(ResourceLimit.TRANSACTION_BYTES);
        }
        while (brokerBytes.get() > brokerBytesMax) {
            var largest = open.stream()
                    .filter(candidate -> candidate.canFail() && candidate.bytes() > 0)
                    .max(Comparator.comparingLong(OpenTransaction::bytes));
            if (largest.isEmpty()) {
                return; // The remaining transactions are prepared.
            }
            largest.get().fail(ResourceLimit.BROKER_TRANSACTION_BYTES);
        }
    }

    void addBytes(long change) {
        brokerBytes.addAndGet(change);
    }

    void release(@Nullable ConnectionUsage owner) {
        if (owner == null) {
            ofBroker.add(ResourceLimit.TRANSACTIONS, -1);
        } else {
            owner.release(LimitedResource.TRANSACTION);
        }
    }

    void remove(OpenTransaction ended) {
        open.remove(ended);
    }

    long bytes() {
        return brokerBytes.get();
    }

    long largestBytes() {
        return open.stream().mapToLong(OpenTransaction::bytes).max().orElse(0);
    }
}
