/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.commit;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.memory.MemoryBudget.Share;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQDuplicateIdException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.DuplicateIDCache;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.postoffice.impl.DuplicateIDCaches;
import org.apache.activemq.artemis.core.postoffice.impl.PostOfficeImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.utils.ByteUtil;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Handles sends that are retried with the same duplicate id, for all protocols. Artemis confirms a retry as soon as it
 * finds the id in memory, even though the original message may not be durable yet and may never be stored.
 */
public final class DuplicateSendHandler implements SendStep, ActiveMQServerQueuePlugin {
    private static final Object HAS_ID = new Object();
    private static final Object BRIDGE_ID = new Object();

    private final ActiveMQServer server;
    private final DeferredResponses answers;
    private final DuplicateIdMemoryLimiter memory;
    private final Predicate<String> isRemote;
    private final PendingDuplicateIds pending = new PendingDuplicateIds();

    /**
     * Creates the handler of a shard.
     *
     * @param isRemote tests whether another shard owns an address, and therefore remembers its duplicate ids
     */
    public DuplicateSendHandler(
            ActiveMQServer server,
            DeferredResponses answers,
            MemoryBudget budget,
            InstantSource clock,
            Predicate<String> isRemote) {
        this.isRemote = isRemote;
        this.memory = new DuplicateIdMemoryLimiter(budget.bytes(Share.DUPLICATE_IDS), clock);
        this.server = server;
        this.answers = answers;
    }

    /** Returns the duplicate ID cache of an address. The address does not have to exist yet. */
    public DuplicateIDCache ids(SimpleString address) {
        return tracked(server.getPostOffice(), address);
    }

    /**
     * Installs the duplicate ID cache for an address. Must be called for each loaded address before its messages are
     * loaded, and for each name that has stored ids.
     */
    public void load(PostOffice postOffice, SimpleString address) {
        tracked(postOffice, address);
    }

    private TrackingDuplicateIdCache tracked(PostOffice postOffice, SimpleString address) {
        var all = all(postOffice);
        if (all.get(address) instanceof TrackingDuplicateIdCache known) {
            return known;
        }
        return (TrackingDuplicateIdCache) all.compute(
                address,
                (same, found) -> found instanceof TrackingDuplicateIdCache
                        ? found
                        : new TrackingDuplicateIdCache(address, pending, found, () -> window(address)));
    }

    private static ConcurrentMap<SimpleString, DuplicateIDCache> all(PostOffice postOffice) {
        return ((PostOfficeImpl) postOffice).getDuplicateIDCaches();
    }

    private Optional<DuplicateIDCache> window(SimpleString address) {
        if (isRemote.test(address.toString())) {
            return Optional.empty();
        }
        var configuration = server.getConfiguration();
        var own = server.getAddressSettingsRepository()
                .getMatch(address.toString())
                .getIDCacheSize();
        var size = own == null ? configuration.getIDCacheSize() : own;
        return Optional.of(
                configuration.isPersistIDCache() && size > 0
                        ? new DuplicateIdWindow(address, size, server.getStorageManager(), memory)
                        : DuplicateIDCaches.inMemory(address, size));
    }

    /**
     * Holds this thread's response to a retry until the original message is durable, so that both have the same
     * outcome.
     *
     * @return false if no message with this id is being stored
     * @throws ActiveMQException if the original is in a prepared transaction, whose outcome may remain unknown
     *     indefinitely
     */
    public boolean awaitFirst(SimpleString address, byte[] id) throws ActiveMQException {
        var first = pending.find(address, id);
        if (first.isPresent()) {
            if (first.get().isPrepared()) {
                throw PendingDuplicateIds.outcomeUnknown(address, id);
            }
            answers.holdUntil(first.get().durable());
        }
        return first.isPresent();
    }

