/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.delay;

import io.quorummq.core.artemis.storage.EnginePagingStore;
import io.quorummq.core.delay.Wheel.Bucket;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.QueueFactory;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose messages stay on their pages until the delay scheduler reads them: nothing is read ahead for consumers, and
 * there are none.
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
        // Artemis deletes the pages of a queue that it takes for empty, and does so while all on them is of prepared
        // transactions
        pages.notEmpty();
    }

    Bucket bucket() {
        return bucket;
    }

    /** Whether the message is stored for good. */
    boolean isCommitted(PagedReference ref) {
        return store.isCommitted(ref);
    }

    /** Whether the message was consumed long ago, whatever its reader says. */
    boolean isDeleted(PagedReference ref) {
        return store.isDeleted(ref);
    }

    /** Always, so that Artemis never reads a page into memory. */
    @Override
    public synchronized boolean isPaused() {
        return true;
    }

    /** Nobody waits for what was just stored. */
    @Override
    public void deliverAsync() {}

    /** A look at the first message would keep its page in memory; what has expired is seen when it is due. */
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
