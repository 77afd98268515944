/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import java.io.EOFException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.io.SequentialFile;
import org.apache.activemq.artemis.core.paging.PagedMessage;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one page, which are read from its file in small batches on demand and kept in the {@link PageCache}.
 * Reads hold this object's lock, so that nothing read before a {@link #rewrite} remains cached after it.
 */
public final class PageContent {
    /**
     * The number of written messages that are cached before a reader reaches the page. Readers that are further behind
     * would not get to the others before they are evicted, and the garbage collector would copy them until then.
     */
    private static final int CACHED_WITHOUT_READER = 1000;

    private final SimpleString address;
    private final long id;
    private final SequentialFile file;
    private final StorageManager storage;
    private final PagingMemory memory;
    private final PageCache cache;
    private final BooleanSupplier isRemovedFromStore;

    /** The number of messages, or a negative value until the file has been scanned. */
    private volatile int count = -1;

    private long validBytes;
    private volatile boolean deleted;
    private volatile boolean hasReader;

    /**
     * The cached messages by message number, or null when empty. Guarded by the cache. Netty's int map is not used,
     * because it takes linear time to remove consecutive keys.
     */
    private @Nullable Map<Integer, EvictableMessage> cached;

    /**
     * Creates the content of a page without reading its file.
     *
     * @param isRemovedFromStore whether the page is being deleted. A late reader gets a new object, which nobody marks
     *     as {@link #deleted}.
     */
    public PageContent(
            SimpleString address,
            long id,
            SequentialFile file,
            StorageManager storage,
            PagingMemory memory,
            BooleanSupplier isRemovedFromStore) {
        this.address = address;
        this.id = id;
        this.file = file;
        this.storage = storage;
        this.memory = memory;
        this.cache = memory.cache();
        this.isRemovedFromStore = isRemovedFromStore;
    }

    /** Sets the number of messages of a full page, so that its file is not scanned. Must be called before any other method. */
    public void initializeCount(int messages) {
        count = messages;
    }

    long id() {
        return id;
    }

    SimpleString address() {
        return address;
    }

    /** Returns the number of messages. The first call scans the file. */
    public int count() {
        var known = count;
        return known >= 0 ? known : scan();
    }

    /** Returns the length of the file, excluding an incomplete last record. */
    public synchronized long validBytes() {
        count();
        return validBytes;
    }

    private synchronized int scan() {
        if (count < 0) {
            count = read(0, records -> {
                        var found = 0;
                        while (records.next()) {
                            found++;
                        }
                        validBytes = records.offset();
                        return found;
                    })
                    .orElse(0);
        }
        return count;
    }

    /**
     * Makes a message that was just appended to the file visible to readers. Must be called by the page's single writer
     * thread.
     */
    public synchronized void written(PagedMessage message, int recordBytes) throws ActiveMQException {
        if (count < CACHED_WITHOUT_READER || hasReader) {
            cache(new EvictableMessage(this, count, validBytes, recordBytes, message));
        }
        validBytes += recordBytes;
        count = count + 1;
    }

    /**
     * Returns the message with the given number, which must be less than {@link #count()}, or null if the page was
     * deleted.
     *
     * @param offset where its record starts in the file
     */
    @Nullable
    EvictableMessage message(int number, long offset) {
        hasReader = true;
        var found = find(number);
        return found != null || deleted ? found : load(number, offset);
    }

    /** Returns a message like {@link #message(int, long)}, for a caller that does not know the offset. */
    @Nullable
    EvictableMessage message(int number) {
        var found = find(number);
        if (found != null) {
            return found;
        }
        return read(0, records -> {
                    for (var skipped = 0; skipped <= number; skipped++) {
                        requireNext(records);
                    }
                    return records.offset();
                })
                .map(offset -> load(number, offset))
                .orElse(null);
    }

    /** Loads a message and also decodes those that follow, since the same read returns their bytes. */
    private synchronized @Nullable EvictableMessage load(int number, long offset) {
        var batchBytes = memory.readAhead().batchBytes();
        return read(offset, records -> {
                    var first = loadNext(records, number);
                    var loadedBytes = (long) first.heapBytes();
                    for (var next = number + 1; next < count && loadedBytes < batchBytes; next++) {
                        loadedBytes += loadNext(records, next).heapBytes();
                    }
                    return first;
                })
                .orElse(null);
    }

    private EvictableMessage loadNext(PageRecordReader records, int number) throws Exception {
        requireNext(records);
        var message = find(number);
        if (message == null) {
            message = new EvictableMessage(
                    this, number, records.offset(), records.recordBytes(), records.decode(storage));
            cache(message);
        }
        return message;
    }

    /** Decodes an evicted message again. Returns empty if the page was deleted. */
    synchronized Optional<PagedMessage> reload(EvictableMessage message, long offset) {
        return read(offset, records -> {
            requireNext(records);
            var decoded = records.decode(storage);
            message.reloaded(decoded);
            cache(message);
            return decoded;
        });
    }

    private static void requireNext(PageRecordReader records) throws Exception {
        if (!records.next()) {
            throw new EOFException("the page file has no valid record at offset " + records.offset()
                    + "; the file may be damaged or truncated");
        }
    }

    private <T> Optional<T> read(long offset, FileAction<T> action) {
        try (var records = new PageRecordReader(file, offset)) {
            return Optional.of(action.apply(records));
        } catch (Exception e) {
            // Opening a file that has just been deleted creates an empty one.
            if (deleted || isRemovedFromStore.getAsBoolean() || !file.exists()) {
                return Optional.empty();
            }
            throw new IllegalStateException("Failed to read page " + id + " of address " + address + ": " + e, e);
        }
    }

    /** Modifies the file in place while no reader is active. Afterward, readers see only the new bytes. */
    public synchronized void rewrite(FileChange change) throws Exception {
        change.apply();
        forEachCached(cache::evict);
    }

    /** Frees the memory of the messages that no reader has reached. */
    public void evictUnread() {
        forEachCached(message -> {
            if (!message.wasRead) {
                cache.evict(message);
            }
        });
    }

    /**
     * Marks the page as deleted. Must be called before the file is deleted. Messages that are still in memory remain
     * usable through existing references.
     */
    public void deleted() {
        deleted = true;
        forEachCached(cache::remove);
    }

    private void forEachCached(Consumer<EvictableMessage> action) {
        synchronized (cache) {
            if (cached != null) {
                new ArrayList<>(cached.values()).forEach(action);
            }
        }
    }

    private @Nullable EvictableMessage find(int number) {
        synchronized (cache) {
            return cached == null ? null : cached.get(number);
        }
    }

    private void cache(EvictableMessage message) {
        synchronized (cache) {
            if (!deleted) {
                cache.add(message);
            }
        }
    }

    /**
     * Adds a message to this page's index. Called by the cache. If a reloaded message was decoded a second time in the
     * meantime, that copy is evicted.
     */
    void index(EvictableMessage message) {
        var copy = cached == null ? null : cached.get(message.getMessageNumber());
        if (copy != null) {
            cache.evict(copy);
        }
        if (cached == null) {
            cached = new HashMap<>();
        }
        cached.put(message.getMessageNumber(), message);
    }

    /** Removes a message from this page's index. Called by the cache. */
    void removeFromIndex(EvictableMessage message) {
        if (cached != null && cached.remove(message.getMessageNumber()) != null && cached.isEmpty()) {
            cached = null;
        }
    }

    /** A change to a page file that does not move any records. */
    public interface FileChange {
        void apply() throws Exception;
    }

    private interface FileAction<T> {
        T apply(PageRecordReader records) throws Exception;
    }
}
