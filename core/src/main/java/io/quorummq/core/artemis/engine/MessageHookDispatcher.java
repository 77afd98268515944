/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.PluginSettings;
import io.quorummq.core.artemis.queue.plugin.ArtemisPluginRejection;
import io.quorummq.core.plugin.ExtensionProxy;
import io.quorummq.core.reflect.Proxies;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQPluginRunnable;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Invokes each message hook only on the plugins that override it. Artemis calls eight hooks on every plugin
 * for every message, and most of those calls end in a chain of empty default methods.
 */
final class MessageHookDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(MessageHookDispatcher.class);

    private final List<ActiveMQServerMessagePlugin> plugins;

    /**
     * The plugins to invoke for each hook, keyed by lambda class. Each call site in Artemis has its own lambda and
     * therefore its own class.
     */
    private final Map<Class<?>, ActiveMQServerMessagePlugin[]> byCaller = new ConcurrentHashMap<>();

    private final ActiveMQServerMessagePlugin[] acceptanceFilters;

    MessageHookDispatcher(List<ActiveMQServerMessagePlugin> plugins) {
        this.plugins = List.copyOf(plugins);
        acceptanceFilters = pluginsOverriding(Set.of("canAccept"));
    }

    @SuppressWarnings("ReferenceEquality")
    boolean matchesPlugins(List<ActiveMQServerMessagePlugin> now) {
        // Plugins are always appended, so any change alters either the size or the last element.
        var size = plugins.size();
        try {
            return now.size() == size && (size == 0 || now.get(size - 1) == plugins.get(size - 1));
        } catch (IndexOutOfBoundsException removedMeanwhile) {
            return false;
        }
    }

    /**
     * Invokes a hook. As in Artemis, a plugin rejects an operation by throwing {@link ActiveMQException}; any other
     * failure is logged.
     */
    void call(ActiveMQPluginRunnable<ActiveMQServerMessagePlugin> hook) throws ActiveMQException {
        var having = byCaller.get(hook.getClass());
        if (having == null) {
            having = pluginsOverriding(namesCalledBy(hook));
            byCaller.put(hook.getClass(), having);
        }
        for (var plugin : having) {
            try {
                hook.run(plugin);
            } catch (Throwable e) {
                if (e instanceof ActiveMQException rejection
                        && !isOfEngine(plugin)
                        && namesCalledBy(hook).contains("beforeMessageRoute")) {
                    ArtemisPluginRejection.mark(rejection, plugin);
                }
                handleFailure(plugin, e);
            }
        }
    }

    private static boolean isOfEngine(ActiveMQServerMessagePlugin plugin) {
        return plugin.getClass().getName().startsWith(PluginSettings.class.getPackageName());
    }

    boolean canAccept(ServerConsumer consumer, MessageReference ref) throws ActiveMQException {
        for (var plugin : acceptanceFilters) {
            try {
                if (!plugin.canAccept(consumer, ref)) {
                    return false;
                }
            } catch (Throwable e) {
                handleFailure(plugin, e);
            }
        }
        return true;
    }

    static void handleFailure(Object plugin, Throwable failure) throws ActiveMQException {
        if (failure instanceof ActiveMQException refusal) {
            throw refusal;
        }
        LOG.warn("Internal error on plugin {} in a message hook; the error is ignored", plugin, failure);
    }

    private static Set<String> namesCalledBy(ActiveMQPluginRunnable<ActiveMQServerMessagePlugin> hook)
            throws ActiveMQException {
        var names = new HashSet<String>();
        hook.run(Proxies.of(
                ActiveMQServerMessagePlugin.class, (proxy, method, arguments) -> names.add(method.getName())));
        return names;
    }

    /**
     * Returns the plugins that override a method with one of the given names. Matching is by name because a hook's
     * default implementation calls its older overloads.
     */
    private ActiveMQServerMessagePlugin[] pluginsOverriding(Set<String> names) {
        return plugins.stream()
                .filter(plugin -> overridesAny(plugin, names))
                .toArray(ActiveMQServerMessagePlugin[]::new);
    }

    private static boolean overridesAny(ActiveMQServerMessagePlugin plugin, Set<String> names) {
        try {
            return Arrays.stream(ExtensionProxy.classOf(plugin).getMethods())
                    .anyMatch(method -> names.contains(method.getName())
                            && method.getDeclaringClass() != ActiveMQServerMessagePlugin.class);
        } catch (LinkageError namesAMissingClass) {
            return true;
        }
    }
}
