/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.localcluster.NodeCommandResult;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/**
 * A client program from {@code src/test/clients}, written as a user would write it. It runs in a separate process with
 * its own class path, which the build puts into {@code target/clients}.
 */
public final class ExternalClientProgram {
    private static final Duration TIME_MAX = Duration.ofSeconds(60);

    private final Path scratch;
    private final String classPath;

    private ExternalClientProgram(Path scratch, String classPath) {
        this.scratch = scratch;
        this.classPath = classPath;
    }

    /** Compiles the directory's sources against its JAR files and the additional ones given. */
    public static ExternalClientProgram compiled(String directory, Path scratch, Path... furtherJars)
            throws IOException {
        return compiled(directory, scratch, List.of(), furtherJars);
    }

    /** Compiles the directory's sources together with the given generated ones. */
    static ExternalClientProgram compiled(String directory, Path scratch, List<Path> generated, Path... furtherJars)
            throws IOException {
        var jars = new ArrayList<>(List.of(furtherJars));
        jars.addAll(jars(directory));
        var classPath = joined(jars);
        var classes = Files.createDirectories(scratch.resolve(directory));
        var words = new ArrayList<String>(
                List.of("-parameters", "-proc:none", "-nowarn", "-classpath", classPath, "-d", classes.toString()));
        files(Path.of("src", "test", "clients", directory), ".java").forEach(source -> words.add(source.toString()));
        generated.forEach(source -> words.add(source.toString()));
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, words.toArray(String[]::new)) != 0) {
            throw new AssertionError("the sources of " + directory + " do not compile, see the output");
        }
        return new ExternalClientProgram(scratch, classes + File.pathSeparator + classPath);
    }

    /** Compiles the Spring Boot applications, with the JMS adapter of the assembled product. */
    static ExternalClientProgram springBoot(Path scratch) throws IOException {
        var adapter = files(DistributionLauncher.assembledDirectory().resolve("lib"), ".jar").stream()
                .filter(jar -> jar.getFileName().toString().startsWith("jms-adapter-"))
                .findFirst()
                .orElseThrow();
        return compiled("spring-boot", scratch, adapter);
    }

    /** Returns a program that consists only of the directory's JAR files. */
    static ExternalClientProgram ofJars(String directory, Path scratch) throws IOException {
        return new ExternalClientProgram(scratch, joined(jars(directory)));
    }

    /** Returns a program with the given class path. */
    static ExternalClientProgram ofClassPath(String classPath, Path scratch) {
        return new ExternalClientProgram(scratch, classPath);
    }

    /** Runs a main class and waits for it to exit. */
    public NodeCommandResult run(List<String> options, String mainClass, String... arguments) throws Exception {
        var builder = new ProcessBuilder(command(options, mainClass, arguments));
        return DistributionLauncher.run(builder.directory(scratch.toFile()), scratch, TIME_MAX);
    }

    /** Returns the command line that runs a main class or a source file. */
    List<String> command(List<String> options, String mainClass, String... arguments) {
        var words = new ArrayList<String>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote"));
        words.addAll(options);
        words.addAll(List.of("-cp", classPath, mainClass));
        words.addAll(List.of(arguments));
        return words;
    }

    private static List<Path> jars(String directory) throws IOException {
        return files(Path.of("src", "test", "clients", directory, "target", "class-path"), ".jar");
    }

    private static List<Path> files(Path directory, String ending) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IllegalStateException(directory.toAbsolutePath() + " is missing: mvn verify makes it");
        }
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .sorted()
                    .toList();
        }
    }

    private static String joined(List<Path> paths) {
        return paths.stream()
                .map(path -> path.toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }
}
