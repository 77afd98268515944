/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.artemis.extension.OutboxName;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.tenant.TenantName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.postoffice.impl.PostOfficeImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerResourcePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the outboxes of an engine on demand, and deletes those that are no longer used. */
final class OutboxRegistry implements ActiveMQServerResourcePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxRegistry.class);

    /** The number of sweeps for which an empty outbox is kept, because creating one costs several synchronous writes. */
    private static final int IDLE_SWEEPS = 60;

    /** Replaces {@link #IDLE_SWEEPS} once half of the limit is used. */
    private static final int IDLE_SWEEPS_WHEN_CROWDED = 2;

    private final ActiveMQServer server;
    private final TenantResolver owners;
    private final ForwardingChannel channel;
    private final long outboxesMax;
    private final Map<String, Outbox> outboxes = new ConcurrentHashMap<>();
    private final Map<Long, PositionJournal.Position> storedPositions = new HashMap<>();
    private final List<Outbox> loaded = new ArrayList<>();

    /** The transactions that were prepared before this engine started. Any of them may have sent to a loaded outbox. */
    private final AtomicInteger recoveredTransactions = new AtomicInteger();

    private volatile long lastLoadedId;

    OutboxRegistry(ActiveMQServer server, TenantResolver owners, ForwardingChannel channel, long outboxesMax) {
        this.server = server;
        this.owners = owners;
        this.channel = channel;
        this.outboxesMax = outboxesMax;
    }

    void readPosition(RecordInfo stored) {
        var position = PositionJournal.decode(stored);
        storedPositions.put(position.source(), position);
    }

    @Override
    public void afterPutTransaction(Xid xid, Transaction tx, @Nullable RemotingConnection connection) {
        if (connection == null && tx.getState() == Transaction.State.PREPARED) {
            recoveredTransactions.incrementAndGet();
            tx.addOperation(new TransactionOperationAbstract() {
                @Override
                public void afterCommit(Transaction committed) {
                    recoveredTransactions.decrementAndGet();
                }

                @Override
                public void afterRollback(Transaction rolledBack) {
                    recoveredTransactions.decrementAndGet();
                }
            });
        }
    }

    /** Finds the outboxes among the stored queues. */
    void load(Collection<? extends Queue> queues) {
        for (var queue : queues) {
            OutboxName.parse(queue.getName()).ifPresent(name -> loaded.add(open(name, queue)));
        }
        loaded.sort(Comparator.comparingLong(outbox -> outbox.name().id()));
        for (var outbox : loaded) {
            outboxes.put(outbox.name().address(), outbox);
        }
        lastLoadedId = loaded.isEmpty() ? 0 : loaded.getLast().name().id();
    }

    private Outbox open(OutboxName name, Queue queue) {
        var position = storedPositions.remove(name.id());
        return new Outbox(server, name, queue, new OutboxForwarder(server, channel, name, queue, position));
    }

    /** Starts forwarding from the loaded outboxes, and completes the deletions that a crash interrupted. */
    void start() throws Exception {
        for (var outbox : loaded) {
            if (outbox.equals(outboxes.get(outbox.name().address()))) {
                outbox.forwarder().start();
            } else {
                delete(outbox); // An outbox is replaced only after it was found empty.
            }
        }
        loaded.clear();
        synchronized (server.getPostOffice()) {
            for (var orphan : storedPositions.values()) {
                new PositionJournal(server).delete(orphan);
            }
            storedPositions.clear();
        }
    }

    /** Returns the outbox of an address, with a reservation for one message. */
    Outbox reserve(String address) throws Exception {
        var known = outboxes.get(address);
        if (known != null && isObsolete(known)) {
            retire(known);
        } else if (known != null && known.reserve()) {
            return known;
        }
        // Queues are created under this monitor, so a second lock could deadlock with it.
        synchronized (server.getPostOffice()) {
            known = outboxes.get(address);
            if (known != null && known.reserve()) {
                return known;
            }
            if (outboxes.size() >= outboxesMax) {
                throw new ActiveMQAddressFullException("cannot forward a message to " + address + ": shard "
                        + owners.shard()
                        + " already has outboxes for " + outboxes.size() + " addresses of other shards; allowed: "
                        + outboxesMax + ", which depends on queues-max");
            }
            var name = new OutboxName(
                    owners.of(address), server.getStorageManager().generateID(), address);
            var created = open(name, server.createQueue(Outbox.configurationOf(name), true));
            created.forwarder().start();
            created.reserve();
            outboxes.put(address, created);
            return created;
        }
    }

    /** Returns whether a tenant has been created or deleted since the outbox was, and has taken its address or its queue. */
    private boolean isObsolete(Outbox outbox) {
        return !outbox.name().tenant().equals(owners.of(outbox.name().address()))
                || server.locateQueue(outbox.queue().getName()) == null;
    }

    /** Deletes an obsolete outbox, whose messages no shard would accept. */
    private void retire(Outbox outbox) throws ActiveMQAddressFullException {
        var address = outbox.name().address();
        if (server.locateQueue(outbox.queue().getName()) != null && !outbox.closeIfIdle(1)) {
            throw new ActiveMQAddressFullException("cannot forward a message to " + address + ": its outbox on shard "
                    + owners.shard() + " still has messages of tenant "
                    + outbox.name().tenant()
                    + "; delete them with 'quorummq shard discard'");
        }
        if (outboxes.remove(address, outbox)) {
            delete(outbox);
        }
    }

    Optional<Outbox> find(String address) {
        return Optional.ofNullable(outboxes.get(address));
    }

    boolean isInUseBy(TenantName tenant) {
        return outboxes.values().stream()
                .anyMatch(outbox -> outbox.name().tenant().equals(tenant) && outbox.isInUse());
    }

    Collection<Outbox> all() {
        return outboxes.values();
    }

    /** Deletes the idle outboxes, and lets the owners forget the positions that no outbox will ask for again. */
    void sweep() {
        for (var outbox : List.copyOf(outboxes.values())) {
            var isNeeded =
                    channel.isClosed() || (outbox.name().id() <= lastLoadedId && recoveredTransactions.get() > 0);
            if (!isNeeded
                    && outbox.closeIfIdle(2L * outboxes.size() > outboxesMax ? IDLE_SWEEPS_WHEN_CROWDED : IDLE_SWEEPS)
                    && outboxes.remove(outbox.name().address(), outbox)) {
                delete(outbox);
            }
        }
        var postOffice = server.getPostOffice();
        if (postOffice != null && !channel.isClosed()) {
            // An outbox that is created later begins with a higher id than all of these.
            synchronized (postOffice) {
                outboxes.values().stream()
                        .mapToLong(outbox -> outbox.forwarder().sequence())
                        .min()
                        .ifPresent(channel::floor);
            }
        }
    }

    private void delete(Outbox outbox) {
        var queue = outbox.queue().getName();
        try {
            if (server.locateQueue(queue) != null) {
                server.destroyQueue(queue, null, false, true, false);
            }
            outbox.forwarder().deletePosition();
            if (server.getAddressInfo(queue) != null) {
                server.removeAddressInfo(queue, null);
            }
            ((PostOfficeImpl) server.getPostOffice())
                    .getDuplicateIDCaches()
                    .computeIfPresent(
                            SimpleString.of(outbox.name().address()),
                            (address, ids) -> ids.getMap().isEmpty() ? null : ids);
        } catch (Exception e) {
            if (!channel.isClosed()) {
                LOG.warn(
                        "Failed to delete the empty outbox for {}; will retry at the next start",
                        outbox.name().address(),
                        e);
            }
        }
    }
}