    /**
     * Installs the cache in advance, so that most sends need not look for a duplicate id. For an AMQP message, that
     * lookup scans all properties.
     */
    @Override
    public void afterCreateQueue(Queue queue) {
        ids(queue.getAddress());
    }

    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString named) {
        var address = CompositeAddress.extractAddressName(named);
        if (!(all(server.getPostOffice()).get(address) instanceof TrackingDuplicateIdCache)
                && message.getDuplicateIDBytes() != null) {
            ids(address);
        }
        var bridgeId = message.getExtraBytesProperty(Message.HDR_BRIDGE_DUPLICATE_ID);
        if (bridgeId != null) {
            ids(PostOfficeImpl.BRIDGE_CACHE_STR.concat(address));
            message.setUserContext(BRIDGE_ID, bridgeId); // Artemis removes the property.
        }
    }

    /**
     * Records whether a transacted message has a duplicate id. The id must not be looked up after routing, because the
     * lookup moves the position of an AMQP message's buffer while another thread may be copying that buffer to a page.
     */
    @Override
    public void beforeStore(Message message, RoutingContext context) {
        if (context.getTransaction() != null && message.getDuplicateIDBytes() != null) {
            message.setUserContext(HAS_ID, true);
        }
    }

    /**
     * Holds the response to a retried send, or arranges for a transacted send to claim its id.
     *
     * @param tx the transaction, or null for a non-transacted send, regardless of the session's acknowledgement
     *     mode
     */
    @Override
    public void afterSend(ServerSession session, @Nullable Transaction tx, Message message, RoutingStatus result)
            throws ActiveMQException {
        var isRepeated = result == RoutingStatus.DUPLICATED_ID;
        if (!isRepeated && (tx == null || message.getUserContext(HAS_ID) == null)) {
            return;
        }
        var address = CompositeAddress.extractAddressName(message.getAddressSimpleString());
        if (isRepeated && message.getUserContext(BRIDGE_ID) instanceof byte[] bridgeId) {
            awaitFirstOfBridge(PostOfficeImpl.BRIDGE_CACHE_STR.concat(address), bridgeId);
            return;
        }
        var id = message.getDuplicateIDBytes();
        if (id == null) {
            return;
        }
        if (tx == null) {
            awaitFirst(address, id);
        } else if (!isRepeated) {
            claimOnCommit(tx, address, id);
        } else if (pending.find(address, id).isPresent()) {
            // Do not report "duplicate", which would tell the client that the message is stored.
            tx.markAsRollbackOnly(PendingDuplicateIds.outcomeUnknown(address, id));
        }
    }

    /**
     * A bridge's message also counts as repeated while the original is being routed, which can still fail. The error
     * must be that of a full address: after any other, a bridge keeps the message in delivery and never repeats it.
     */
    private void awaitFirstOfBridge(SimpleString cache, byte[] id) throws ActiveMQException {
        if (!ids(cache).contains(id)) {
            throw new ActiveMQAddressFullException(
                    PendingDuplicateIds.outcomeUnknown(cache, id).getMessage());
        }
        awaitFirst(cache, id);
    }

    /** Makes the transaction fail to prepare or commit if another message with this id gets there first. */
    public void claimOnCommit(Transaction tx, SimpleString address, byte[] id) {
        var claim = new ClaimOnCompletion(address, id);
        tx.afterStore(claim);
        tx.addOperation(claim);
    }

    /** Returns whether a message with this id is being stored, so that its outcome is not known yet. */
    public boolean isPending(SimpleString address, byte[] id) {
        return pending.find(address, id).isPresent();
    }

    @Override
    public void onSendFailure(ServerSession session, @Nullable Transaction tx, Message message, Exception failure)
            throws ActiveMQException {
        var address = CompositeAddress.extractAddressName(message.getAddressSimpleString());
        if (address != null && server.getAddressInfo(address) == null) {
            // Otherwise the cache of every address that rejected a send would stay in memory.
            all(server.getPostOffice())
                    .computeIfPresent(address, (same, ids) -> ids.getMap().isEmpty() ? null : ids);
        }
    }

    /**
     * Claims a duplicate id when its transaction is prepared or committed. Two open transactions can contain the same
     * message; the first to complete stores it.
     */
    private final class ClaimOnCompletion extends TransactionOperationAbstract {
        private final SimpleString address;
        private final byte[] id;
        private PendingDuplicateIds.@Nullable Claim claim;

        ClaimOnCompletion(SimpleString address, byte[] id) {
            this.address = address;
            this.id = id;
        }

        @Override
        public void beforePrepare(Transaction tx) throws Exception {
            claim(tx);
        }

        @Override
        public void beforeCommit(Transaction tx) throws Exception {
            claim(tx);
        }

        private void claim(Transaction tx) throws Exception {
            if (claim != null) {
                return;
            }
            try {
                claim = pending.claim(address, id, tx);
                if (tracked(server.getPostOffice(), address).isStored(id)) {
                    throw new ActiveMQDuplicateIdException("a message to " + address + " with duplicate id "
                            + ByteUtil.toSimpleString(id) + " is already stored");
                }
            } catch (ActiveMQException taken) {
                tx.rollback();
                throw taken;
            }
        }

        @Override
        public void afterCommit(Transaction tx) {
            if (claim != null) {
                claim.afterCommit(tx);
            }
        }

        @Override
        public void afterRollback(Transaction tx) {
            if (claim != null) {
                claim.afterRollback(tx);
            }
        }
    }
}
