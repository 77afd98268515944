/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads and maintains the {@link SeenMessages} of all queues. */
public final class SeenEngine implements EnginePart {
    private static final Logger LOG = LoggerFactory.getLogger(SeenEngine.class);

    /** Long enough that an application which creates a consumer for each message causes no writes. */
    private static final Duration REVIEW_PERIOD = Duration.ofSeconds(5);

    private final ActiveMQServer server;

    private final boolean flagsQpidJms;
    private final SeenJournal journal;
    private final LogLimiter warnings = new LogLimiter(Duration.ofMinutes(1), System::nanoTime);
    private final Map<Long, SeenMessages> queues = new ConcurrentHashMap<>();
    private final Map<Long, SeenJournal.StoredRange> loaded = new HashMap<>();
    private final List<Long> obsoleteRecords = new ArrayList<>();
    private volatile SeenJournal.StoredLoss loss = new SeenJournal.StoredLoss(SeenJournal.NO_RECORD, 0);
    private volatile boolean isClosed;

    private long lastLoss;
    private @Nullable ScheduledFuture<?> reviews;

    public SeenEngine(ActiveMQServer server, boolean flagsQpidJms) {
        this.flagsQpidJms = flagsQpidJms;
        this.server = server;

        this.journal = new SeenJournal(server);
    }

    /** Sets the ID of the last reset of the files to an earlier state, or 0. Must be called before the engine starts. */
    public void lastLoss(long id) {
        lastLoss = id;
    }

    /** Returns the state for a queue that is being created. */
    public SeenMessages add(Queue queue) {
        var isDurable = queue.isDurable() && !queue.isInternalQueue();
        var seen = new SeenMessages(queue, this, isDurable);
        if (isDurable) {
            queues.put(queue.getID(), seen);
        }
        return seen;
    }

    /** Deletes the state of a deleted queue. */
    public void remove(Queue queue) {
        var seen = queues.remove(queue.getID());
        if (seen != null) {
            // The caller may hold the post office's monitor, which every send needs.
            execute(queue, () -> seen.stop(true));
        }
    }

    @Override
    public Map<Byte, Consumer<RecordInfo>> recordReaders() {
        return Map.of(
                SeenJournal.RANGE,
                this::readRange,
                SeenJournal.LOSS,
                record -> replaceLoss(SeenJournal.StoredLoss.decode(record)));
    }

    private void readRange(RecordInfo record) {
        var stored = SeenJournal.StoredRange.decode(record);
        var earlier = loaded.put(stored.queueId(), stored);
        if (earlier != null) {
            obsoleteRecords.add(earlier.recordId());
        }
    }

    private void replaceLoss(SeenJournal.StoredLoss later) {
        obsoleteRecords.add(loss.recordId());
        loss = later;
    }

    @Override
    public void load() {

        var lastId = server.getStorageManager().getCurrentID() - 1;
        for (var stored : loaded.values()) {
            var seen = queues.get(stored.queueId());
            if (seen == null) {
                // The queue is deleted, on the other side of a split, or deferred because it has no messages.
                obsoleteRecords.add(stored.recordId());
            } else {
                seen.load(stored, lastId);
            }
        }
        try {
            if (lastLoss != 0 && lastLoss != loss.id()) {
                replaceLoss(new SeenJournal.StoredLoss(journal.newRecordId(), lastLoss));
                // If the record is lost, the next leader adds it again.
                BackgroundTasks.logFailure(journal.add(loss), "flagging the restored messages as redelivered");
            }
            for (var id : obsoleteRecords) {
                journal.delete(id);
            }
        } catch (Exception e) {
            throw new IllegalStateException("failed to update the journal records of the redelivered flag: " + e, e);
        }
        loaded.clear();
        obsoleteRecords.clear();
    }

    @Override
    public void start() {
        var period = REVIEW_PERIOD.toMillis();
        reviews = server.getScheduledPool().scheduleWithFixedDelay(this::review, period, period, TimeUnit.MILLISECONDS);
    }

    private void review() {
        queues.values().forEach(SeenMessages::review);
    }

    /**
     * Returns whether Qpid JMS gets the flag on a message without a delivery attempt. Its redelivery policy can discard such a
     * message unseen, so the operator can turn that off.
     */
    public boolean flagsQpidJms() {
        return flagsQpidJms;
    }

    /** Returns whether the message is older than the last restore. A long delay changes its storage ID, but not its visible one. */
    boolean precedesLoss(MessageReference ref) {
        var limit = loss.recordId();
        var id = ref.getMessageID();
        return limit != SeenJournal.NO_RECORD
                && (id < limit || MessageMapper.visibleId(ref.getMessage(), id).value() < limit);
    }

    SeenJournal journal() {
        return journal;
    }

    void execute(Queue queue, Runnable task) {
        try {
            if (!isClosed) {
                queue.getExecutor().execute(task);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("Queue {}: skipped a task because the engine is stopping", queue.getName(), e);
        }
    }

    void reportFailure(Queue queue, Throwable failure) {
        if (!isClosed && warnings.allows()) {
            LOG.warn(
                    "Queue {}: failed to store which messages may be delivered: {}. Deliveries may wait for the retry in {} s.",
                    queue.getName(),
                    failure.toString(),
                    REVIEW_PERIOD.toSeconds());
        }
    }

    /** Ends the deliveries of stored messages before a clean stop, so that the next leader flags as few as possible. */
    public void stopDeliveries() {
        queues.values().forEach(seen -> seen.stop(false));
    }

    @Override
    public void close() {
        isClosed = true;
        if (reviews != null) {
            reviews.cancel(false);
        }
    }
}
