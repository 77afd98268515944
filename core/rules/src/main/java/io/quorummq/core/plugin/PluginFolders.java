/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.plugin.BrokerPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a configured class in a folder of the instance's {@code lib/}, or on the broker's class path. See
 * docs/decisions/0041-plugins-and-class-loaders.md.
 */
public final class PluginFolders implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PluginFolders.class);

    private final Path lib;
    private final Map<Kind, List<PluginClassLoader>> loaders = new EnumMap<>(Kind.class);

    /** Reads nothing until a class is looked up. */
    public PluginFolders(Path home) {
        this.lib = home.resolve("lib");
    }

    /** Returns whether a configured class uses QuorumMQ's plugin API. If not, it is treated as an Artemis plugin. */
    public boolean isOwnPlugin(String className) {
        try {
            return BrokerPlugin.class.isAssignableFrom(loadExtension(className));
        } catch (ClassNotFoundException | LinkageError reportedWhenItIsCreated) {
            return folderOf(className, Kind.PLUGIN).isPresent();
        }
    }

    Class<?> load(PluginDeclaration plugin) throws ClassNotFoundException {
        var name = plugin.className();
        if (plugin.isArtemis()) {
            return loadExtension(name);
        }
        var folder = folderOf(name, Kind.PLUGIN);
        return folder.isPresent() ? Class.forName(name, false, folder.get()) : onClassPath(name);
    }

    /** Loads an Artemis plugin, transformer, interceptor or login module. As in Artemis, the class path comes first. */
    public Class<?> loadExtension(String name) throws ClassNotFoundException {
        try {
            return onClassPath(name);
        } catch (ClassNotFoundException e) {
            return Class.forName(name, false, folderOf(name, Kind.EXTENSION).orElseThrow(() -> e));
        }
    }

    /** The command {@code create --from} supplies the jars of the new instance in the thread's class loader. */
    private static Class<?> onClassPath(String name) throws ClassNotFoundException {
        try {
            return Class.forName(name, false, PluginFolders.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            return Class.forName(name, false, Thread.currentThread().getContextClassLoader());
        }
    }

    private synchronized Optional<PluginClassLoader> folderOf(String className, Kind kind) {
        var found = loaders.computeIfAbsent(kind, this::open).stream()
                .filter(loader -> loader.contains(className))
                .toList();
        if (found.size() > 1) {
            throw new ConfigurationException("class " + className + " is in both "
                    + found.get(0).folder() + " and " + found.get(1).folder() + "; remove one of them");
        }
        return found.stream().findFirst();
    }

    private List<PluginClassLoader> open(Kind kind) {
        var opened = new ArrayList<PluginClassLoader>();
        try {

            for (var folder : list(lib, Files::isDirectory)) {
                opened.add(PluginClassLoader.of(folder, jarsIn(folder), kind == Kind.EXTENSION));
            }
        } catch (IOException e) {
            throw new ConfigurationException("cannot read the plugins in " + lib + ": " + FileFailure.text(e), e);
        }
        return opened;
    }

    static List<Path> jarsIn(Path directory) throws IOException {
        return list(directory, file -> file.toString().endsWith(".jar"));
    }

    private static List<Path> list(Path directory, Predicate<Path> filter) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var entries = Files.list(directory)) {
            return entries.filter(filter).sorted().toList();
        }
    }

    @Override
    public synchronized void close() {
        for (var loader : loaders.values().stream().flatMap(List::stream).toList()) {
            try {
                loader.close();
            } catch (IOException e) {
                LOG.warn("Failed to close the jars in {}", loader.folder(), e);
            }
        }
    }

    /** A folder has separate loaders for the two APIs, because a plugin of ours may bring its own Netty or Artemis client. */
    private enum Kind {
        PLUGIN,
        EXTENSION
    }
}
