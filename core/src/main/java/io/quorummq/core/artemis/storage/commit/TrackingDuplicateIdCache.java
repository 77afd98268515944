/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.commit;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.DuplicateIDCache;
import org.apache.activemq.artemis.core.postoffice.impl.DuplicateIDCaches;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/** Wraps the duplicate ID cache of one address and also tracks the ids that are not durable yet. */
final class TrackingDuplicateIdCache implements DuplicateIDCache {
    private final SimpleString address;
    private final PendingDuplicateIds pending;
    private final Supplier<Optional<DuplicateIDCache>> maker;
    private volatile @Nullable DuplicateIDCache made;

    /**
     * Creates the wrapper.
     *
     * @param made the cache that Artemis has already created, or null
     * @param maker creates the cache on first use, or none while another shard owns the address
     */
    TrackingDuplicateIdCache(
            SimpleString address,
            PendingDuplicateIds pending,
            @Nullable DuplicateIDCache made,
            Supplier<Optional<DuplicateIDCache>> maker) {
        this.address = address;
        this.pending = pending;
        this.made = made;
        this.maker = maker;
    }

    private DuplicateIDCache window() {
        var known = made;
        return known == null ? createWindow() : known;
    }

    private synchronized DuplicateIDCache createWindow() {
        var known = Optional.ofNullable(made).or(maker);
        made = known.orElse(null);
        return known.orElseGet(() -> DuplicateIDCaches.inMemory(address, 0));
    }

    /**
     * Returns whether the id is known, excluding ids that may still be rolled back. For those, {@link #addToCache}
     * rejects the retry.
     */
    @Override
    public synchronized boolean contains(byte[] id) {
        return pending.find(address, id)
                .map(PendingDuplicateIds.Claim::isCommitted)
                .orElseGet(() -> window().contains(id));
    }

    /** The lock keeps {@link #contains} from missing the claim and then finding its uncommitted id in the window. */
    private synchronized PendingDuplicateIds.Claim claim(byte[] id, Transaction tx) throws ActiveMQException {
        return pending.claim(address, id, tx);
    }

    /** Returns whether a message with this id has been stored durably, even if it has since been consumed. */
    boolean isStored(byte[] id) {
        return window().contains(id);
    }

    @Override
    public boolean atomicVerify(byte[] id, @Nullable Transaction tx) throws Exception {
        if (tx == null) {
            return window().atomicVerify(id, null);
        }
        PendingDuplicateIds.Claim claim;
        synchronized (this) {
            if (pending.find(address, id).filter(held -> !held.isRolledBack()).isPresent()) {
                return false;
            }
            claim = claim(id, tx);
        }
        if (!window().atomicVerify(id, tx)) {
            claim.withdraw();
            return false;
        }
        claim.registerCallbacks();
        return true;
    }

    @Override
    public void addToCache(byte[] id) throws Exception {
        window().addToCache(id);
    }

    @Override
    public void addToCache(byte[] id, @Nullable Transaction tx) throws Exception {
        addToCache(id, tx, false);
    }

    /**
     * Adds an id. A non-transacted send claims its id immediately, whereas a transacted send claims it when the
     * transaction completes; see {@link DuplicateSendHandler}.
     */
    @Override
    public void addToCache(byte[] id, @Nullable Transaction tx, boolean atOnce) throws Exception {
        if (tx != null && atOnce) {
            var claim = claim(id, tx);
            if (isStored(id)) {
                // Another send has ended since Artemis looked for the id.
                claim.withdraw();
                throw PendingDuplicateIds.outcomeUnknown(address, id);
            }
            window().addToCache(id, tx, true);
            claim.registerCallbacks();
        } else {
            window().addToCache(id, tx, atOnce);
        }
    }

    @Override
    public boolean deleteFromCache(byte[] id) throws Exception {
        return window().deleteFromCache(id);
    }

    @Override
    public boolean deleteFromCache(byte[] id, Transaction tx) throws Exception {
        return window().deleteFromCache(id, tx);
    }

    @Override
    public void load(List<Pair<byte[], Long>> ids) throws Exception {
        window().load(ids);
    }

    /** Loads the id of a transaction that was prepared before the engine started. */
    @Override
    public void load(Transaction tx, byte[] id) {
        window().load(tx, id);
        pending.restore(address, id, tx);
    }

    @Override
    public void clear() throws Exception {
        var known = made;
        if (known != null) {
            known.clear();
        }
    }

    @Override
    public List<Pair<byte[], Long>> getMap() {
        var known = made;
        return known == null ? List.of() : known.getMap();
    }

    @Override
    public int getSize() {
        return window().getSize();
    }
}
