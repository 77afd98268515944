/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.storage.paging.PagedExpiry;
import java.time.InstantSource;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.utils.collections.LinkedListIterator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One search of a queue's list for expired messages, which releases the monitor and the queue's executor after each part. It
 * replaces Artemis' scan, which removes a message whether or not its copy is stored.
 */
final class ExpiryScan implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryScan.class);
    private static final int PART_MESSAGES_MAX = 1000;

    private final EngineQueue queue;
    private final ActiveMQServer server;
    private final Runnable done;
    private @Nullable LinkedListIterator<MessageReference> messages;
    private boolean wasEmpty = true;
    private boolean hasExpired;

    ExpiryScan(EngineQueue queue, ActiveMQServer server, Runnable done) {
        this.queue = queue;
        this.server = server;
        this.done = done;
    }

    @Override
    public void run() {
        try {
            if (messages == null) {
                server.callBrokerQueuePlugins(plugin -> plugin.beforeExpiryScan(queue));
            }
            if (expirePart()) {
                queue.getExecutor().execute(this);
                return;
            }
            server.callBrokerQueuePlugins(plugin -> plugin.afterExpiryScan(queue));
            continueOnPages();
        } catch (Throwable e) {
            LOG.warn("Queue {}: failed to scan for expired messages. The next scan tries again.", queue.getName(), e);
        }
        if (messages != null) {
            messages.close();
        }
        queue.getExecutor().execute(done); // After the expiries.
    }

    /** Returns whether there may be more messages. */
    private boolean expirePart() throws Exception {
        synchronized (queue) {
            messages = messages == null ? queue.iterator() : messages;
            var now = InstantSource.system().millis(); // Artemis expires by the machine's clock.
            for (var i = 0; i < PART_MESSAGES_MAX; i++) {
                if (queue.isClosed() || !server.getPostOffice().isStarted() || !messages.hasNext()) {
                    return false;
                }
                var ref = messages.next();
                wasEmpty = false;
                if (PagedExpiry.isExpired(ref, now)) {
                    hasExpired = true;
                    queue.incDelivering(ref);
                    messages.remove();
                    queue.refRemoved(ref);
                    queue.expire(ref);
                }
            }
            return true;
        }
    }

    private void continueOnPages() {
        var pages = queue.getPageSubscription();
        if ((wasEmpty || hasExpired) && pages != null && pages.isStorePaging()) {
            var executor = queue.getExecutor();
            // Each task runs after those that the previous one starts: the expiries, the page read, the delivery round.
            executor.execute(() -> {
                queue.forceDelivery();
                executor.execute(() -> executor.execute(() -> {
                    if (queue.getPendingMessageCount() > 0) {
                        queue.expireReferences();
                    }
                }));
            });
        }
    }
}
