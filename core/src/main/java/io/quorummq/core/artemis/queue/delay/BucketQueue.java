/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.delay.TimingWheel.Bucket;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.paging.cursor.impl.PageSubscriptionImpl.PageCursorInfo;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.QueueFactory;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.jspecify.annotations.Nullable;

/**
 * A delay bucket: an internal queue for the delayed messages that are due in the same minute, hour or day. Its messages
 * stay on their pages until the delay scheduler reads them. It has no consumers, and nothing is prefetched. Artemis'
 * delivery and expiry are therefore turned off.
 */
public final class BucketQueue extends QueueImpl {
    private final Bucket bucket;
    private final EnginePagingStore store;

    public BucketQueue(
            QueueConfiguration configuration,
            Bucket bucket,
            PageSubscription pages,
            ActiveMQServer server,
            QueueFactory factory) {
        super(
                configuration,
                null,
                pages.getPagingStore(),
                pages,
                server.getScheduledPool(),
                server.getPostOffice(),
                server.getStorageManager(),
                server.getAddressSettingsRepository(),
                server.getExecutorFactory().getExecutor(),
                server,
                factory);
        this.bucket = bucket;
        this.store = (EnginePagingStore) pages.getPagingStore();
        // Artemis deletes the pages of a queue that it considers empty, which includes a queue whose paged messages all
        // belong to prepared transactions.
        pages.notEmpty();
    }

    Bucket bucket() {
        return bucket;
    }

    /** Returns whether the message has been committed. */
    boolean isCommitted(PagedReference ref) {
        return store.isCommitted(ref);
    }

    /** Returns whether the message was already consumed, even if a page iterator still returns it. */
    boolean isDeleted(PagedReference ref) {
        return store.isDeleted(ref);
    }

    /** Returns whether the message has not left this bucket. Only the scheduler's thread can rely on that. */
    boolean holds(PagedReference ref) {
        var message = ref.getPagedMessage();
        return !isDeleted(ref)
                && !(getPageSubscription().locatePageInfo(message.getPageNumber()) instanceof PageCursorInfo page
                        && page.isRemoved(message.getMessageNumber()));
    }

    /** Always returns true, so that Artemis never reads a page into memory. */
    @Override
    public synchronized boolean isPaused() {
        return true;
    }

    /** Does nothing, because no consumer waits for newly stored messages. */
    @Override
    public void deliverAsync() {}

    /**
     * Skips the expiry scan, because inspecting the first message would keep its page in memory. Expiry is checked when
     * a message is due.
     */
    @Override
    public void expireReferences(@Nullable Runnable done) {
        if (done != null) {
            done.run();
        }
    }

    @Override
    public void addConsumer(Consumer consumer) throws ActiveMQException {
        throw new ActiveMQIllegalStateException(
                "queue " + getName() + " holds delayed messages of other queues and cannot have consumers");
    }
}
