/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.config.Port;
import io.quorummq.localcluster.NodeCommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs commands of the assembled product as a user would, in a dedicated working directory. */
final class DistributionLauncher {
    private static final Duration TIME_MAX = Duration.ofMinutes(3);
    private static final String JAVA_OPTIONS = "QUORUMMQ_JAVA_OPTS";
    /**
     * JVM options for short-lived processes, which would otherwise spend most of their time in the optimizing compiler,
     * in page faults and in bytecode verification. Nodes also check their lock order.
     */
    static final String SHORT_LIVED = System.getProperty(
            "quorummq.test.java-options",
            "-XX:TieredStopAtLevel=1 -XX:+UseTransparentHugePages"
                    + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
                    + " -ea:io.quorummq.core.artemis.engine.LockOrderCheck");

    private final Path command;
    private final Path workingDirectory;
    private final Map<String, String> environment;

    private DistributionLauncher(Path command, Path workingDirectory, Map<String, String> environment) {
        this.command = command;
        this.workingDirectory = workingDirectory;
        this.environment = environment;
    }

    /** Returns the launcher of the distribution that the build has assembled. */
    static DistributionLauncher assembled(Path workingDirectory) {
        return of(assembledDirectory().resolve("bin/quorummq"), workingDirectory);
    }

    /** Returns the launcher of the test tools, whose nodes run the distribution that the build has assembled. */
    static DistributionLauncher testTools(Path workingDirectory) {
        return of(assembledDirectory().resolve("../../test-tools/quorummq-test"), workingDirectory);
    }

    /** Returns the distribution directory that the build has assembled. */
    static Path assembledDirectory() {
        return AssembledDistribution.DIRECTORY;
    }

    static DistributionLauncher of(Path command, Path workingDirectory) {
        return new DistributionLauncher(command, workingDirectory, Map.of());
    }

    DistributionLauncher with(Map<String, String> more) {
        return new DistributionLauncher(command, workingDirectory, more);
    }

    /** Starts a command and redirects its stdout and stderr to two files. */
    Process start(Path out, Path err, List<String> arguments) throws IOException {
        return builder(arguments)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
    }

    private ProcessBuilder builder(List<String> arguments) {
        var words = new ArrayList<String>();
        words.add(command.toString());
        words.addAll(arguments);
        var builder = new ProcessBuilder(words).directory(workingDirectory.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("QUORUMMQ_"));
        builder.environment().putAll(environment);
        builder.environment().merge(JAVA_OPTIONS, SHORT_LIVED, (own, first) -> first + " " + own);
        return builder;
    }

    /** Runs a command and waits for it to exit. */
    NodeCommandResult run(String... arguments) throws Exception {
        return run(TIME_MAX, arguments);
    }

    /** Runs a command and waits up to the given time for it to exit. */
    NodeCommandResult run(Duration timeMax, String... arguments) throws Exception {
        return run(builder(List.of(arguments)), workingDirectory, timeMax);
    }

    /** Runs an arbitrary program and waits for it to exit. */
    static NodeCommandResult run(ProcessBuilder program, Path scratch, Duration timeMax) throws Exception {
        var out = Files.createTempFile(scratch, "out", ".txt");
        var err = Files.createTempFile(scratch, "err", ".txt");
        var process =
                program.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        process.getOutputStream().close();
        if (!process.waitFor(timeMax.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
            throw new AssertionError("not done after " + timeMax.toSeconds() + " s: " + program.command() + "\n"
                    + Files.readString(out, UTF_8) + Files.readString(err, UTF_8));
        }
        return new NodeCommandResult(process.exitValue(), Files.readString(out, UTF_8), Files.readString(err, UTF_8));
    }

    /** Returns options that assign a free port to each of a node's ports. */
    static List<String> freePorts() throws IOException {
        var offset = ReservedPorts.offset(1);
        return Stream.of(Port.values())
                .flatMap(port -> Stream.of(port.option(), Integer.toString(port.defaultNumber() + offset)))
                .toList();
    }

    /** Holds the distribution directory and ensures, only once, that its class-data archive exists. */
    private static final class AssembledDistribution {
        private static final Path DIRECTORY = Path.of(System.getProperty("quorummq.distribution", "target/quorummq"))
                .toAbsolutePath();

        static {
            TestClassArchiveBuilder.buildFor(DIRECTORY);
        }
    }
}
