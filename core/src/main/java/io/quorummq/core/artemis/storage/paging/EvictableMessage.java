/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.paging.cursor.PagePosition;
import org.apache.activemq.artemis.core.paging.cursor.impl.PagePositionImpl;
import org.apache.activemq.artemis.core.paging.impl.PageReadWriter;
import org.apache.activemq.artemis.core.paging.impl.PagedMessageImpl;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.jspecify.annotations.Nullable;

/**
 * A paged message whose content can be evicted from memory and reloaded on demand. Queues, consumers and leases can
 * refer to it indefinitely at the cost of only this small object.
 */
final class EvictableMessage implements PagedMessage {
    /**
     * The memory that Artemis' estimate of a message omits: this object, the page's index entry, and decoded headers
     * and properties.
     */
    private static final int OVERHEAD_BYTES = 400;

    private final PageContent page;
    private final int number;
    private final long offset;
    private final int recordBytes;
    private final long messageId;
    private final long[] queueIds;
    private final long persistentSize;
    private final long expiration;
    private final int heapBytes;
    private final byte storedPriority;

    /** The priority at the last eviction. Artemis' management changes it only in memory. */
    private byte priority;

    private volatile long transactionId;
    private volatile @Nullable PagedMessage content;

    // These are only hints for eviction, so they need no synchronization.
    private boolean used;
    boolean wasRead;

    // Guarded by the cache.
    boolean isCached;

    @Nullable
    EvictableMessage older;

    @Nullable
    EvictableMessage newer;

    /**
     * Wraps a decoded message.
     *
     * @param offset where the message's record starts in the page file
     */
    EvictableMessage(PageContent page, int number, long offset, int recordBytes, PagedMessage content)
            throws ActiveMQException {
        this.page = page;
        this.number = number;
        this.offset = offset;
        this.recordBytes = recordBytes;
        this.content = content;
        messageId = content.getMessage().getMessageID();
        transactionId = content.getTransactionID();
        queueIds = content.getQueueIDs();
        persistentSize = content.getPersistentSize();
        expiration = content.getMessage().getExpiration();
        storedPriority = content.getMessage().getPriority();
        priority = storedPriority;
        heapBytes = content.getMessage().getMemoryEstimate() + OVERHEAD_BYTES;
    }

    PageContent page() {
        return page;
    }

    /** Returns where the next record starts in the page file. */
    long endOffset() {
        return offset + recordBytes;
    }

    int heapBytes() {
        return heapBytes;
    }

    boolean isEvictedAndUnexpired(long nowMillis) {
        return content == null && (expiration == 0 || expiration > nowMillis);
    }

    /** Returns whether the message was used since the previous call. */
    boolean wasUsed() {
        var before = used;
        used = false;
        return before;
    }

    /**
     * Drops the content, unless this is a large message. Its body is in a file anyway, and Artemis counts the users of
     * that file in the message object.
     */
    void unload() {
        var loaded = content;
        if (loaded != null && !loaded.getMessage().isLargeMessage()) {
            priority = loaded.getMessage().getPriority();
            content = null;
        }
    }

    private PagedMessage content() {
        used = true;
        var loaded = content;
        return loaded != null ? loaded : page.reload(this, offset).orElseGet(this::placeholder);
    }

    /**
     * Replaces the content after a reload. The transaction id is refreshed, because it may have been erased from the
     * page since the last read.
     */
    void reloaded(PagedMessage decoded) {
        transactionId = decoded.getTransactionID();
        if (priority != storedPriority) {
            var message = decoded.getMessage();
            // The probe decodes an AMQP message, which would otherwise reset its priority later.
            if (MessageProbe.faultOf(message).isEmpty()) {
                message.setPriority(priority);
            }
        }
        content = decoded;
    }

    /**
     * Returns an empty substitute for a message whose page was deleted. It is never delivered, because a page is
     * deleted only when its messages are consumed or its queues are deleted. Artemis still accesses such messages for
     * bookkeeping, for example in a rollback, which an exception would leave incomplete.
     */
    private PagedMessage placeholder() {
        return new PagedMessageImpl(new CoreMessage(messageId, 0).setAddress(page.address()), queueIds, transactionId);
    }

    @Override
    public Message getMessage() {
        return content().getMessage();
    }

    @Override
    public PagePosition newPositionObject() {
        return new PagePositionImpl(page.id(), number);
    }

    @Override
    public long[] getQueueIDs() {
        return queueIds;
    }

    /** Does nothing: the content is initialized when it is decoded. */
    @Override
    public void initMessage(StorageManager storage) {}

    @Override
    public long getTransactionID() {
        return transactionId;
    }

    @Override
    public long getPersistentSize() {
        return persistentSize;
    }

    @Override
    public int getStoredSize() {
        return recordBytes - PageReadWriter.SIZE_RECORD;
    }

    @Override
    public long getPageNumber() {
        return page.id();
    }

    @Override
    public int getMessageNumber() {
        return number;
    }

    @Override
    public int getEncodeSize() {
        return content().getEncodeSize();
    }

    @Override
    public void encode(ActiveMQBuffer buffer) {
        content().encode(buffer);
    }

    @Override
    public PagedMessage setPageNumber(long pageNumber) {
        throw readOnly();
    }

    @Override
    public PagedMessage setMessageNumber(int messageNumber) {
        throw readOnly();
    }

    @Override
    public void decode(ActiveMQBuffer buffer) {
        throw readOnly();
    }

    private UnsupportedOperationException readOnly() {
        return new UnsupportedOperationException(
                this + " is already stored and cannot be changed; this is an internal error");
    }

    @Override
    public String toString() {
        return "Message " + messageId + " on page " + page.id() + " of address " + page.address();
    }
}
