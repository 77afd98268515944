/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.plugin.BrokerPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the class of a plugin in a folder of the instance's {@code lib/}, or else on the broker's class path. */
public final class PluginFolders implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PluginFolders.class);

    private final Path lib;
    private final List<PluginClassLoader> loaders = new ArrayList<>();
    private boolean isListed;

    /** Reads nothing until a class is looked up. */
    public PluginFolders(Path home) {
        this.lib = home.resolve("lib");
    }

    /** Returns whether QuorumMQ loads a configured class. If not, Artemis loads it or reports why it cannot. */
    public boolean isOwnPlugin(String className) {
        return onClassPath(className)
                .map(BrokerPlugin.class::isAssignableFrom)
                .orElseGet(() -> folderOf(className).isPresent());
    }

    Class<?> load(PluginDeclaration plugin) throws ClassNotFoundException {
        var name = plugin.className();
        var folder = plugin.isArtemis() ? Optional.<PluginClassLoader>empty() : folderOf(name);
        return folder.isPresent()
                ? Class.forName(name, false, folder.get())
                : onClassPath(name).orElseThrow(() -> new ClassNotFoundException(name));
    }

    /** The command {@code create --from} supplies the jars of the new instance in the thread's class loader. */
    private static Optional<Class<?>> onClassPath(String name) {
        for (var loader : Arrays.asList(
                PluginFolders.class.getClassLoader(), Thread.currentThread().getContextClassLoader())) {
            try {
                return Optional.of(Class.forName(name, false, loader));
            } catch (ClassNotFoundException | LinkageError e) {
                LOG.debug("Class {} cannot be loaded by {}", name, loader, e);
            }
        }
        return Optional.empty();
    }

    private Optional<PluginClassLoader> folderOf(String className) {
        var found =
                loaders().stream().filter(loader -> loader.contains(className)).toList();
        if (found.size() > 1) {
            throw new ConfigurationException("class " + className + " is in both "
                    + found.get(0).folder() + " and " + found.get(1).folder() + "; remove one of them");
        }
        return found.stream().findFirst();
    }

    private List<PluginClassLoader> loaders() {
        if (!isListed && Files.isDirectory(lib)) {
            isListed = true;
            try (var entries = Files.list(lib)) {
                for (var folder : entries.filter(Files::isDirectory).sorted().toList()) {
                    loaders.add(PluginClassLoader.of(folder));
                }
            } catch (IOException e) {
                throw new ConfigurationException("cannot read the plugins in " + lib + ": " + FileFailure.text(e), e);
            }
        }
        return loaders;
    }

    @Override
    public void close() {
        for (var loader : loaders) {
            try {
                loader.close();
            } catch (IOException e) {
                LOG.warn("Failed to close the jars in {}", loader.folder(), e);
            }
        }
    }
}
