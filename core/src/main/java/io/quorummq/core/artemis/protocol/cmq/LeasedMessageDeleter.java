/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.cmq;

import io.quorummq.core.artemis.queue.balance.RemovalReasons;
import io.quorummq.core.artemis.queue.gate.VisibilityGate;
import io.quorummq.core.artemis.queue.lease.LeaseManager;
import io.quorummq.core.artemis.queue.lease.UnreadMessageRemover;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.visibility.Lease;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.jspecify.annotations.Nullable;

/**
 * Deletes leased messages (received through the CMQ API and hidden for their visibility timeout) by the receipt handle
 * that the receive returned.
 */
record LeasedMessageDeleter(ActiveMQServer server, DeferredResponses answers) {

    /** Deletes the messages. The future completes with the invalid handles once the deletion is durable. */
    CompletableFuture<List<ReceiptHandle>> delete(Queue queue, LeaseManager leases, List<ReceiptHandle> handles) {
        var invalid = new ArrayList<ReceiptHandle>();
        var unread = new LinkedHashMap<ReceiptHandle, Lease>();
        var leased = new ArrayList<MessageReference>();
        for (var handle : handles) {
            // Claim first: an unread message can be read at any moment, but a message in memory stays there.
            leases.claimUnread(handle.value())
                    .ifPresentOrElse(
                            lease -> unread.put(handle, lease),
                            () -> leases.take(handle.value()).ifPresentOrElse(leased::add, () -> invalid.add(handle)));
        }
        var result = leased.isEmpty() ? whenEarlierOnesAreDurable(invalid) : deleteTaken(queue, leased, invalid);
        for (var entry : unread.entrySet()) {
            result = result.thenCombine(deleteUnread(queue, leases.gate(), entry.getValue()), (refused, found) -> {
                if (!found) {
                    invalid.add(entry.getKey());
                }
                return refused;
            });
        }
        return result.thenApply(
                refused -> handles.stream().filter(invalid::contains).toList());
    }

    /**
     * Reports invalid handles only after all earlier writes are durable. A handle becomes invalid as soon as another
     * caller deletes its message, so callers take "invalid" to mean "deleted".
     */
    private CompletableFuture<List<ReceiptHandle>> whenEarlierOnesAreDurable(List<ReceiptHandle> invalid) {
        if (invalid.isEmpty()) {
            return CompletableFuture.completedFuture(invalid);
        }
        try (var operation = new StorageOperation(server)) {
            answers.holdUntilEarlierWritesDurable();
            return operation.whenDurable(invalid);
        }
    }

    private CompletableFuture<List<ReceiptHandle>> deleteTaken(
            Queue queue, List<MessageReference> leased, List<ReceiptHandle> invalid) {
        try (var operation = new StorageOperation(server)) {
            var tx = leased.size() == 1 ? null : new TransactionImpl(server.getStorageManager());
            for (var ref : leased) {
                acknowledge(queue, tx, ref);
            }
            if (tx != null) {
                tx.commit();
            }
            return operation.whenDurable(invalid);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<Boolean> deleteUnread(Queue queue, VisibilityGate gate, Lease lease) {
        return new UnreadMessageRemover(server, queue, gate).remove(lease, ref -> acknowledge(queue, null, ref));
    }

    private static void acknowledge(Queue queue, @Nullable Transaction tx, MessageReference ref) throws Exception {
        RemovalReasons.state(ref, MessageEnd.ACKNOWLEDGED);
        queue.acknowledge(tx, ref, AckReason.NORMAL, null, false);
    }
}
