/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.config.InstallationDirectory;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** An installation of the newest release. Its own jars, launcher and templates are test data, and the build provides its libraries. */
public final class OldRelease {
    private static final String OWN_CLASSES = "io/quorummq/";
    private static final Path FILES = ReleaseFixtures.newest().file("installation");

    private OldRelease() {}

    /** Assembles the installation in the given directory, which is created. */
    public static InstallationDirectory assemble(Path directory) throws IOException {
        try (var tree = Files.walk(FILES)) {
            for (var file : tree.toList()) {
                Files.copy(file, directory.resolve(FILES.relativize(file).toString()));
            }
        }
        var launcher = directory.resolve("bin/quorummq").toFile();
        if (!launcher.setExecutable(true)) {
            throw new IOException("cannot make " + launcher + " executable");
        }
        for (var name : Files.readAllLines(ReleaseFixtures.newest().file("libraries.txt"))) {
            Files.createSymbolicLink(directory.resolve("lib").resolve(name), shippedLibrary(name));
        }
        return new InstallationDirectory(directory);
    }

    private static Path shippedLibrary(String name) {
        var current = currentInstallation().directory();
        return Stream.of(current.resolveSibling("released-libraries"), current.resolve("lib"))
                .map(directory -> directory.resolve(name))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("Release " + ReleaseFixtures.newest() + " shipped " + name
                        + ", which the build no longer provides. Add it to the execution released-libraries"
                        + " in distribution/pom.xml."));
    }

    /** Returns the installation of the current version that the build has assembled. */
    public static InstallationDirectory currentInstallation() {
        return new InstallationDirectory(Path.of(System.getProperty("quorummq.distribution", "target/quorummq"))
                .toAbsolutePath());
    }

    /** Returns the release's own jars. */
    static List<Path> jars() throws IOException {
        try (var jars = Files.list(FILES.resolve("lib"))) {
            return jars.toList();
        }
    }

    static boolean isOurs(Path jar) throws IOException {
        try (var file = new JarFile(jar.toFile())) {
            return file.stream().anyMatch(entry -> entry.getName().startsWith(OWN_CLASSES));
        }
    }

    /** Returns a loader for the classes of the release, which takes their libraries from this process's class path. */
    static URLClassLoader classLoader() throws IOException {
        var urls = new ArrayList<URL>();
        var libraries = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of);
        for (var jar : Stream.concat(jars().stream(), libraries).toList()) {
            urls.add(jar.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
}
