/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;

/**
 * One running client for each library in the manual's table of URLs, connected with the URL of that table.
 *
 * <p>The programs are in {@code src/test/clients}. Each client sends the bodies {@code NAME 0}, {@code NAME 1} and so
 * on. It receives the even ones itself from the destination {@code NAME}, and leaves the odd ones in the queue
 * {@value #BACKLOG}. It prints {@code confirmed BODY}, {@code received BODY} and {@code error NAME TEXT}, and exits at
 * the end of its standard input.
 */
final class FailoverClients implements AutoCloseable {
    static final String BACKLOG = "backlog";

    private static final Path DOCS = Path.of("..", "docs");
    private static final Path PROGRAMS = Path.of("src", "test", "clients", "failover");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    /** More messages than a client has in flight, so that the last of them was sent after the count began. */
    private static final int PROGRESS = 6;

    private static final int LINES_SHOWN = 15;

    private final Path directory;
    private final Function<Port, String> address;
    private final Credential credential;
    private final Map<Library, Program> programs = new EnumMap<>(Library.class);

    FailoverClients(Path directory, Function<Port, String> address, Credential credential) {
        this.directory = directory;
        this.address = address;
        this.credential = credential;
    }

    /** Starts all clients. Those of JMS take their libraries from the given class path. */
    void start(ExternalClientProgram spring, String jmsClassPath) throws Exception {
        var springCommand = spring.command(
                List.of("-Xmx128m"),
                "failover.SpringFailover",
                "--spring.artemis.mode=native",
                "--spring.artemis.broker-url=" + url(Library.SPRING),
                "--spring.artemis.user=" + credential.secretId(),
                "--spring.artemis.password=" + credential.secretKey());
        launch(springCommand, Library.SPRING);

        var jms = ExternalClientProgram.ofClassPath(jmsClassPath, directory);
        launchWithUrls(
                jms.command(List.of("-Xmx128m"), copy(PROGRAMS.resolve("JmsClients.java"))),
                Library.ARTEMIS,
                Library.QPID,
                Library.ADAPTER,
                Library.CLASSIC);
        launchWithUrls(
                List.of(TestPrerequisites.PYTHON, copy(PROGRAMS.resolve("python_clients.py"))),
                Library.PROTON,
                Library.STOMP,
                Library.MQTT);

        copy(DOCS.resolve("examples/nodejs/package.json"));
        var install = new ProcessBuilder("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund");
        var installed =
                DistributionLauncher.run(install.directory(directory.toFile()), directory, TestCluster.PATIENCE);
        assertThat(installed.exitCode()).as(installed.out() + installed.err()).isZero();
        launch(List.of("node", copy(PROGRAMS.resolve("rhea-client.js")), url(Library.RHEA)), Library.RHEA);
    }

    private String copy(Path file) throws IOException {
        return Files.copy(file, directory.resolve(file.getFileName())).toString();
    }

    /** Returns the URL that the manual gives for the library, with the address of this test. */
    private String url(Library library) throws IOException {
        var row = Pattern.compile("(?m)^\\| \\[" + Pattern.quote(library.title) + "][^|]*\\| `([^`]+)` \\|")
                .matcher(Files.readString(DOCS.resolve("clients/failover.md")));
        assertThat(row.find()).as("failover.md has a URL for %s", library.title).isTrue();
        var placeholder = "mq:" + library.port.defaultNumber();
        assertThat(row.group(1)).containsOnlyOnce(placeholder).doesNotContain(",");
        return row.group(1).replace(placeholder, address.apply(library.port));
    }

    private void launchWithUrls(List<String> command, Library... libraries) throws IOException {
        var words = new ArrayList<>(command);
        for (var library : libraries) {
            words.addAll(List.of(library.clientName(), url(library)));
        }
        launch(words, libraries);
    }

