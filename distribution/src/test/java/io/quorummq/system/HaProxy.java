/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A HAProxy process that runs the shipped configuration, in which only the addresses are replaced. */
final class HaProxy implements AutoCloseable {
    static final Path PROGRAM = Path.of("/usr/sbin/haproxy");

    private static final Path CONFIGURATION = Path.of("src", "dist", "haproxy", "quorummq.cfg");
    private static final Set<String> MESSAGING_SECTIONS = Set.of("core", "amqp");
    // The columns of "show stat".
    private static final int SECTION = 0;
    private static final int SERVER = 1;
    private static final int CURRENT_SESSIONS = 4;

    private final int portOffset;
    private final Path log;
    private final Process process;

    /** Starts HAProxy in front of three nodes, each of which is given as the source of its host and port. */
    HaProxy(Path directory, List<Function<Port, String>> nodes) throws IOException {
        portOffset = ReservedPorts.offset(1);
        log = directory.resolve("haproxy.log");
        var file = Files.writeString(directory.resolve("haproxy.cfg"), globalSection() + configuration(nodes));
        process = new ProcessBuilder(PROGRAM.toString(), "-db", "-f", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Takes the place of the distribution's haproxy.cfg, to which users append the shipped file. */
    private String globalSection() {
        return """
                global
                    maxconn 200
                    log stdout format raw local0
                    stats socket %s level admin
                """.formatted(at(Port.ADMIN));
    }

    private String configuration(List<Function<Port, String>> nodes) throws IOException {
        var unusedPort = at(Port.RAFT);
        var text = Files.readString(CONFIGURATION).replace("127.0.0.1:1 ", unusedPort + " ");
        for (var port : Port.values()) {
            text = text.replace("bind :" + port.defaultNumber() + "\n", "bind " + at(port) + "\n");
            for (var n = 0; n < nodes.size(); n++) {
                var placeholder = "node" + (n + 1) + ":" + port.defaultNumber();
                text = text.replace(placeholder, nodes.get(n).apply(port));
            }
        }
        assertThat(text).as("addresses that were not replaced").doesNotContainPattern("bind :|node\\d:");
        return text;
    }

    /** Returns the host and port on which HAProxy stands in for the given port of the nodes. */
    String at(Port port) {
        return "127.0.0.1:" + (port.defaultNumber() + portOffset);
    }

    /** Waits until HAProxy listens. */
    void awaitStarted() {
        await("HAProxy's start")
                .atMost(TestCluster.PATIENCE)
                .failFast(() -> assertThat(process.isAlive()).as(log()).isTrue())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> !command("show info").isEmpty());
    }

    /** Sets whether a node gets new connections. Its existing connections are not affected. */
    void admit(String node, boolean isAdmitted) throws IOException {
        assertThat(command("set server nodes/" + node + " state " + (isAdmitted ? "ready" : "drain")))
                .isBlank();
    }

    /** Returns the nodes to which messaging clients are connected. */
    Set<String> nodesInUse() throws IOException {
        return command("show stat -1 4 -1")
                .lines()
                .map(line -> line.split(",", -1))
                .filter(row -> MESSAGING_SECTIONS.contains(row[SECTION]) && !row[CURRENT_SESSIONS].equals("0"))
                .map(row -> row[SERVER])
                .collect(Collectors.toSet());
    }

    private String command(String line) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), Port.ADMIN.defaultNumber() + portOffset)) {
            socket.getOutputStream().write((line + "\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /** Returns the log, which has a line for each closed connection and for each change of a node's state. */
    String log() throws IOException {
        return Files.readString(log);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
