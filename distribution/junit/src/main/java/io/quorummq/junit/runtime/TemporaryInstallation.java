/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.runtime;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.ShellQuoter;
import io.quorummq.localcluster.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;

/**
 * An installation assembled from the class path in a temporary directory. Closing it deletes the directory, including
 * the instance directories in it.
 */
final class TemporaryInstallation implements AutoCloseable {
    private final Path directory;

    TemporaryInstallation() throws IOException {
        this(Files.createTempDirectory("quorummq-test-"));
    }

    TemporaryInstallation(Path emptyDirectory) {
        directory = emptyDirectory.toAbsolutePath();
    }

    /** Returns an installation with the templates needed to create instance directories. */
    InstallationDirectory withTemplates() throws IOException {
        unpack("etc/broker.xml");
        unpack("etc/log4j2.properties");
        return new InstallationDirectory(directory);
    }

    /** Returns a launcher that needs no shell. It runs nodes with the JVM of this process and the given class path. */
    Launcher createLauncher(List<Path> classPath) throws IOException {
        var entries = classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        // Use an argument file, because the class path may exceed the maximum length of a command line.
        var arguments = Files.write(
                directory.resolve("java-arguments"),
                Stream.of(
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-Xmx512m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:-UsePerfData",
                                "-XX:+ExitOnOutOfMemoryError",
                                "-Djava.io.tmpdir=" + directory,
                                "-Dquorummq.app=" + directory,
                                "-cp",
                                entries,
                                NodeMain.class.getName())
                        .map(word -> '"' + word.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                        .toList());
        var java = Path.of(System.getProperty("java.home"), "bin", "java");
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            writeScript(java, arguments);
        }
        return instance -> List.of(java.toString(), "@" + arguments);
    }

    /** Writes the script that {@code bin/quorummq} of a node's instance directory calls if a test runs it. */
    private void writeScript(Path java, Path arguments) throws IOException {
        var script = Files.createDirectory(directory.resolve("bin")).resolve("quorummq");
        Files.writeString(script, """
                #!/bin/sh
                exec %s @%s "$@"
                """.formatted(ShellQuoter.of(java), ShellQuoter.of(arguments)));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    private void unpack(String name) throws IOException {
        try (var resource = TemporaryInstallation.class.getResourceAsStream(name)) {
            if (resource == null) {
                throw new IOException("the template " + name + " is missing: build the extension with mvn package");
            }
            var file = directory.resolve(name);
            PathUtils.createParentDirectories(file);
            Files.copy(resource, file);
        }
    }

    @Override
    public void close() throws IOException {
        PathUtils.deleteDirectory(directory);
    }
}
