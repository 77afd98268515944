/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.rewind;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.catalog.QueueRecords;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.queue.RewindPreview;
import io.quorummq.core.thread.FutureExecutor;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.paging.cursor.PagedReference;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Retains the consumed messages of queues that have {@code rewindSeconds} set, and replays them on request. */
public final class RewindEngine implements EnginePart, ActiveMQServerQueuePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(RewindEngine.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private final ActiveMQServer server;
    private final EngineContext context;
    private final RewindDiskLimiter disk;
    private final Map<Long, PageRetention> retentions = new ConcurrentHashMap<>();

    /**
     * The retentions that hold pages or are configured to. The others, which may be numerous, are skipped by the
     * maintenance task that runs every second.
     */
    private final Map<Long, PageRetention> inUse = new ConcurrentHashMap<>();

    /**
     * For each queue that this leader has rewound, the message ID below which messages may have been delivered before.
     */
    private final Map<Long, Long> rewoundBelow = new ConcurrentHashMap<>();

    private final Set<Long> orphans = new HashSet<>();
    private volatile boolean isLoaded;
    private @Nullable ScheduledFuture<?> next;

    /**
     * Creates the engine part, which retains nothing yet.
     *
     * @param diskMax the maximum disk space for the retained pages of all queues together, in bytes
     */
    public RewindEngine(ActiveMQServer server, EngineContext context, long diskMax) {
        this.server = server;
        this.context = context;
        this.disk = new RewindDiskLimiter(server.getConfiguration(), diskMax);
    }

    /**
     * Makes the pages of every queue that is visible to CMQ callers seekable, because rewind may be enabled for it
     * later.
     */
    @Override
    public PageSubscription pagesOf(QueueConfiguration queue, PageSubscription pages) {
        if (!pages.isPersistent()
                || queue.getRoutingType() != RoutingType.ANYCAST
                || !queue.getName().equals(queue.getAddress())
                || queue.isInternal()
                || queue.isTemporary()) {
            return pages;
        }
        var seekable = new SeekablePageSubscription(pages);
        var retention = new PageRetention(server.getStorageManager(), seekable, context.clock());
        retentions.put(pages.getId(), retention);
        var owner = context.part(TenantEngine.class).at(queue.getAddress()).name();
        applyRetention(
                pages.getId(), retention, context.part(QueueRecords.class).rewindOf(owner, queue.getName()));
        return seekable;
    }

    private void applyRetention(long queueId, PageRetention retention, Duration time) {
        if (!time.isZero()) {
            inUse.put(queueId, retention);
        }
        try {
            retention.setRetentionTime(time);
        } catch (Exception e) {
            throw new IllegalStateException(
                    "failed to change the retention of the queue's consumed messages,"
                            + " which are kept so that the queue can be rewound (replayed)",
                    e);
        }
        if (isLoaded && retention.isOn()) {
            retention.forcePaging();
        }
    }

    /** Applies the retention time from the queue's current attributes. */
    public void applyAttributes(GateQueue queue) {
        var retention = retentions.get(queue.getID());
        if (retention != null) {
            applyRetention(queue.getID(), retention, rewindOf(queue));
        }
    }

    private static Duration rewindOf(GateQueue queue) {
        return queue.rules()
                .record()
                .map(record -> record.attributes().rewind())
                .orElse(Duration.ZERO);
    }

    @Override
    public Map<Byte, Consumer<RecordInfo>> recordReaders() {
        return Map.of(RetainedPageJournal.PAGE, this::readPage, RetainedPageJournal.LEFT, this::readLeft);
    }

    private @Nullable PageRetention storedRetention(long queueId) {
        context.queues().deferred().load(queueId);
        return retentions.get(queueId);
    }

    private void readPage(RecordInfo record) {
        var page = RetainedPageJournal.page(record);
        var retention = storedRetention(page.queueId());
        if (retention == null || !retention.store().spans(page.number())) {
            orphans.add(record.id);
        } else {
            retention.loaded(page);
            inUse.put(page.queueId(), retention);
        }
    }

    private void readLeft(RecordInfo record) {
        var left = RetainedPageJournal.left(record);
        var retention = storedRetention(left.queueId());
        if (retention == null || !retention.store().spans(left.page())) {
            orphans.add(record.id);
        } else {
            retention.loaded(left);
            inUse.put(left.queueId(), retention);
        }
    }

    @Override
    public void load() {
        isLoaded = true;
        try {
            for (var record : orphans) {
                server.getStorageManager().deleteMapRecord(record, false);
            }
            for (var retention : retentions.values()) {
                if (retention.isOn()) {
                    retention.forcePaging();
                }
            }
        } catch (Exception e) {
            throw new IllegalStateException(
                    "failed to load the pages retained for rewind"
                            + " (the files of consumed messages that are kept for replay); the broker cannot"
                            + " start on this node",
                    e);
        }
    }

    @Override
    public void start() {
        if (context.isPaused()) {
            return;
        }
        next = server.getScheduledPool()
                .scheduleWithFixedDelay(this::maintain, PERIOD.toMillis(), PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void maintain() {
        try {
            disk.check(inUse.values(), server.getPagingManager());
        } catch (RejectedExecutionException stopping) {
            return;
        }
        for (var queue : inUse.keySet().stream()
                .flatMap(id -> context.queues().find(id).stream())
                .filter(queue -> !context.isPausedFor(queue.rules().tenant().name()))
                .toList()) {
            var retention = retentions.get(queue.getID());
            if (retention != null && (retention.isOn() || !retention.reopened().isEmpty())) {
                try {
                    retention.store().execute(() -> maintain(queue, retention));
                } catch (RejectedExecutionException stopping) {
                    return;
                }
            }
        }
    }

    @SuppressWarnings("try") // The storage context only has to be held here.
    private void maintain(GateQueue queue, PageRetention retention) {
        try (var operation = new StorageOperation(server)) {
            retention.maintain(queue.clearedBelow());
        } catch (Exception e) {
            if (server.isStarted()) {
                LOG.warn(
                        "Queue {}: failed to maintain the pages retained for rewind. They remain on disk, and"
                                + " maintenance will be retried.",
                        queue.getName(),
                        e);
            }
        }
    }

    /** Replays all messages produced since the given time. The returned stage completes when the rewind is durable. */
    public CompletionStage<Void> rewind(GateQueue queue, Instant since, String client) {
        var rewind = new RewindOperation(server, queue, retentionOf(queue), since.toEpochMilli());
        rewoundBelow.put(queue.getID(), server.getStorageManager().generateID());
        return rewind.run(client);
    }

    /** Returns whether the message was in its queue when this leader last rewound that queue. */
    public boolean isRewound(MessageReference ref) {
        return !rewoundBelow.isEmpty()
                && ref.isPaged()
                && ref.getMessageID() < rewoundBelow.getOrDefault(ref.getQueue().getID(), 0L);
    }

    /** Returns a summary of the messages that {@link #rewind} would replay. */
    public CompletionStage<RewindPreview> preview(GateQueue queue, Instant since) {
        var retention = retentionOf(queue);
        return new FutureExecutor(retention.store().getExecutor())
                .call(() ->
                        new RewindPreviewCalculator(retention, since.toEpochMilli(), queue.clearedBelow()).of(queue));
    }

    private PageRetention retentionOf(GateQueue queue) {
        var retention = retentions.get(queue.getID());
        if (retention == null || !retention.isOn()) {
            throw CmqError.REWIND_OFF.because("queueName", queue.getName(), "a queue that retains consumed messages");
        }
        return retention;
    }

    /** Returns the approximate number of consumed messages of the queue that can be replayed. */
    public long count(GateQueue queue) {
        var retention = retentions.get(queue.getID());
        return retention == null || !retention.isOn() ? 0 : retention.count();
    }

    @Override
    public void postponed(Transaction tx, Queue queue, MessageReference ref) throws Exception {
        var retention = retentions.get(queue.getID());
        if (retention != null && retention.isOn() && ref instanceof PagedReference paged) {
            retention.recordMove(tx, paged.getPagedMessage());
        }
    }

    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        inUse.remove(queue.getID());
        rewoundBelow.remove(queue.getID());
        var retention = retentions.remove(queue.getID());
        if (retention != null) {
            try {
                retention.deleteMetadata();
            } catch (Exception e) {
                LOG.warn(
                        "Failed to delete the rewind metadata of deleted queue {}. It will be deleted at the"
                                + " next start.",
                        queue.getName(),
                        e);
            }
        }
    }

    @Override
    public void close() {
        if (next != null) {
            next.cancel(false);
        }
    }
}
