/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.Bindings;
import org.apache.activemq.artemis.core.postoffice.DuplicateIDCache;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.postoffice.impl.LocalQueueBinding;
import org.apache.activemq.artemis.core.postoffice.impl.PostOfficeImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessage;
import org.apache.qpid.proton.amqp.Binary;
import org.jspecify.annotations.Nullable;

/**
 * The post office as queues see it. It passes expired and moved messages to the router, and all other calls of a queue to the real
 * post office. Artemis has no hook for an expiry, and abandons the message if its routing throws. A proxy would not do,
 * because a queue casts its post office when it finds a slow consumer.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized")
public final class QueuePostOffice extends PostOfficeImpl {
    private static final int LAST_MOVE = TransactionProperty.LAST_MOVE.index();
    private static final int LAST_EXPIRY = TransactionProperty.LAST_EXPIRY.index();

    /**
     * The result of routing an expired message.
     *
     * @param tx the transaction of the copy, in which the message must be acknowledged unless there is a failure
     * @param failure why the message must stay in its queue
     */
    public record Expiry(Transaction tx, @Nullable String failure) {}

    public QueuePostOffice(ActiveMQServer server) {
        super(server, null, null, null, null, -1, -1, new WildcardConfiguration(), 0, false, null);
    }

    /** Returns the result if Artemis has just routed an expired message for the transaction. */
    public static @Nullable Expiry takeExpiry(Transaction tx) {
        if (!(tx.getProperty(LAST_EXPIRY) instanceof Expiry expiry)) {
            return null;
        }
        tx.putProperty(LAST_EXPIRY, null);
        return expiry;
    }

    /** Works like {@link #takeExpiry} for a message that Artemis' management API moves or retries. */
    public static @Nullable RoutingOutcome takeOutcomeOfMove(Transaction tx) {
        if (!(tx.getProperty(LAST_MOVE) instanceof RoutingOutcome outcome)) {
            return null;
        }
        tx.putProperty(LAST_MOVE, null);
        return outcome;
    }

    @Override
    public RoutingStatus route(
            Message copy, RoutingContext context, boolean direct, boolean rejectDuplicates, @Nullable Binding only)
            throws Exception {
        // Only an expiry keeps its move from the mirrors.
        return context.getMirrorOption() == RoutingContext.MirrorOption.disabled
                ? routeExpired(copy, context)
                : routeMoved(copy, context, rejectDuplicates, only);
    }

    private RoutingStatus routeMoved(
            Message copy, RoutingContext context, boolean rejectsDuplicates, @Nullable Binding binding)
            throws Exception {
        var tx = context.getTransaction();
        var routing = new Routing(MessageRouter.expected(), copy, context, tx);
        routing.only = routing.origin == Origin.RETRY ? queueOfRetry(copy) : binding;
        // Artemis would also record the id of a failed move, and delete the message as a duplicate in the next one.
        var id = copy.getDuplicateIDBytes();
        var address = routing.address;
        var isNewId = id != null && !getDuplicateIDCache(address).contains(id);
        context.setDuplicateDetection(!isNewId);
        var status = MessageRouter.of(getServer()).transfer(routing, rejectsDuplicates, binding);
        if (status != RoutingStatus.DUPLICATED_ID) {
            tx.putProperty(LAST_MOVE, routing.outcome());
        }
        if (isNewId && routing.stored > 0) {
            getDuplicateIDCache(address).addToCache(id, tx);
        }
        return status;
    }

    /** Artemis writes the queue of a retried AMQP message where its routing does not look for it. */
    private @Nullable Binding queueOfRetry(Message copy) {
        if (!(copy instanceof AMQPMessage
                && copy.removeProperty(Message.HDR_ROUTE_TO_IDS) instanceof Binary id
                && id.getLength() == Long.BYTES)) {
            return null;
        }
        return QueueAddress.bindingsOf(getServer(), copy.getAddressSimpleString()).stream()
                .filter(binding -> binding instanceof LocalQueueBinding
                        && binding.getID() == id.asByteBuffer().getLong())
                .findAny()
                .orElse(null);
    }

    /** Each message gets its own transaction, or one failure would hold up all others in every scan. */
    private RoutingStatus routeExpired(Message copy, RoutingContext context) throws Exception {
        var shared = context.getTransaction();
        var own = new TransactionImpl(getServer().getStorageManager());
        context.setTransaction(own);
        var routing = new Routing(Origin.EXPIRY, copy, context, own);
        var status = RoutingStatus.NO_BINDINGS;
        String failure = null;
        try {
            status = MessageRouter.of(getServer()).transfer(routing, false, null);
            if (routing.outcome() instanceof NotStored outcome) {
                failure = outcome.describe();
            } else if (own.getState() != Transaction.State.ACTIVE) {
                failure = "a copy of it was rejected at " + routing.address;
            }
        } catch (Exception e) {
            UnstoredMessages.deleteBody(copy);
            failure = "routing it to " + routing.address + " has failed: " + e;
        }
        if (failure == null) {
            shared.addOperation(new TransactionOperationAbstract() {
                @Override
                public void beforeCommit(Transaction committing) throws Exception {
                    own.commit();
                }
            });
        } else {
            own.rollback();
        }
        shared.putProperty(LAST_EXPIRY, new Expiry(own, failure));
        return status;
    }

    private PostOffice real() {
        return getServer().getPostOffice();
    }

    @Override
    public boolean isStarted() {
        return real().isStarted();
    }

    @Override
    public AddressInfo getAddressInfo(SimpleString address) {
        return real().getAddressInfo(address);
    }

    @Override
    public Binding getBinding(SimpleString name) {
        return real().getBinding(name);
    }

    @Override
    public Stream<Binding> getAllBindings() {
        return real().getAllBindings();
    }

    @Override
    public Bindings lookupBindingsForAddress(SimpleString address) throws Exception {
        return real().lookupBindingsForAddress(address);
    }

    @Override
    public Binding removeBinding(SimpleString name, Transaction tx, boolean deleteData) throws Exception {
        return real().removeBinding(name, tx, deleteData);
    }

    @Override
    public DuplicateIDCache getDuplicateIDCache(SimpleString address) {
        return real().getDuplicateIDCache(address);
    }

    @Override
    public void processRoute(Message message, RoutingContext context, boolean direct) throws Exception {
        real().processRoute(message, context, direct);
    }

    @Override
    public void preAcknowledge(Transaction tx, MessageReference ref, AckReason reason) {
        real().preAcknowledge(tx, ref, reason);
    }

    @Override
    public void postAcknowledge(MessageReference ref, AckReason reason) {
        real().postAcknowledge(ref, reason);
    }
}
