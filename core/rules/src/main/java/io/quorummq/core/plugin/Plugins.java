/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.thread.CauseChain;
import io.quorummq.plugin.AddressSyntax;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.function.LongSupplier;

/** The plugins of a node, in the configured order. Their classes are loaded once, so a changed jar needs a restart. */
public final class Plugins implements AutoCloseable {
    private static final int PLUGINS_MAX = 100;
    private static final int REASON_LENGTH_MAX = 500;

    private final PluginFolders folders;
    private final List<LoadedPlugin> all = new ArrayList<>();

    /**
     * Loads the plugins and has each validate its settings.
     *
     * @throws ConfigurationException if a plugin cannot be loaded or rejects its settings
     */
    public Plugins(
            List<PluginDeclaration> declared,
            Path home,
            AddressSyntax syntax,
            InstantSource clock,
            LongSupplier nanoTime) {
        var own = declared.stream().filter(plugin -> !plugin.isArtemis()).count();
        if (own > PLUGINS_MAX) {
            throw new ConfigurationException("there are " + own + " plugins; allowed: " + PLUGINS_MAX);
        }
        folders = new PluginFolders(home);
        var counts = new HashMap<String, Integer>();
        for (var declaration : declared) {
            try {
                var type = folders.load(declaration);
                var count = counts.merge(type.getSimpleName(), 1, Integer::sum);
                var plugin = new LoadedPlugin(
                        type.getSimpleName() + (count == 1 ? "" : "-" + count),
                        declaration,
                        type,
                        home,
                        syntax,
                        nanoTime);
                validate(plugin, clock);
                all.add(plugin);
            } catch (Exception | LinkageError | AssertionError | ServiceConfigurationError e) {
                folders.close();
                throw errorOf(declaration, e);
            }
        }
    }

    private static void validate(LoadedPlugin plugin, InstantSource clock) throws Exception {
        if (plugin.isPolicy() || plugin.isListener()) {
            plugin.create(0, clock);
        } else if (!plugin.isArtemis()) {
            throw new ConfigurationException("the class implements neither MessagePolicy nor BrokerEventListener");
        }
    }

    /** Explains why a plugin could not be created or configured. */
    public static ConfigurationException errorOf(PluginDeclaration plugin, Throwable failure) {
        return new ConfigurationException("broker-plugin " + plugin.className() + ": " + reasonOf(failure), failure);
    }

    private static String reasonOf(Throwable failure) {
        var text = Objects.toString(failure.getMessage(), "");
        if (CauseChain.root(failure) instanceof ClassNotFoundException missing) {
            return "class " + missing.getMessage() + " was not found; put its jar beside that of the plugin";
        }
        if (CauseChain.root(failure) instanceof IncompatibleClassChangeError conflict) {
            return "it needs another version of a library (" + LineSanitizer.of(conflict.toString(), REASON_LENGTH_MAX)
                    + "); " + LibraryConflicts.REMEDY;
        }
        if (failure instanceof NoSuchMethodException
                || failure instanceof IllegalAccessException
                || failure instanceof InstantiationException) {
            return "the class must be public and have a public constructor without parameters";
        }
        var isExplained = failure instanceof IllegalArgumentException || failure instanceof ConfigurationException;
        return LineSanitizer.of(
                isExplained && !text.isEmpty() ? text : CauseChain.root(failure).toString(), REASON_LENGTH_MAX);
    }

    /** Describes the settings that are usable, but probably not what the operator meant. */
    public List<String> warnings() {
        return all.stream().flatMap(plugin -> plugin.warnings().stream()).toList();
    }

    public List<LoadedPlugin> all() {
        return Collections.unmodifiableList(all);
    }

    @Override
    public void close() {
        folders.close();
    }
}
