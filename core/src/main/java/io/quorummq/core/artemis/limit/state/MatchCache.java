/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit.state;

import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.activemq.artemis.core.settings.HierarchicalRepository;
import org.jspecify.annotations.Nullable;

/**
 * Caches the settings or roles that match an address, and clears itself when it is full. Artemis' own cache keeps every
 * name that a client has ever used, including those of deleted temporary queues.
 */
final class MatchCache<T> extends ConcurrentHashMap<String, T> {
    private static final long serialVersionUID = 1L;
    /** The estimated size of a map entry and a merged copy of the address settings. */
    private static final int ENTRY_BYTES = 450;

    private final long bytesMax;
    private final transient Consumer<T> completion;
    private final transient Function<String, @Nullable T> fixed;
    private final AtomicLong bytes = new AtomicLong();

    private MatchCache(long bytesMax, Consumer<T> completion, Function<String, @Nullable T> fixed) {
        this.fixed = fixed;
        this.completion = completion;
        this.bytesMax = bytesMax;
    }

    /**
     * Replaces the repository's cache. Must be called before the server starts.
     *
     * @param completion fills in the defaults of a match before it is used
     * @param fixed returns the match of an address to which the repository does not apply, and otherwise null
     */
    static <T> void install(
            HierarchicalRepository<T> repository,
            long bytesMax,
            Consumer<T> completion,
            Function<String, @Nullable T> fixed) {
        ArtemisFields.REPOSITORY_CACHE.set(repository, new MatchCache<>(bytesMax, completion, fixed));
    }

    @Override
    public @Nullable T get(Object address) {
        var cached = super.get(address);
        return cached == null ? fixed.apply((String) address) : cached;
    }

    @Override
    public T put(String address, T match) {
        completion.accept(match);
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
