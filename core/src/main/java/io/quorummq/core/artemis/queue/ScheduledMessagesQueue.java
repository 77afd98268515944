/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.queue.delay.DelayEngine.DelayedMessageFilter;
import io.quorummq.core.artemis.queue.gate.HiddenMessages;
import io.quorummq.core.thread.FutureFailure;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.ActiveMQInternalErrorException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements Artemis' management of scheduled messages for a {@link GateQueue}, whose delayed messages are in its gate or in
 * delay buckets instead of Artemis' scheduler.
 */
abstract class ScheduledMessagesQueue extends EngineQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduledMessagesQueue.class);

    private volatile boolean wasSparedAtStart;

    /** Created on first use, because few queues need it. */
    private @Nullable LogLimiter skipWarnings;

    ScheduledMessagesQueue(
            QueueConfiguration configuration,
            @Nullable Filter filter,
            @Nullable PageSubscription pages,
            ActiveMQServer server,
            GateQueueFactory factory,
            EngineContext context) {
        super(configuration, filter, pages, server, factory, context);
    }

    abstract HiddenMessages hidden();

    abstract DueMessages due();

    /** Artemis deletes empty queues when it starts, which is before their messages in buckets are counted. */
    @Override
    public boolean isAutoDelete() {
        if (super.isAutoDelete() && hidden().mayBeUncounted()) {
            if (!server.isActive()) {
                wasSparedAtStart = true;
            }
            return false;
        }
        return super.isAutoDelete();
    }

    /** Makes a spared queue that turns out to be empty count as used, because Artemis later deletes only used ones. */
    @Override
    public long getConsumerRemovedTimestamp() {
        var removed = super.getConsumerRemovedTimestamp();
        return removed == -1 && wasSparedAtStart && getMessageCount() == 0 ? getCreatedTimestamp() : removed;
    }

    @Override
    public long getScheduledSize() {
        return hidden().delayedBytes();
    }

    @Override
    public long getDurableScheduledSize() {
        return isDurable() ? getScheduledSize() : 0;
    }

    @Override
    public long getPersistentSize() {
        return super.getPersistentSize() + uncountedBytes();
    }

    @Override
    public long getDurablePersistentSize() {
        return isDurable() ? super.getDurablePersistentSize() + uncountedBytes() : 0;
    }

    /** Returns the stored size without the unpaged messages that are hidden. Unlike the full size, it needs no scan. */
    public long backlogBytes() {
        return super.getPersistentSize();
    }

    private long uncountedBytes() {
        return hidden().bytes() - (pageSubscription == null ? getScheduledSize() : 0);
    }

    /** Returns the first delayed messages without locking the queue. */
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public List<MessageReference> getScheduledMessages() {
        return hidden().firstDelayed();
    }

    @Override
    public @Nullable MessageReference peekFirstScheduledMessage() {
        return getScheduledMessages().stream()
                .min(Comparator.comparingLong(MessageReference::getScheduledDeliveryTime))
                .orElse(null);
    }

    @Override
    public int getScheduledCount() {
        return Math.toIntExact(Math.min(Integer.MAX_VALUE, hidden().delayed()));
    }

    @Override
    public int getDurableScheduledCount() {
        return isDurable() ? getScheduledCount() : 0;
    }

    @Override
    public long getDurableMessageCount() {
        // Without pages, the superclass already counts the delayed messages.
        var uncounted = hidden().count() - (pageSubscription == null ? hidden().delayed() : 0);
        return isDurable() ? super.getDurableMessageCount() + uncounted : 0;
    }

    @Override
    public void deliverScheduledMessages() throws ActiveMQException {
        deliverNow((message, firstId) -> true);
    }

    @Override
    public void deliverScheduledMessages(@Nullable String text) throws ActiveMQException {
        deliverNow(matching(FilterImpl.createFilter(text)));
    }

    @Override
    public void deliverScheduledMessage(long id) throws ActiveMQException {
        deliverNow(DelayedMessageFilter.ofId(id));
    }

    private void deliverNow(DelayedMessageFilter wanted) throws ActiveMQException {
        try {
            due().releaseEarly(wanted).join();
        } catch (CompletionException e) {
            var cause = FutureFailure.cause(e);
            throw new ActiveMQInternalErrorException(
                    "Failed to deliver some delayed messages of queue " + getName()
                            + " early, so they keep their times: " + cause.getMessage(),
                    e);
        }
    }

    @Override
    public boolean sendMessageToDeadLetterAddress(long id) throws Exception {
        return rejectIfDelayed(id, departures.deadLetter(Selection.of(id)) > 0);
    }

    @Override
    public int sendMessagesToDeadLetterAddress(@Nullable Filter filter) throws Exception {
        return warnOfDelayed(departures.deadLetter(Selection.of(filter)));
    }

    @Override
    public boolean moveReference(long id, SimpleString target, Binding binding, boolean unique) throws Exception {
        return rejectIfDelayed(id, departures.moveOne(id, target, binding, unique));
    }

    @Override
    public int moveReferences(
            int batch, @Nullable Filter filter, SimpleString target, boolean unique, int count, Binding binding)
            throws Exception {
        return warnOfDelayed(departures.move(Selection.of(filter, count), target, binding, unique));
    }

    @Override
    public int retryMessages(@Nullable Filter filter, @Nullable Integer count) throws Exception {
        return warnOfDelayed(departures.retry(Selection.of(filter, count)));
    }

    @Override
    public boolean copyReference(long id, SimpleString target, Binding binding) throws Exception {
        return rejectIfDelayed(id, departures.copy(id, target, binding));
    }

    @Override
    public boolean changeReferencePriority(long id, byte priority) throws Exception {
        return rejectIfDelayed(id, super.changeReferencePriority(id, priority));
    }

    @Override
    public int changeReferencesPriority(@Nullable Filter filter, byte priority) throws Exception {
        return warnOfDelayed(super.changeReferencesPriority(MessageProbe.readable(filter), priority));
    }

    private boolean rejectIfDelayed(long id, boolean wasFound) throws ActiveMQException {
        if (!wasFound && hidden().hasDelayed(DelayedMessageFilter.ofId(id))) {
            throw new ActiveMQIllegalStateException("message " + id + " of queue " + getName()
                    + " is delayed, and this operation supports only visible messages; pause the queue and call"
                    + " deliverScheduledMessages first");
        }
        return wasFound;
    }

    /**
     * Returns the count of an operation by filter, which must not fail because scripts repeat it until it returns 0. The
     * filter is not applied to the delayed messages, as that would read the buckets at every call.
     */
    private int warnOfDelayed(int count) {
        var delayed = getScheduledCount();
        if (delayed > 0 && skipWarnings().allows()) {
            LOG.warn(
                    "Queue {}: a management operation skipped {} delayed messages. To include them, pause the queue"
                            + " and call deliverScheduledMessages first.",
                    getName(),
                    delayed);
        }
        return count;
    }

    private synchronized LogLimiter skipWarnings() {
        if (skipWarnings == null) {
            skipWarnings = new LogLimiter(Duration.ofMinutes(1), System::nanoTime);
        }
        return skipWarnings;
    }

    private static DelayedMessageFilter matching(@Nullable Filter filter) {
        var readable = filter == null ? null : MessageProbe.readable(filter);
        return (message, firstId) -> readable == null || readable.match(message);
    }
}
