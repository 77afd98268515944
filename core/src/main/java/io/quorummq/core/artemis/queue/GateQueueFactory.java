/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.InternalSettings;
import io.quorummq.core.artemis.message.selector.FilterCorrector;
import io.quorummq.core.artemis.queue.delay.BucketQueue;
import io.quorummq.core.artemis.queue.delay.BucketRegistry;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.security.xa.XaBranchTracker;
import io.quorummq.core.artemis.storage.paging.PageCounterOrder;
import io.quorummq.core.artemis.storage.paging.PagingMemory;
import io.quorummq.core.delay.TimingWheel;
import io.quorummq.core.queue.MessageEnd;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.paging.PagingManager;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.QueueFactoryImpl;
import org.jspecify.annotations.Nullable;

/**
 * Creates {@link GateQueue}s and the bucket queues for delayed messages. Last-value queues keep Artemis'
 * implementation, because CMQ has no equivalent.
 */
public final class GateQueueFactory extends QueueFactoryImpl {
    private final EngineContext context;
    private final XaBranchTracker branches;
    private final PagingMemory paging;

    public GateQueueFactory(
            ActiveMQServer server, EngineContext context, XaBranchTracker branches, PagingMemory paging) {
        super(
                server.getExecutorFactory(),
                server.getScheduledPool(),
                server.getAddressSettingsRepository(),
                server.getStorageManager(),
                server);
        this.context = context;
        this.branches = branches;
        this.paging = paging;
    }

    @Override
    public Queue createQueueWith(QueueConfiguration config, PagingManager pagingManager, Filter filter) {
        FilterCorrector.applyToRoute(filter);
        InternalSettings.applyTo(config);
        if (Boolean.TRUE.equals(config.isLastValue()) || hasLastValueKey(config)) {
            return lastValueQueue(config, filter, getPageSubscription(config, pagingManager, filter));
        }
        if (InternalQueues.PUSH.include(config.getName())) {
            // The page subscription has no filter, so that messages already paged for this queue stay in it when its
            // filter changes.
            return gateQueue(config, ownFilter(config.getName()), getPageSubscription(config, pagingManager, null));
        }
        var pages = getPageSubscription(config, pagingManager, filter);
        var bucket = BucketRegistry.bucketOf(config.getName());
        if (bucket.isPresent()) {
            return bucketQueue(config, bucket.get(), pages);
        }
        for (var part : context.parts()) {
            pages = pages == null ? null : part.pagesOf(config, pages);
        }
        return gateQueue(config, filter, pages);
    }

    private static boolean hasLastValueKey(QueueConfiguration config) {
        return config.getLastValueKey() != null && !config.getLastValueKey().isEmpty();
    }

    private @Nullable PageSubscription withReadAheadLimit(@Nullable PageSubscription pages) {
        return pages == null ? null : paging.limitReadAhead(withOrderedCounter(pages));
    }

    private PageSubscription withOrderedCounter(PageSubscription pages) {
        return PageCounterOrder.forAcknowledgements(pages, storageManager);
    }

    /** Creates a last-value queue as Artemis does, but with limited read-ahead. */
    private Queue lastValueQueue(QueueConfiguration config, Filter filter, @Nullable PageSubscription pages) {
        var keyed = hasLastValueKey(config) ? config : config.setLastValueKey(Message.HDR_LAST_VALUE_NAME);
        return new EngineLastValueQueue(keyed, filter, withReadAheadLimit(pages), server, this, context);
    }

    private GateQueue gateQueue(QueueConfiguration config, @Nullable Filter filter, @Nullable PageSubscription pages) {
        var queue = new GateQueue(config, filter, withReadAheadLimit(pages), server, this, context, branches);
        context.queues().add(queue);
        return queue;
    }

    /**
     * Returns the filter that an engine part defines for the queue. Returns null for a leftover queue that no part
     * knows.
     */
    private @Nullable Filter ownFilter(SimpleString queue) {
        return context.parts().stream()
                .flatMap(part -> part.filterOf(queue).stream())
                .findFirst()
                .orElse(null);
    }

    private BucketQueue bucketQueue(QueueConfiguration config, TimingWheel.Bucket bucket, PageSubscription pages) {
        return new BucketQueue(config, bucket, withOrderedCounter(pages), server, this);
    }

    @Override
    public void queueRemoved(Queue queue) {
        super.queueRemoved(queue);
        context.part(SeenEngine.class).remove(queue);
        context.part(ReplacedPagedValues.class).removeAll(queue);
        if (queue instanceof GateQueue gate) {
            context.queues().remove(gate);
            var delayed = context.part(DelayEngine.class).forget(gate.getID());
            gate.ledger().left(MessageEnd.QUEUE_DELETED, delayed, null);
        }
        context.part(CatalogLists.class).changed(queue);
    }
}
