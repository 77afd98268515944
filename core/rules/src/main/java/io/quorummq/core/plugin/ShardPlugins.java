/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.message.MessagePolicyCheck;
import io.quorummq.core.thread.Poller;
import io.quorummq.plugin.BrokerEvent;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.MessageRejectedException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The plugins of one engine. */
public final class ShardPlugins implements AutoCloseable {
    private static final Duration CLOSE_MAX = Duration.ofSeconds(1);
    private static final int REASON_LENGTH_MAX = 500;

    private final List<PluginInstance> policies = new ArrayList<>();
    private final List<PluginThread> listeners = new ArrayList<>();
    private final List<PluginThread> threads = new ArrayList<>();

    /** Begins to open an instance of each plugin. */
    public ShardPlugins(List<LoadedPlugin> plugins, int shard, InstantSource clock, LongSupplier nanoTime) {
        for (var plugin : plugins) {
            if (!plugin.isArtemis()) {
                var instance = new PluginInstance(plugin, shard, clock, nanoTime);
                var thread = new PluginThread(instance);
                threads.add(thread);
                if (plugin.isPolicy()) {
                    policies.add(instance);
                }
                if (plugin.isListener()) {
                    listeners.add(thread);
                }
            }
        }
    }

    public boolean hasPolicies() {
        return !policies.isEmpty();
    }

    public boolean hasListeners() {
        return !listeners.isEmpty();
    }

    /**
     * Has each policy check the message.
     *
     * @throws MessageRejectedException with the whole text for the client, if a policy rejects the message or fails on it
     */
    public void check(CheckedMessage message) throws MessageRejectedException, PolicyUnavailableException {
        for (var policy : policies) {
            check(policy, message);
        }
    }

    private static void check(PluginInstance instance, CheckedMessage message)
            throws MessageRejectedException, PolicyUnavailableException {
        var plugin = instance.plugin();
        var statistics = plugin.statistics();
        var begun = statistics.begin(true);
        try {
            if (instance.get() instanceof MessagePolicy policy) {
                plugin.run(() -> policy.check(message));
                return;
            }
        } catch (MessageRejectedException e) {
            statistics.countRejection();
            throw new MessageRejectedException(describeRejection(plugin.name(), e.getMessage()));
        } catch (Throwable e) {
            plugin.failed("check a message", e);
            throw new MessageRejectedException(
                    describeRejection(plugin.name(), "the plugin has failed; see the broker's log"));
        } finally {
            statistics.end(true, begun);
        }
        throw new PolicyUnavailableException(plugin.name());
    }

    /** Returns the text with which a client is told that a plugin has rejected its message. */
    public static String describeRejection(String plugin, @Nullable String reason) {
        return MessagePolicyCheck.REJECTION_PREFIX + plugin + ": "
                + LineSanitizer.of(Objects.toString(reason, "no reason given"), REASON_LENGTH_MAX);
    }

    /** Passes an event to the listeners without waiting for them. */
    public void publish(BrokerEvent event) {
        listeners.forEach(listener -> listener.offer(event));
    }

    @Override
    public void close() {
        threads.forEach(PluginThread::beginClose);
        var begun = System.nanoTime();
        try {
            for (var thread : threads) {
                thread.awaitClose(CLOSE_MAX.minus(Poller.SYSTEM.since(begun)).toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
