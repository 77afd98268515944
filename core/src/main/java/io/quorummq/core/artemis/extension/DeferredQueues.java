/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.AddressManager;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The stored queues that the engine has not loaded yet. A queue without stored messages is loaded when it is first
 * looked up, or else in the background, so that a failover does not take longer with more queues. Every index of
 * queues must therefore call this class before it is read; see decision 17.
 *
 * <p>Queues are loaded under the post office's monitor, under which they are also created.
 */
public final class DeferredQueues {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredQueues.class);

    /** Leaves the processors to the clients that reconnect after a failover. */
    private static final Duration BACKGROUND_DELAY = Duration.ofSeconds(2);

    /** A thread that loads all queues pauses after this many, because the monitor is not fair and every send needs it. */
    private static final int QUEUES_PER_TURN = 16;

    private static final Duration TURN_PAUSE = Duration.ofNanos(200_000);

    /** A queue stays in both maps until it is completely loaded, so that other threads wait for it. */
    private final Map<String, Entry> byLowerCaseName = new ConcurrentHashMap<>();

    private final Map<Long, Entry> byId = new ConcurrentHashMap<>();

    /** The post office's index without the lookups that load queues, or null if it has none. */
    private volatile @Nullable AddressManager loadedIndex;

    private volatile @Nullable Thread startingThread;
    private volatile @Nullable Thread loadingThread;
    private volatile boolean isStopped;

    /** Loads one queue. */
    public interface Loader {
        void load() throws Exception;
    }

    /**
     * Defers a queue whose address has the same name.
     *
     * @param monitor the post office
     * @return false if the caller must load the queue itself, because a deferred queue differs from it only in case
     */
    public boolean defer(SimpleString name, long id, Object monitor, Loader loader) {
        var entry = new Entry(lowerCase(name), id, monitor, loader);
        if (byLowerCaseName.putIfAbsent(entry.key, entry) != null) {
            return false;
        }
        byId.put(id, entry);
        return true;
    }

    /** Returns the number of queues that have not been loaded. */
    public int size() {
        return byId.size();
    }

    /** Loads the queue with this name in any letter case, if it is deferred. The name may be fully qualified. */
    public void load(SimpleString name) {
        if (!byId.isEmpty()) {
            load(byLowerCaseName.get(lowerCase(CompositeAddress.extractAddressName(name))));
            if (CompositeAddress.isFullyQualified(name)) {
                load(byLowerCaseName.get(lowerCase(CompositeAddress.extractQueueName(name))));
            }
        }
    }

    /** Loads the queue with this ID, if it is deferred. */
    public void load(long id) {
        if (!byId.isEmpty()) {
            load(byId.get(id));
        }
    }

    /** Loads all queues because the caller is about to list or count them. */
    public void loadForListing() {
        if (!byId.isEmpty() && !Thread.currentThread().equals(startingThread)) {
            var loaded = 0;
            for (var entry : byId.values()) {
                load(entry);
                if (++loaded % QUEUES_PER_TURN == 0) {
                    LockSupport.parkNanos(TURN_PAUSE.toNanos());
                }
            }
        }
    }

    /** Starts the engine, whose lists need only the loaded queues. Its lookups still load queues. */
    public <T> T duringStart(Supplier<T> start) {
        startingThread = Thread.currentThread();
        try {
            return start.get();
        } finally {
            startingThread = null;
        }
    }

    /** Must be called before the lookups of the post office begin to load queues. */
    public void beforeInterception(PostOffice postOffice) {
        loadedIndex = postOffice.getAddressManager();
    }

    /** Lists the bindings without loading a queue. */
    public Stream<Binding> loadedBindings(PostOffice postOffice) {
        var index = loadedIndex;
        return index == null ? postOffice.getAllBindings() : index.getBindings();
    }

    /** Returns whether the current thread is in the middle of loading a deferred queue. */
    public boolean isLoadingOnThisThread() {
        return Thread.currentThread().equals(loadingThread);
    }

    /** Loads the remaining queues after a short delay, each in a separate task so that clients are served in between. */
    public void loadInBackground(ScheduledExecutorService timer, Executor pool) {
        if (!byId.isEmpty()) {
            BackgroundTasks.after(
                    timer, BACKGROUND_DELAY, () -> loadNext(byId.values().iterator(), pool));
        }
    }

    private void loadNext(Iterator<Entry> remaining, Executor pool) {
        if (isStopped || !remaining.hasNext()) {
            return;
        }
        var entry = remaining.next();
        try {
            pool.execute(() -> {
                try {
                    load(entry);
                } catch (RuntimeException e) {
                    LOG.atLevel(isStopped ? Level.DEBUG : Level.ERROR)
                            .setCause(e)
                            .log(
                                    "Failed to load queue {}; it is unavailable until the next failover or restart",
                                    entry.key);
                }
                loadNext(remaining, pool);
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("Stopped loading idle queues because the engine is stopping", e);
        }
    }

    /** Ends the loading in the background. Lookups still load queues, so that none appears to be missing. */
    public void stop() {
        isStopped = true;
    }

    public boolean isStopped() {
        return isStopped;
    }

    private void load(@Nullable Entry entry) {
        if (entry == null) {
            return;
        }
        synchronized (entry.monitor) {
            if (!entry.hasBegun) {
                loadOnce(entry);
            }
        }
        var failure = entry.failure;
        if (failure != null) {
            throw new IllegalStateException("failed to load the stored queue " + entry.key + ": " + failure, failure);
        }
    }

    /** Keeps an entry that failed, because a client could otherwise create a second queue with its name. */
    private void loadOnce(Entry entry) {
        var outer = loadingThread;
        entry.hasBegun = true;
        loadingThread = Thread.currentThread();
        try {
            entry.loader.load();
            byLowerCaseName.remove(entry.key);
            byId.remove(entry.id);
        } catch (Exception e) {
            entry.failure = e;
        } finally {
            loadingThread = outer;
        }
    }

    private static String lowerCase(SimpleString name) {
        return name.toString().toLowerCase(Locale.ROOT);
    }

    private static final class Entry {
        private final String key;
        private final long id;
        private final Object monitor;
        private final Loader loader;
        private boolean hasBegun;
        private volatile @Nullable Exception failure;

        Entry(String key, long id, Object monitor, Loader loader) {
            this.monitor = monitor;
            this.key = key;
            this.id = id;
            this.loader = loader;
        }
    }
}
