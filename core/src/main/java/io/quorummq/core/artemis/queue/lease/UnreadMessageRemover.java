/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.lease;

import io.quorummq.core.artemis.queue.gate.VisibilityGate;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.visibility.Lease;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;

/**
 * Removes a leased message that has not been read from its page since the engine started, because earlier messages fill
 * the memory that Artemis reads pages into. The pages up to the message are read in the background.
 */
public final class UnreadMessageRemover {
    private final ActiveMQServer server;
    private final Queue queue;
    private final VisibilityGate gate;

    public UnreadMessageRemover(ActiveMQServer server, Queue queue, VisibilityGate gate) {
        this.server = server;
        this.queue = queue;
        this.gate = gate;
    }

    /**
     * Finds the message of a {@linkplain LeaseManager#claimUnread claimed} lease and removes it. If the removal fails,
     * the message remains leased.
     *
     * @return a future that tells whether the message was found, and completes when the removal is durable
     */
    public CompletableFuture<Boolean> remove(Lease claimed, Removal removal) {
        var removed = new CompletableFuture<Boolean>();
        // Run on the executor that reads pages, so that no other reader can interleave.
        queue.getPageSubscription().getPagingStore().execute(() -> {
            try (var operation = new StorageOperation(server)) {
                var found = findAndRemove(claimed, removal);
                operation.whenDurable(() -> removed.complete(found), removed::completeExceptionally);
            } catch (Throwable e) {
                unclaim(claimed);
                removed.completeExceptionally(e);
            }
        });
        return removed;
    }

    private boolean findAndRemove(Lease claimed, Removal removal) throws Exception {
        var readMeanwhile = gate.table().takeClaimed(claimed.messageId());
        if (readMeanwhile.isPresent()) {
            try {
                removal.remove(readMeanwhile.get());
            } catch (Throwable e) {
                gate.hide(readMeanwhile.get()); // The page reader does not return the message a second time.
                throw e;
            }
            return true;
        }
        try (var pages = queue.getPageSubscription().iterator()) {
            while (pages.hasNext()) {
                var ref = pages.next();
                if (ref.getMessageID() == claimed.messageId()) {
                    ref.setDeliveryCount(claimed.receiveCount());
                    removal.remove(ref);
                    pages.remove();
                    return true;
                }
            }
        }
        unclaim(claimed);
        return false;
    }

    private void unclaim(Lease claimed) {
        gate.table().unclaim(claimed.messageId());
        gate.scheduleWakeUp();
    }

    /** Acknowledges a message in its queue, or throws an exception and leaves it there. */
    @FunctionalInterface
    public interface Removal {
        void remove(MessageReference ref) throws Exception;
    }
}
