/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import io.quorummq.core.LogLimiter;
import io.quorummq.plugin.BrokerPlugin;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The instance of a plugin for one leadership of one shard. One that fails to open is replaced when it is needed again. */
final class PluginInstance {
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

    private final LoadedPlugin plugin;
    private final int shard;
    private final InstantSource clock;
    private final LogLimiter attempts;
    private volatile @Nullable BrokerPlugin opened;
    private volatile boolean isClosed;

    PluginInstance(LoadedPlugin plugin, int shard, InstantSource clock, LongSupplier nanoTime) {
        this.plugin = plugin;
        this.shard = shard;
        this.clock = clock;
        this.attempts = new LogLimiter(RETRY_PAUSE, nanoTime);
    }

    LoadedPlugin plugin() {
        return plugin;
    }

    int shard() {
        return shard;
    }

    /** Returns the instance, which it opens if necessary, or null if that is not possible now. */
    @Nullable
    BrokerPlugin get() {
        var current = opened;
        return current != null ? current : open();
    }

    private synchronized @Nullable BrokerPlugin open() {
        if (opened == null && !isClosed && attempts.allows()) {
            BrokerPlugin created = null;
            try {
                created = plugin.create(shard, clock);
                plugin.run(created::open);
                opened = created;
                plugin.statistics().setFailedToOpen(this, false);
            } catch (Throwable e) {
                plugin.failed("open", e);
                plugin.statistics().setFailedToOpen(this, true);
                close(created);
            }
        }
        return opened;
    }

    synchronized void close() {
        isClosed = true;
        plugin.statistics().setFailedToOpen(this, false);
        var current = opened;
        opened = null;
        close(current);
    }

    private void close(@Nullable BrokerPlugin instance) {
        try {
            if (instance != null) {
                plugin.run(instance::close);
            }
        } catch (Throwable e) {
            plugin.failed("close", e);
        }
    }
}