    private void launch(List<String> command, Library... libraries) throws IOException {
        var output = directory.resolve(libraries[0].clientName() + ".out");
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("QUORUMMQ_SECRET_ID", credential.secretId());
        builder.environment().put("QUORUMMQ_SECRET_KEY", credential.secretKey());
        var program = new Program(builder.start(), output);
        for (var library : libraries) {
            programs.put(library, program);
        }
    }

    /** Waits until every client has sent new messages and has received all that it has sent to itself. */
    void awaitProgress(String step) throws IOException {
        var before = new EnumMap<Library, Integer>(Library.class);
        for (var library : Library.values()) {
            before.put(library, numbers("confirmed", library).size());
        }
        for (var library : Library.values()) {
            awaitClient(
                    library,
                    step + ", its sends are not confirmed",
                    () -> assertThat(numbers("confirmed", library).size())
                            .isGreaterThanOrEqualTo(before.get(library) + PROGRESS));
            var confirmed = numbers("confirmed", library);
            awaitClient(library, step + ", it does not receive confirmed messages", () -> {
                confirmed.removeIf(number -> number % 2 == 1);
                confirmed.removeAll(numbers("received", library));
                assertThat(confirmed).as("numbers of the missing messages").isEmpty();
            });
        }
    }

    private void awaitClient(Library library, String problem, ThrowingRunnable assertion) throws IOException {
        var program = programs.get(library);
        try {
            await().atMost(TestCluster.PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(POLL_INTERVAL)
                    .failFast("the program has exited", () -> !program.process().isAlive())
                    .untilAsserted(assertion);
        } catch (RuntimeException e) {
            var notes = program.lines().stream()
                    .filter(line -> !line.startsWith("confirmed ") && !line.startsWith("received "))
                    .toList();
            var last = notes.subList(Math.max(0, notes.size() - LINES_SHOWN), notes.size());
            throw new AssertionError(library.title + ": " + problem + ". Its output:\n" + String.join("\n", last), e);
        }
    }

    /** Returns the bodies of the confirmed messages that must be in the queue {@value #BACKLOG}. */
    Set<String> confirmedBacklog() throws IOException {
        var bodies = new TreeSet<String>();
        for (var library : Library.values()) {
            numbers("confirmed", library).stream()
                    .filter(number -> number % 2 == 1)
                    .forEach(number -> bodies.add(library.clientName() + " " + number));
        }
        return bodies;
    }

    /** Returns the errors that a client has reported so far. */
    List<String> errors(Library library) throws IOException {
        return events("error", library);
    }

    private Set<Integer> numbers(String event, Library library) throws IOException {
        return events(event, library).stream().map(Integer::valueOf).collect(Collectors.toCollection(TreeSet::new));
    }

    private List<String> events(String event, Library library) throws IOException {
        var prefix = event + " " + library.clientName() + " ";
        return programs.get(library).lines().stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    @Override
    public void close() {
        stop();
    }

    /** Kills the clients. Their output remains available. */
    void stop() {
        programs.values()
                .forEach(program -> program.process().destroyForcibly().onExit().join());
    }

    /** A client library, with its title in the manual. */
    enum Library {
        SPRING("Spring Boot", Port.CORE),
        ARTEMIS("Artemis client", Port.CORE),
        QPID("Qpid JMS", Port.AMQP),
        ADAPTER("JMS adapter", Port.AMQP),
        CLASSIC("ActiveMQ Classic", Port.CORE),
        RHEA("rhea", Port.AMQP),
        PROTON("Qpid Proton", Port.AMQP),
        STOMP("STOMP", Port.CORE),
        MQTT("MQTT", Port.CORE);

        private final String title;
        private final Port port;

        Library(String title, Port port) {
            this.title = title;
            this.port = port;
        }

        private String clientName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private record Program(Process process, Path output) {
        /** Returns the output without a last line that is still being written. */
        List<String> lines() throws IOException {
            var text = new String(Files.readAllBytes(output), UTF_8);
            return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        }
    }
}
