/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import io.quorummq.core.thread.Threads;
import io.quorummq.plugin.BrokerEvent;
import io.quorummq.plugin.BrokerEventListener;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The thread that opens and closes an instance of a plugin, and delivers its events, so that the engine never waits for them. */
final class PluginThread {
    static final int EVENTS_MAX = 10_000;

    private final PluginInstance instance;
    private final PluginStatistics statistics;
    private final ThreadPoolExecutor thread;

    PluginThread(PluginInstance instance) {
        this.instance = instance;
        this.statistics = instance.plugin().statistics();
        this.thread = Threads.fixed("plugin-" + instance.plugin().name() + "-" + instance.shard(), 1, EVENTS_MAX + 1);
        thread.execute(instance::get);
    }

    /** Synchronized so that the last place in the queue stays free for closing. */
    synchronized void offer(BrokerEvent event) {
        if (thread.isShutdown() || thread.getQueue().size() >= EVENTS_MAX) {
            statistics.countDropped(1);
        } else {
            thread.execute(() -> deliver(event));
        }
    }

    private void deliver(BrokerEvent event) {
        if (!(instance.get() instanceof BrokerEventListener listener)) {
            statistics.countDropped(1);
            return;
        }
        var begun = statistics.begin(false);
        try {
            instance.plugin().run(() -> listener.onEvent(event));
        } catch (Throwable e) {
            instance.plugin().failed("handle an event", e);
        } finally {
            statistics.end(false, begun);
        }
    }

    /** Closes the instance after the waiting events. */
    synchronized void beginClose() {
        if (!thread.isShutdown()) {
            thread.execute(instance::close);
            thread.shutdown();
        }
    }

    /** Waits until the instance is closed. If that takes too long, drops the waiting events and interrupts the plugin. */
    void awaitClose(long nanos) throws InterruptedException {
        if (!thread.awaitTermination(nanos, TimeUnit.NANOSECONDS)) {
            // The last task is the one that closes.
            statistics.countDropped(Math.max(0, thread.shutdownNow().size() - 1));
            Threads.start("plugin-close", instance::close);
        }
    }
}
