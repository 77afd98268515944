/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.message.MessageBody;
import io.quorummq.core.visibility.Lease;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;

/** Provides faults with operations on the broker that bypass its guarantees. */
final class BrokerFaultContext {
    private static final long HOLD_MILLIS = 3_600_000;
    private static final int DURABLE_SECONDS_MAX = 30;

    private final ActiveMQServer server;
    private final InjectedFaultLog confessions;
    private final Set<Long> claimed = ConcurrentHashMap.newKeySet();

    BrokerFaultContext(ActiveMQServer server, InjectedFaultLog confessions) {
        this.server = server;
        this.confessions = confessions;
    }

    InjectedFaultLog faultLog() {
        return confessions;
    }

    Optional<GateQueue> queue(String name) {
        return server.locateQueue(SimpleString.of(name)) instanceof GateQueue gate
                ? Optional.of(gate)
                : Optional.empty();
    }

    /** Reserves a message for the calling fault. Returns false if the message has already been reserved. */
    boolean claim(long id) {
        return claimed.add(id);
    }

    static String body(Message message) {
        return MessageBody.of(message).text();
    }

    // Holding a message back from consumers.

    /** Makes the gate hold back a message that has not reached the queue yet, even if it arrives through a page. */
    static void hold(GateQueue queue, long id) {
        var now = queue.gate().now();
        queue.table().load(new Lease(0, id, false, Lease.NO_HANDLE, now + HOLD_MILLIS, 0, 0), now);
    }

    /** Removes and returns a held message once it has arrived. */
    static Optional<MessageReference> take(GateQueue queue, long id) {
        var taken = queue.table().takeMessage(id);
        taken.ifPresent(ref -> queue.table().forget(id));
        return taken;
    }

    static void requeue(GateQueue queue, MessageReference ref) {
        queue.addSorted(List.of(ref), true);
    }

    // Paging support for faults that affect paged messages.

    static boolean isPaging(GateQueue queue) {
        var pages = queue.getPageSubscription();
        return pages != null && pages.getPagingStore().isPaging();
    }

    static void startPaging(GateQueue queue) throws Exception {
        queue.getPageSubscription().getPagingStore().startPaging();
    }

    // Durable changes.

    /** Permanently deletes a message that has been taken off its queue. */
    void delete(GateQueue queue, MessageReference ref) throws Exception {
        try (var operation = new StorageOperation(server)) {
            queue.acknowledge(null, ref, AckReason.KILLED, null, false);
            operation.whenDurable(ref).get(DURABLE_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }

    /** Sends a message again, bypassing all checks that would stop a producer from doing so. */
    void send(Message copy) throws Exception {
        try (var operation = new StorageOperation(server)) {
            var status = server.getPostOffice().route(copy, (Transaction) null, false);
            if (status != RoutingStatus.OK) {
                throw new IllegalStateException("not routed: " + status);
            }
            operation.whenDurable(copy).get(DURABLE_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }

    /** Returns a copy that consumers cannot distinguish from the original. */
    Message copy(Message message) {
        var id = server.getStorageManager().generateID();
        claimed.add(id);
        var copy = message.copy(id);
        copy.removeProperty(Message.HDR_DUPLICATE_DETECTION_ID);
        return copy;
    }
}
