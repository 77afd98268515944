/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.ShellQuoter;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;

/**
 * An installation assembled from the class path in a temporary directory. Closing it deletes the directory, including
 * the instance directories in it.
 */
final class TemporaryInstallation implements AutoCloseable {
    /**
     * The logging binding is packaged as a resource rather than a dependency, so that the test's own process keeps its
     * logging setup.
     */
    private static final String LOG_BINDING = "lib/log4j-slf4j2-impl.jar";

    private final Path directory;

    TemporaryInstallation() throws IOException {
        directory = Files.createTempDirectory("quorummq-test-").toAbsolutePath();
    }

    /** Returns an installation with the templates needed to create instance directories. */
    InstallationDirectory withTemplates() throws IOException {
        unpack("etc/broker.xml");
        unpack("etc/log4j2.properties");
        return new InstallationDirectory(directory);
    }

    /** Returns an installation that can also run nodes, using the JVM and class path of this process. */
    InstallationDirectory withLauncher() throws IOException {
        // Use an argument file, because the class path may exceed the maximum length of a command line.
        var arguments = Files.write(
                directory.resolve("java-arguments"),
                Stream.of(
                                "-Xmx512m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:-UsePerfData",
                                "-XX:+ExitOnOutOfMemoryError",
                                "-Djava.io.tmpdir=" + directory,
                                "-Dquorummq.app=" + directory,
                                "-cp",
                                unpack(LOG_BINDING) + File.pathSeparator + classPath(),
                                NodeMain.class.getName())
                        .map(word -> '"' + word.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                        .toList());
        var java = Path.of(System.getProperty("java.home"), "bin", "java");
        var launcher = Files.createDirectory(directory.resolve("bin")).resolve("quorummq");
        Files.writeString(launcher, """
                #!/bin/sh
                exec %s @%s "$@"
                """.formatted(ShellQuoter.of(java), ShellQuoter.of(arguments)));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        return withTemplates();
    }

    private Path unpack(String name) throws IOException {
        try (var resource = TemporaryInstallation.class.getResourceAsStream(name)) {
            if (resource == null) {
                throw new IOException(
                        "io/quorummq/junit/" + name + " is not on the class path: the Maven build adds it to the JAR");
            }
            var file = directory.resolve(name);
            PathUtils.createParentDirectories(file);
            Files.copy(resource, file);
            return file;
        }
    }

    /**
     * Returns the class path for the nodes. Some runners, including the JUnit console launcher, load tests with their
     * own class loader.
     */
    private static String classPath() {
        var own = TemporaryInstallation.class.getClassLoader() instanceof URLClassLoader loader
                ? Stream.of(loader.getURLs())
                        .map(url -> Path.of(URI.create(url.toString())).toString())
                : Stream.<String>empty();
        return Stream.concat(
                        own, Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1)))
                // Spring Boot's Log4j-to-SLF4J bridge would form a loop with the nodes' SLF4J-to-Log4j binding.
                .filter(entry -> !entry.contains("log4j-to-slf4j"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    @Override
    public void close() throws IOException {
        PathUtils.deleteDirectory(directory);
    }
}
