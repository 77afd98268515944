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
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An installation of an earlier release. Its own JAR files, launcher and templates are test data. From 0.4.0 on, it has
 * exactly the libraries that it shipped. Older releases get those of the current distribution, except for the ones whose
 * internals they use. The first release also gets the servlet and Ratis metrics libraries, which only the tests have now.
 */
public final class OldRelease {
    private static final String OWN_CLASSES = "io/quorummq/";
    private static final Pattern ONLY_IN_TESTS = Pattern.compile(
            "(jakarta\\.servlet-api|jetty-(ee10-servlet|security|session)|jersey-container-servlet(-core)?|ratis-metrics-default)-\\d.*\\.jar");

    private static final Pattern UPGRADED = Pattern.compile("^(artemis-\\D+|activemq-client-|proton-j-).*");

    private OldRelease() {}

    /** Assembles the installation in the given directory, which is created. */
    public static InstallationDirectory assemble(ReleaseFixtures release, Path directory) throws IOException {
        var files = files(release);
        try (var tree = Files.walk(files)) {
            for (var file : tree.toList()) {
                Files.copy(file, directory.resolve(files.relativize(file).toString()));
            }
        }
        var launcher = directory.resolve("bin/quorummq").toFile();
        if (!launcher.setExecutable(true)) {
            throw new IOException("cannot make " + launcher + " executable");
        }
        var lib = directory.resolve("lib");
        for (var jar : libraries(release)) {
            Files.createSymbolicLink(lib.resolve(jar.getFileName()), jar);
        }
        for (var entry : List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))) {
            var jar = Path.of(entry);
            if (release == ReleaseFixtures.V0_1_0
                    && ONLY_IN_TESTS.matcher(jar.getFileName().toString()).matches()) {
                Files.createSymbolicLink(lib.resolve(jar.getFileName()), jar);
            }
        }
        return new InstallationDirectory(directory);
    }

    private static Collection<Path> libraries(ReleaseFixtures release) throws IOException {
        var list = release.file("libraries.txt");
        return Files.exists(list)
                ? Files.readAllLines(list).stream()
                        .map(name -> shippedLibrary(release, name))
                        .toList()
                : compatibleLibraries();
    }

    private static Path shippedLibrary(ReleaseFixtures release, String name) {
        var current = currentInstallation().directory();
        // Releases 0.4.0 and 0.5.0 shipped the same libraries.
        var pinned = "released-libraries-" + (release == ReleaseFixtures.V0_5_0 ? ReleaseFixtures.V0_4_0 : release);
        return Stream.of(current.resolveSibling(pinned), current.resolve("lib"))
                .map(directory -> directory.resolve(name))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("Release " + release + " shipped " + name
                        + ", which the build no longer provides. Add it to the execution " + pinned
                        + " in distribution/pom.xml."));
    }

    private static Collection<Path> compatibleLibraries() throws IOException {
        var current = currentInstallation().directory();
        var byArtifact = new TreeMap<String, Path>();
        for (var directory : List.of(current.resolve("lib"), current.resolveSibling("released-libraries"))) {
            try (var jars = Files.newDirectoryStream(directory, "*.jar")) {
                for (var jar : jars) {
                    var name = jar.getFileName().toString();
                    if (!isOurs(jar)) {
                        byArtifact.put(UPGRADED.matcher(name).replaceFirst("$1"), jar);
                    }
                }
            }
        }
        return byArtifact.values();
    }

    /** Returns the installation of the current version that the build has assembled. */
    static InstallationDirectory currentInstallation() {
        return new InstallationDirectory(Path.of(System.getProperty("quorummq.distribution", "target/quorummq"))
                .toAbsolutePath());
    }

    /** Returns the directory with the old release's own files. */
    static Path files(ReleaseFixtures release) {
        return release.file("installation");
    }

    static boolean isOurs(Path jar) throws IOException {
        try (var file = new JarFile(jar.toFile())) {
            return file.stream().anyMatch(entry -> entry.getName().startsWith(OWN_CLASSES));
        }
    }

    /** Returns a loader for the classes of a release, which takes their libraries from this process's class path. */
    static URLClassLoader classLoader(ReleaseFixtures release) throws IOException {
        var urls = new ArrayList<URL>();
        try (var own = Files.list(files(release).resolve("lib"))) {
            var libraries = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                    .map(Path::of);
            for (var jar : Stream.concat(own, libraries).toList()) {
                urls.add(jar.toUri().toURL());
            }
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
}
