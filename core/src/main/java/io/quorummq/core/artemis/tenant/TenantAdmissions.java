/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.extension.OutboxName;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.tenant.TenantName;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerAddressPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerResourcePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperation;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.core.transaction.TransactionPropertyIndexes;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an empty tenant empty while it is being deleted. A closed tenant gets no new address, queue or message.
 *
 * <p>An empty tenant can still store messages in its dead-letter queues and outboxes. A send to one of those registers
 * itself before it checks that the tenant is open, and a deletion closes the tenant before it looks for such sends. So at
 * least one of the two is rejected.
 */
public final class TenantAdmissions
        implements SendStep, ActiveMQServerAddressPlugin, ActiveMQServerQueuePlugin, ActiveMQServerResourcePlugin {
    private static final long QUEUE_WAIT_SECONDS_MAX = 5;

    private final ActiveMQServer server;
    private final TenantResolver owners;
    private final Set<TenantName> closed = ConcurrentHashMap.newKeySet();

    /** The references are weak, because Artemis abandons some transactions after a failure. */
    private final Set<PendingSend> pending = Collections.newSetFromMap(new WeakHashMap<>());

    private volatile Predicate<TenantName> usesOutbox = any -> false;

    TenantAdmissions(ActiveMQServer server, TenantResolver owners) {
        this.server = server;
        this.owners = owners;
    }

    /** Sets the test for whether one of a tenant's outboxes has a message or is about to get one. */
    public void watchOutboxes(Predicate<TenantName> isInUse) {
        usesOutbox = isInUse;
    }

    /** Closes the tenant. Artemis creates addresses and queues under this lock, so none appears afterward. */
    void close(TenantName tenant) {
        synchronized (server.getPostOffice()) {
            closed.add(tenant);
        }
    }

    void open(TenantName tenant) {
        closed.remove(tenant);
    }

    public boolean isClosed(TenantName tenant) {
        return closed.contains(tenant);
    }

    /** Throws if the tenant of the address is closed. */
    public void requireOpen(String address) throws ActiveMQException {
        if (!closed.isEmpty() && closed.contains(owners.of(address))) {
            throw new ActiveMQIllegalStateException(
                    "Cannot use address " + address + ": tenant " + owners.of(address) + " is being deleted");
        }
    }

    /** Returns whether a message may still appear. If not, all earlier ones are already counted by their queues. */
    boolean hasPendingSends(TenantName tenant) {
        List<PendingSend> sends;
        synchronized (pending) {
            sends = List.copyOf(pending);
        }
        new TenantDeadLetterQueues(server, tenant).existing().forEach(TenantAdmissions::awaitArrivals);
        return sends.stream().anyMatch(send -> send.concerns.test(tenant)) || usesOutbox.test(tenant);
    }

    /** Waits until the queue counts the messages that were confirmed so far, which its own thread adds later. */
    public static void awaitArrivals(Queue queue) {
        CompletableFuture.runAsync(() -> {}, queue.getExecutor())
                .orTimeout(QUEUE_WAIT_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void beforeAddAddress(AddressInfo address, boolean reload) throws ActiveMQException {
        if (!reload) {
            requireOpen(address.getName().toString());
        }
    }

    @Override
    public void beforeCreateQueue(QueueConfiguration queue) throws ActiveMQException {
        requireOpen(queue.getAddress().toString());
    }

    @Override
    public void beforeStore(Message message, RoutingContext context) throws ActiveMQException {
        if (!owners.isMultiTenant()) {
            return;
        }
        var address = String.valueOf(context.getAddress(message));
        if (TenantDeadLetterQueues.mayInclude(address)) {
            message.setUserContext(PendingSend.class, register(owners.of(address)::equals));
        }
        try {
            requireOpen(address);
        } catch (ActiveMQException rejection) {
            if (context.getTransaction() != null) {
                // A core client does not wait for the response to a send in a transaction.
                context.getTransaction().markAsRollbackOnly(rejection);
            }
            throw rejection;
        }
    }

    @Override
    public void afterStore(Message message, RoutingContext context, RoutingStatus result) {
        var send = detach(message);
        if (send == null) {
            return;
        }
        var tx = context.getTransaction();
        if (tx == null
                || tx.getState() == Transaction.State.COMMITTED
                || tx.getState() == Transaction.State.ROLLEDBACK) {
            server.getStorageManager().afterCompleteOperations(send);
        } else {
            tx.addOperation(send);
        }
    }

    @Override
    public void onStoreFailure(Message message) {
        var send = detach(message);
        if (send != null) {
            send.done();
        }
    }

    private static @Nullable PendingSend detach(Message message) {
        if (message.getUserContext(PendingSend.class) instanceof PendingSend send) {
            message.setUserContext(PendingSend.class, null);
            return send;
        }
        return null;
    }

    /** Registers the transactions that were prepared before this engine started. */
    @Override
    public void afterPutTransaction(Xid xid, Transaction tx, @Nullable RemotingConnection connection) {
        if (connection == null && tx.getState() == Transaction.State.PREPARED) {
            tx.addOperation(register(tenant -> mayInvolve(tx, tenant)));
        }
    }

    /** A loaded transaction does not know the queues of its paged messages, but their addresses are still paging. */
    private boolean mayInvolve(Transaction tx, TenantName tenant) {
        return (tx.getProperty(TransactionPropertyIndexes.PAGE_TRANSACTION) != null && isPaging(tenant))
                || tx.getAllOperations().stream()
                        .map(TransactionOperation::getRelatedMessageReferences)
                        .filter(Objects::nonNull)
                        .flatMap(List::stream)
                        .anyMatch(ref -> holderOf(ref.getQueue().getAddress()).equals(tenant));
    }

    private boolean isPaging(TenantName tenant) {
        return server.getPostOffice()
                .getAllBindings()
                .filter(binding -> holderOf(binding.getAddress()).equals(tenant))
                .anyMatch(binding -> binding.getBindable() instanceof Queue queue
                        && queue.getPagingStore() != null
                        && queue.getPagingStore().isPaging());
    }

    private TenantName holderOf(SimpleString address) {
        return OutboxName.parse(address).map(OutboxName::tenant).orElseGet(() -> owners.of(address.toString()));
    }

    private PendingSend register(Predicate<TenantName> concerns) {
        var send = new PendingSend(concerns);
        synchronized (pending) {
            pending.add(send);
        }
        return send;
    }

    private final class PendingSend extends TransactionOperationAbstract implements IOCallback {
        private final Predicate<TenantName> concerns;

        PendingSend(Predicate<TenantName> concerns) {
            this.concerns = concerns;
        }

        @Override
        public void done() {
            synchronized (pending) {
                pending.remove(this);
            }
        }

        @Override
        public void onError(int code, String message) {
            done();
        }

        @Override
        public void afterCommit(Transaction tx) {
            done();
        }

        @Override
        public void afterRollback(Transaction tx) {
            done();
        }
    }
}
