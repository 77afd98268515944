/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import io.quorummq.plugin.BrokerPlugin;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;

/** Loads the jars of one folder. They see the JDK, the plugin API and SLF4J, and an Artemis extension also sees Artemis' API. */
final class PluginClassLoader extends URLClassLoader {
    private static final List<String> SHARED_PACKAGES =
            List.of(BrokerPlugin.class.getPackageName() + ".", "org.slf4j.");

    /** Artemis, and the libraries whose objects it exchanges with extensions. An addition could break an existing plugin. */
    private static final List<String> ARTEMIS_PACKAGES = List.of(
            "org.apache.activemq.",
            "org.apache.qpid.proton.",
            "io.netty.",
            "io.micrometer.",
            "com.nimbusds.",
            "jakarta.jms.",
            "javax.jms.");

    static {
        registerAsParallelCapable();
    }

    private final Path folder;
    private final List<Path> jars;
    private final boolean seesArtemis;

    private PluginClassLoader(Path folder, List<Path> jars, URL[] urls, boolean seesArtemis) {
        super("lib/" + folder.getFileName(), urls, getPlatformClassLoader());
        this.folder = folder;
        this.jars = jars;
        this.seesArtemis = seesArtemis;
    }

    static PluginClassLoader of(Path folder, List<Path> jars, boolean seesArtemis) throws IOException {
        var urls = new URL[jars.size()];
        for (var i = 0; i < urls.length; i++) {
            urls[i] = jars.get(i).toUri().toURL();
        }
        return new PluginClassLoader(folder, jars, urls, seesArtemis);
    }

    Path folder() {
        return folder;
    }

    List<Path> jars() {
        return jars;
    }

    boolean contains(String className) {
        return findResource(fileOf(className)) != null;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (SHARED_PACKAGES.stream().anyMatch(name::startsWith) || (seesArtemis && isOfArtemis(name))) {
            return Class.forName(name, false, PluginClassLoader.class.getClassLoader());
        }
        return super.loadClass(name, resolve);
    }

    /** A folder can add the modules of these libraries that the broker lacks. */
    private static boolean isOfArtemis(String name) {
        return ARTEMIS_PACKAGES.stream().anyMatch(name::startsWith)
                && PluginClassLoader.class.getClassLoader().getResource(fileOf(name)) != null;
    }

    private static String fileOf(String className) {
        return className.replace('.', '/') + ".class";
    }
}
