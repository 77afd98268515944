/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.credential.Credential;
import io.quorummq.testing.MissingPrerequisite;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** A WildFly server with the manual's configuration and bean, and those of {@code src/test/clients/wildfly}. */
final class WildFly implements AutoCloseable {
    private static final Path HOME = Path.of("target", "wildfly").toAbsolutePath();
    private static final Path LOGS = Path.of("target", "failsafe-reports");
    private static final List<Path> SOURCES =
            List.of(Path.of("..", "docs", "examples", "wildfly"), Path.of("src", "test", "clients", "wildfly"));
    private static final Duration START_MAX = Duration.ofMinutes(5);

    private final Path base;
    private final URI broker;
    private final Credential login;
    private @Nullable Process process;
    private int starts;

    /** Configures a server in the given directory, without starting it. */
    WildFly(Path base, URI broker, Credential login) throws Exception {
        this.base = base;
        this.broker = broker;
        this.login = login;
        configure();
        deploy();
    }

    static void requireDownloaded() {
        if (!Files.isDirectory(HOME)) {
            MissingPrerequisite.skipTest("WildFly is not in " + HOME + "; -Dlong.group=jakarta-ee downloads it");
        }
    }

    private void configure() throws Exception {
        var configuration = Files.createDirectories(base.resolve("configuration"));
        for (var file : files(List.of(HOME.resolve("standalone/configuration")), "standalone.xml|.*\\.properties")) {
            Files.copy(file, configuration.resolve(file.getFileName()));
        }
        var commands = new ArrayList<String>();
        for (var file : files(SOURCES, ".*\\.cli")) {
            commands.addAll(Files.readAllLines(file));
        }
        var script = Files.write(base.resolve("all.cli"), commands);
        var result = DistributionLauncher.run(command("jboss-cli.sh", "--file=" + script), base, START_MAX);
        assertThat(result.exitCode()).as("%s%s", result.out(), result.err()).isZero();
    }

    private void deploy() throws IOException {
        var archive = base.resolve("deployments/beans.jar");
        Files.writeString(
                Files.createDirectories(archive.resolve("META-INF")).resolve("MANIFEST.MF"),
                "Dependencies: org.jboss.jboss-transaction-spi\n");
        var apis = files(
                List.of(HOME.resolve("modules")), "(jakarta.*-api|jboss-ejb3-ext-api|jboss-transaction-spi).*\\.jar");
        var classPath = apis.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        var words = new ArrayList<>(List.of("-proc:none", "-classpath", classPath, "-d", archive.toString()));
        files(SOURCES, ".*\\.java").forEach(source -> words.add(source.toString()));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, words.toArray(String[]::new)))
                .as("the compiler's exit code")
                .isZero();
        Files.createFile(base.resolve("deployments/beans.jar.dodeploy"));
    }

    /** Starts the server on free loopback ports, and waits until it has deployed the beans. */
    void start() throws IOException {
        var builder = command(
                "standalone.sh",
                "-Djboss.tx.node.id=app1",
                "-Djboss.http.port=0",
                "-Djboss.https.port=0",
                "-Djboss.management.http.port=0");
        var log = Files.createDirectories(LOGS).resolve("wildfly-" + ++starts + ".log");
        var started =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        process = started;
        var output = await().atMost(START_MAX)
                .until(
                        () -> new String(Files.readAllBytes(log), UTF_8),
                        text -> !started.isAlive() || text.contains("WFLYSRV0025") || text.contains("WFLYSRV0026"));
        assertThat(output).as("the log of a start without errors").contains("WFLYSRV0025");
    }

    /** Sends SIGKILL to the JVM, which is a child of the start script. */
    void kill() {
        if (process != null) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.onExit().join();
            process = null;
        }
    }

    @Override
    public void close() {
        kill();
    }

    private ProcessBuilder command(String script, String... arguments) {
        var options = "-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djava.net.preferIPv4Stack=true";
        var builder =
                new ProcessBuilder("sh", HOME.resolve("bin").resolve(script).toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("JBOSS_HOME", HOME.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_OPTS", options + " -Djboss.server.base.dir=" + base);
        builder.environment().put("QUORUMMQ_HOST", broker.getHost());
        builder.environment().put("QUORUMMQ_CORE_PORT", Integer.toString(broker.getPort()));
        builder.environment().put("QUORUMMQ_SECRET_ID", login.secretId());
        builder.environment().put("QUORUMMQ_SECRET_KEY", login.secretKey());
        return builder.directory(base.toFile());
    }

    private static List<Path> files(List<Path> directories, String namePattern) throws IOException {
        var found = new ArrayList<Path>();
        for (var directory : directories) {
            try (var files = Files.walk(directory)) {
                files.filter(file -> file.getFileName().toString().matches(namePattern))
                        .forEach(found::add);
            }
        }
        return found;
    }
}
