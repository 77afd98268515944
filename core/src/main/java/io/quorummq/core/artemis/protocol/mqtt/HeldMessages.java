/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;

/**
 * The unacknowledged messages of the shared subscriptions that one connection has left to other members. They stay in their
 * queues, on whichever shard, so they return to those members if the connection ends. Guarded by the lock of the session.
 */
final class HeldMessages {
    private final StorageManager storage;
    private final Map<Key, MessageReference> refs = new LinkedHashMap<>();

    HeldMessages(StorageManager storage) {
        this.storage = storage;
    }

    /** Takes the messages of a stopped consumer, which would return them when it closes. */
    void takeFrom(ServerConsumer consumer) {
        for (var ref : consumer.scanDeliveringReferences(true, first -> true, last -> false)) {
            refs.put(new Key(consumer, ref.getMessageID()), ref);
        }
    }

    /** Returns false if the message is not held. */
    boolean acknowledge(OutgoingPackets.Delivery delivery, Transaction tx) throws Exception {
        var ref = refs.isEmpty() ? null : refs.remove(new Key(delivery.consumer(), delivery.messageId()));
        if (ref != null) {
            ref.acknowledge(tx);
        }
        return ref != null;
    }

    /** Returns the messages to their queues as a closing consumer does, without counting an attempt. */
    void release() throws Exception {
        if (refs.isEmpty()) {
            return;
        }
        var tx = new TransactionImpl(storage);
        for (var ref : refs.values()) {
            ref.decrementDeliveryCount();
            ref.getQueue().cancel(tx, ref, true);
        }
        refs.clear();
        tx.rollback();
    }

    private record Key(ServerConsumer consumer, long messageId) {}
}
