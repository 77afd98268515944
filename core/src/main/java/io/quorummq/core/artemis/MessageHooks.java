/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import java.lang.reflect.Proxy;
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
 * Calls a hook on the plugins that have it. Artemis calls each of eight hooks on all of some fifteen plugins for every message, and most
 * of these calls end in a chain of empty default methods.
 */
final class MessageHooks {
    private static final Logger LOG = LoggerFactory.getLogger(MessageHooks.class);

    private final List<ActiveMQServerMessagePlugin> plugins;

    /** Each place where Artemis calls a hook has a lambda, and so a class, of its own. */
    private final Map<Class<?>, ActiveMQServerMessagePlugin[]> byCaller = new ConcurrentHashMap<>();

    private final ActiveMQServerMessagePlugin[] choosy;

    MessageHooks(List<ActiveMQServerMessagePlugin> plugins) {
        this.plugins = List.copyOf(plugins);
        choosy = having(Set.of("canAccept"));
    }

    boolean areOf(List<ActiveMQServerMessagePlugin> now) {
        // plugins are added at the end, so every change shows there or in their number
        var size = plugins.size();
        try {
            return now.size() == size && (size == 0 || now.get(size - 1) == plugins.get(size - 1));
        } catch (IndexOutOfBoundsException removedMeanwhile) {
            return false;
        }
    }

    /** As in Artemis, a plugin refuses by an {@link ActiveMQException}; any other failure is logged. */
    void call(ActiveMQPluginRunnable<ActiveMQServerMessagePlugin> hook) throws ActiveMQException {
        var having = byCaller.get(hook.getClass());
        if (having == null) {
            having = having(namesCalledBy(hook));
            byCaller.put(hook.getClass(), having);
        }
        for (var plugin : having) {
            try {
                hook.run(plugin);
            } catch (Throwable e) {
                failed(plugin, e);
            }
        }
    }

    boolean canAccept(ServerConsumer consumer, MessageReference ref) throws ActiveMQException {
        for (var plugin : choosy) {
            try {
                if (!plugin.canAccept(consumer, ref)) {
                    return false;
                }
            } catch (Throwable e) {
                failed(plugin, e);
            }
        }
        return true;
    }

    private static void failed(ActiveMQServerMessagePlugin plugin, Throwable failure) throws ActiveMQException {
        if (failure instanceof ActiveMQException refusal) {
            throw refusal;
        }
        LOG.warn("Internal error on plugin {}", plugin, failure);
    }

    private static Set<String> namesCalledBy(ActiveMQPluginRunnable<ActiveMQServerMessagePlugin> hook)
            throws ActiveMQException {
        var names = new HashSet<String>();
        var kind = ActiveMQServerMessagePlugin.class;
        hook.run(kind.cast(Proxy.newProxyInstance(
                kind.getClassLoader(),
                new Class<?>[] {kind},
                (proxy, method, arguments) -> names.add(method.getName()))));
        return names;
    }

    /** By name: a hook's default calls its older forms. */
    private ActiveMQServerMessagePlugin[] having(Set<String> names) {
        return plugins.stream().filter(plugin -> has(plugin, names)).toArray(ActiveMQServerMessagePlugin[]::new);
    }

    private static boolean has(ActiveMQServerMessagePlugin plugin, Set<String> names) {
        try {
            return Arrays.stream(plugin.getClass().getMethods())
                    .anyMatch(method -> names.contains(method.getName())
                            && method.getDeclaringClass() != ActiveMQServerMessagePlugin.class);
        } catch (LinkageError namesAMissingClass) {
            return true;
        }
    }
}
