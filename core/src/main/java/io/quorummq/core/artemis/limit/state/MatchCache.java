/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit.state;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.settings.HierarchicalRepository;

/**
 * Caches the settings or roles that match an address, and clears itself when it is full. Artemis' own cache keeps every
 * name that a client has ever used, including those of deleted temporary queues.
 */
final class MatchCache<T> extends ConcurrentHashMap<String, T> {
    private static final long serialVersionUID = 1L;
    /** The estimated size of a map entry and a merged copy of the address settings. */
    private static final int ENTRY_BYTES = 450;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    private MatchCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Replaces the repository's cache. Must be called before the server starts. */
    static void install(HierarchicalRepository<?> repository, long bytesMax) {
        ArtemisFields.REPOSITORY_CACHE.set(repository, new MatchCache<>(bytesMax));
    }

    @Override
    public T put(String address, T match) {
        if (bytes.addAndGet(ENTRY_BYTES + 2L * address.length()) > bytesMax) {
            clear();
        }
        return super.put(address, match);
    }

    @Override
    public void clear() {
        bytes.set(0);
        super.clear();
    }
}
