/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.localcluster.LocalCluster;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One process of {@code src/test/clients/spring-boot/SpringRing.java}. */
final class SpringRingProcess implements AutoCloseable {
    static final List<String> NUMBERS =
            IntStream.range(0, 20).mapToObj(Integer::toString).toList();

    /** More than a listener has in progress, so that the last of them has passed the broker after the count began. */
    private static final int PROGRESS = 3;

    private static final int LINES_SHOWN = 40;

    private static final Logger LOG = LoggerFactory.getLogger(SpringRingProcess.class);

    private final String name;
    private final LocalCluster cluster;
    private final Path output;
    private final Process process;

    SpringRingProcess(
            String name, ExternalClientProgram spring, LocalCluster cluster, Path directory, String... properties)
            throws IOException, JMSException {
        this.name = name;
        this.cluster = cluster;
        this.output = directory.resolve(name + ".out");
        // The listener subscribes in the background, and might miss the first numbers.
        try (var connection = connect(name)) {
            var session = connection.createSession();
            session.createDurableSubscriber(session.createTopic("orders.shipped." + name), "all");
        }
        send(NUMBERS);
        var nodes = cluster.nodes().stream()
                .map(node -> "tcp://" + node.at(Port.CORE))
                .collect(Collectors.joining(","));
        var login = cluster.access().credential();
        var command = new ArrayList<>(spring.command(
                List.of("-Xmx128m"),
                "ring.SpringRing",
                "--name=" + name,
                "--spring.jms.template.receive-timeout=2s",
                "--spring.jms.template.time-to-live=2s",
                "--spring.artemis.mode=native",
                "--spring.artemis.broker-url=(" + nodes + ")?callTimeout=10000&useTopologyForLoadBalancing=false",
                "--spring.artemis.user=" + login.secretId(),
                "--spring.artemis.password=" + login.secretKey()));
        command.addAll(List.of(properties));
        this.process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    static void awaitProgress(List<SpringRingProcess> rings, String step) throws IOException {
        for (var line : List.of("ring shipped", "ring quoted parcel")) {
            for (var ring : rings) {
                ring.awaitLines(line, ring.count(line) + PROGRESS, step);
            }
        }
        LOG.info("{}, both applications work", step);
    }

    long count(String line) throws IOException {
        return lines().stream().filter(printed -> printed.startsWith(line)).count();
    }

    private List<String> lines() throws IOException {
        return new String(Files.readAllBytes(output), UTF_8).lines().toList();
    }

    void awaitLines(String line, long wanted, String step) {
        await().atMost(PATIENCE)
                .failFast(() -> assertThat(process.isAlive())
                        .as(describe("After the exit"))
                        .isTrue())
                .untilAsserted(() -> assertThat(count(line))
                        .as(describe(step + ", lines with '" + line + "'"))
                        .isGreaterThanOrEqualTo(wanted));
    }

    String describe(String step) throws IOException {
        var problems = lines().stream()
                .filter(line -> !line.startsWith("ring ") && !line.startsWith("\t"))
                .toList();
        return step + " of the application " + name + ", which has logged:\n"
                + String.join("\n", problems.subList(Math.max(0, problems.size() - LINES_SHOWN), problems.size()));
    }

    void send(List<String> bodies) throws JMSException {
        try (var connection = connect("sender")) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(session.createQueue("billing." + name));
            for (var body : bodies) {
                producer.send(session.createTextMessage(body));
            }
            session.commit();
        }
    }

    /** Returns all that the ring contains. Once every number has left it, a last message pushes out any copies. */
    List<String> finish() throws IOException, JMSException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        var received = new ArrayList<String>();
        try (var connection = connect("checker")) {
            var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            var done = session.createConsumer(session.createQueue("done." + name));
            while (!received.containsAll(NUMBERS)) {
                received.add(next(done, received));
            }
            send(List.of("last"));
            for (var body = next(done, received); !body.equals("last"); body = next(done, received)) {
                received.add(body);
            }
        }
        return received;
    }

    private String next(MessageConsumer done, List<String> received) throws IOException, JMSException {
        var message = done.receive(PATIENCE.toMillis());
        assertThat(message).as(describe("The message after " + received)).isNotNull();
        return message.getBody(String.class);
    }

    private Connection connect(String clientId) throws JMSException {
        var login = cluster.access().credential();
        var connection = new ActiveMQConnectionFactory(
                        "tcp://" + cluster.nodes().get(0).at(Port.CORE))
                .createConnection(login.secretId(), login.secretKey());
        connection.setClientID(clientId);
        connection.start();
        return connection;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
