/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of all paged messages that one engine holds, whether they were just written, read ahead, prefetched by a consumer
 * or leased. When the limit is exceeded, messages are evicted in the order of their arrival; one that was used since it was last
 * considered gets a second chance. The lock of this object guards the list and the index that each page has of its cached messages.
 */
final class PageCache {
    private final long bytesMax;
    private @Nullable EvictableMessage oldest;
    private @Nullable EvictableMessage newest;
    private long bytes;
    private int count;

    PageCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds a loaded message to the cache and evicts others as needed. */
    synchronized void add(EvictableMessage message) {
        if (message.isCached) {
            return;
        }
        append(message);
        message.page().index(message);
        for (var chances = count; bytes > bytesMax && oldest != null && oldest != newest; chances--) {
            var candidate = oldest;
            if (candidate == message || (candidate.wasUsed() && chances > 0)) {
                unlink(candidate);
                append(candidate);
            } else {
                evict(candidate);
            }
        }
    }

    /** Removes the message and frees its memory. It is read from its page if it is needed again. */
    synchronized void evict(EvictableMessage message) {
        remove(message);
        message.unload();
    }

    /** Removes the message from the cache but keeps its content for any remaining references. */
    synchronized void remove(EvictableMessage message) {
        if (message.isCached) {
            unlink(message);
            message.page().removeFromIndex(message);
        }
    }

    synchronized long bytes() {
        return bytes;
    }

    private void append(EvictableMessage message) {
        message.older = newest;
        if (newest == null) {
            oldest = message;
        } else {
            newest.newer = message;
        }
        newest = message;
        message.isCached = true;
        bytes += message.heapBytes();
        count++;
    }

    private void unlink(EvictableMessage message) {
        if (message.older == null) {
            oldest = message.newer;
        } else {
            message.older.newer = message.newer;
        }
        if (message.newer == null) {
            newest = message.older;
        } else {
            message.newer.older = message.older;
        }
        message.older = null;
        message.newer = null;
        message.isCached = false;
        bytes -= message.heapBytes();
        count--;
    }
}
