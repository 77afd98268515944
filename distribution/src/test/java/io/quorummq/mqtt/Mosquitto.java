/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.NodeProcess;
import io.quorummq.localcluster.PortReservation;
import io.quorummq.system.ReservedPorts;
import io.quorummq.testing.MissingPrerequisite;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Debian's Mosquitto. It runs as a child process and listens on loopback. */
final class Mosquitto implements Broker, AutoCloseable {
    /** The program that .ci/install-tools unpacks, or else an installed one. */
    private static final Optional<Path> PROGRAM = Stream.of("/opt/mosquitto/usr/sbin/mosquitto", "/usr/sbin/mosquitto")
            .map(Path::of)
            .filter(Files::isExecutable)
            .findFirst();

    private static final Duration START_MAX = Duration.ofMinutes(2);

    private final Credential anyLogin = Credential.generate(new SecureRandom());
    private final PortReservation ports = ReservedPorts.reserve(1);
    private final Path directory;
    private NodeProcess process;

    /** Starts the broker with its files in the given directory. */
    Mosquitto(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        Files.writeString(directory.resolve("mosquitto.conf"), """
                listener %d 127.0.0.1
                user %s
                allow_anonymous true
                allow_duplicate_messages true
                persistence true
                persistence_location %s/
                max_inflight_messages 1000
                max_queued_messages 1000000
                set_tcp_nodelay true
                """.formatted(
                        endpoint().getPort(), System.getProperty("user.name"), directory));
        process = start();
    }

    static void requireInstalled() {
        if (PROGRAM.isEmpty()) {
            MissingPrerequisite.skipTest("the program mosquitto is not installed");
        }
    }

    private NodeProcess start() throws IOException {
        var log = directory.resolve("mosquitto.log");
        var started = new NodeProcess(new ProcessBuilder(PROGRAM.orElseThrow().toString(), "-c", "mosquitto.conf")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start());
        await().atMost(START_MAX)
                .until(() -> !started.isAlive() || Files.readString(log).contains(" running"));
        if (!started.isAlive()) {
            throw new IOException("Mosquitto has exited: " + Files.readString(log));
        }
        return started;
    }

    @Override
    public InetSocketAddress endpoint() {
        return new InetSocketAddress("127.0.0.1", Port.CORE.defaultNumber() + ports.offset());
    }

    @Override
    public Credential login() {
        return anyLogin;
    }

    @Override
    public AddressSetting setting() {
        return AddressSetting.DEFAULT;
    }

    @Override
    public Duration patience(List<Object> steps) {
        return Duration.ofSeconds(MosquittoFault.metBy(steps).isEmpty() ? 60 : 2);
    }

    /** Mosquitto saves its state only when it stops. For any other interruption, its clients merely lose their connections. */
    @Override
    public void interrupt(Interruption kind) throws Exception {
        if (kind == Interruption.RESTART) {
            process.terminate();
            process.awaitExit(START_MAX).orElseThrow();
            process = start();
        }
    }

    @Override
    public Map<String, Long> stored() {
        return Map.of();
    }

    @Override
    public void close() {
        process.kill();
        ports.close();
    }
}
