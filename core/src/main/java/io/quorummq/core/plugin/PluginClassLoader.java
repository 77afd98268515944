/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import io.quorummq.plugin.BrokerPlugin;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Loads the jars of one folder. They see the JDK, the plugin API and SLF4J, but none of the broker's other libraries. */
final class PluginClassLoader extends URLClassLoader {
    private static final List<String> SHARED_PACKAGES =
            List.of(BrokerPlugin.class.getPackageName() + ".", "org.slf4j.");

    static {
        registerAsParallelCapable();
    }

    private final Path folder;
    private final List<Path> jars;

    private PluginClassLoader(Path folder, List<Path> jars, URL[] urls) {
        super("lib/" + folder.getFileName(), urls, getPlatformClassLoader());
        this.folder = folder;
        this.jars = jars;
    }

    static PluginClassLoader of(Path folder) throws IOException {
        List<Path> jars;
        try (var files = Files.list(folder)) {
            jars = files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
        var urls = new URL[jars.size()];
        for (var i = 0; i < urls.length; i++) {
            urls[i] = jars.get(i).toUri().toURL();
        }
        return new PluginClassLoader(folder, jars, urls);
    }

    Path folder() {
        return folder;
    }

    List<Path> jars() {
        return jars;
    }

    boolean contains(String className) {
        return findResource(className.replace('.', '/') + ".class") != null;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        return SHARED_PACKAGES.stream().anyMatch(name::startsWith)
                ? Class.forName(name, false, PluginClassLoader.class.getClassLoader())
                : super.loadClass(name, resolve);
    }
}
