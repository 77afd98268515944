/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.server.Consumer;
import org.apache.activemq.artemis.core.server.HandleStatus;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the first messages of an outbox and holds them until they are acknowledged. */
final class OutboxConsumer implements Consumer {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxConsumer.class);

    static final int MESSAGES_MAX = 256;
    private static final long BYTES_MAX = 1 << 20;

    private final Queue queue;
    private final Runnable onFirstMessage;
    private final Map<Long, HeldMessage> held = new LinkedHashMap<>();
    private long bytes;
    private boolean isBusy;

    /**
     * Creates the consumer without attaching it.
     *
     * @param onFirstMessage called when a message arrives, unless the last result of {@link #poll} had messages
     */
    OutboxConsumer(Queue queue, Runnable onFirstMessage) {
        this.queue = queue;
        this.onFirstMessage = onFirstMessage;
    }

    @Override
    public synchronized HandleStatus handle(MessageReference ref) {
        if (held.size() >= MESSAGES_MAX || bytes >= BYTES_MAX) {
            return HandleStatus.BUSY;
        }
        var message = new HeldMessage(
                ref, ref.getMessage().getWholeMessageSize(), ref.getMessage().getTimestamp());
        ref.handled();
        held.put(ref.getMessageID(), message);
        bytes += message.bytes();
        if (!isBusy) {
            isBusy = true;
            onFirstMessage.run();
        }
        return HandleStatus.HANDLED;
    }

    /** Returns the held messages in order. Unless there are none, the caller must poll again later. */
    synchronized List<MessageReference> poll() {
        isBusy = !held.isEmpty();
        return getDeliveringMessages();
    }

    synchronized long bytesOf(List<MessageReference> refs) {
        return refs.stream()
                .mapToLong(ref ->
                        Objects.requireNonNull(held.get(ref.getMessageID())).bytes())
                .sum();
    }

    /** Forgets messages whose acknowledgement is durable, and asks the queue for more. */
    void release(List<Long> ids) {
        synchronized (this) {
            for (var id : ids) {
                bytes -= Objects.requireNonNull(held.remove(id)).bytes();
            }
        }
        queue.deliverAsync();
    }

    synchronized boolean isIdle() {
        return !isBusy;
    }

    /** Returns when the first held message was stored. */
    synchronized Optional<Instant> oldest() {
        return held.values().stream().findFirst().map(first -> Instant.ofEpochMilli(first.storedMillis()));
    }

    @Override
    public synchronized List<MessageReference> getDeliveringMessages() {
        return held.values().stream().map(HeldMessage::ref).toList();
    }

    /** Does nothing, because the message is sent with its batch. */
    @Override
    public void proceedDeliver(MessageReference ref) {}

    @Override
    public boolean supportsDirectDelivery() {
        return false;
    }

    @Override
    public @Nullable Filter getFilter() {
        return null;
    }

    @Override
    public String debug() {
        return toManagementString();
    }

    @Override
    public String toManagementString() {
        return "forwarder of outbox " + queue.getName();
    }

    /** Does nothing, because there is no connection to close. */
    @Override
    public void disconnect() {}

    @Override
    public void failed(Throwable failure) {
        LOG.error("Failed to read outbox {}. Its messages wait for the next leader.", queue.getName(), failure);
    }

    @Override
    public long sequentialID() {
        return queue.getID();
    }

    private record HeldMessage(MessageReference ref, long bytes, long storedMillis) {}
}
