/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.queue.delay.DelayEngine.DelayedMessageFilter;
import io.quorummq.core.artemis.queue.gate.HiddenMessages;
import io.quorummq.core.thread.FutureFailure;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQInternalErrorException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.paging.cursor.PageSubscription;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.jspecify.annotations.Nullable;

/**
 * Implements Artemis' management of scheduled messages for a {@link GateQueue}, whose delayed messages are in its gate or in
 * delay buckets instead of Artemis' scheduler.
 */
abstract class ScheduledMessagesQueue extends QueueImpl {
    ScheduledMessagesQueue(
            QueueConfiguration configuration,
            @Nullable Filter filter,
            @Nullable PageSubscription pages,
            ActiveMQServer server,
            GateQueueFactory factory) {
        super(
                configuration,
                filter,
                pages == null ? null : pages.getPagingStore(),
                pages,
                server.getScheduledPool(),
                factory.postOffice(),
                server.getStorageManager(),
                server.getAddressSettingsRepository(),
                server.getExecutorFactory().getExecutor(),
                server,
                factory);
    }

    abstract HiddenMessages hidden();

    abstract DueMessages due();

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
        var filter = FilterImpl.createFilter(text);
        var readable = filter == null ? null : MessageProbe.readable(filter);
        deliverNow((message, firstId) -> readable == null || readable.match(message));
    }

    @Override
    public void deliverScheduledMessage(long id) throws ActiveMQException {
        deliverNow((message, firstId) -> firstId == id || message.getMessageID() == id);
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
}
