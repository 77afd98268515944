/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.Imbalance;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.localcluster.PortReservation;
import io.quorummq.node.Node;
import io.quorummq.system.ReservedPorts;
import io.quorummq.testing.LastingDifferences;
import io.quorummq.testing.RemoteMode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;

/** A complete node that runs in this process, with a clock that can be advanced while the node is stopped. */
public final class TestNode implements AutoCloseable, InstantSource {
    static {
        // Other test classes share this JVM and its processors. Their uncaught exceptions must not fail this test.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        Awaitility.setDefaultTimeout(Duration.ofSeconds(30));
    }

    public static final Credential CREDENTIAL = new Credential("AKIDqueues", "secretKeyForTests");

    private final InstanceDirectory home;
    private final SecureRandom random = new SecureRandom();
    private final PortReservation ports;
    private final boolean isRemote = RemoteMode.isOn();
    private volatile Duration ahead = Duration.ZERO;
    private Node node;

    /** Creates an instance directory in the given directory, modifies its {@code broker.xml} and starts the node. */
    public TestNode(Path directory, UnaryOperator<String> brokerXml) throws IOException {
        ports = ReservedPorts.reserve(1);
        var credential =
                Map.of("QUORUMMQ_SECRET_ID", CREDENTIAL.secretId(), "QUORUMMQ_SECRET_KEY", CREDENTIAL.secretKey());
        var installation =
                new InstallationDirectory(Path.of("..").toAbsolutePath().normalize());
        home = new ClusterInitializer(installation, new InitialCredentialProvider(credential, random), this)
                .createSingleNode(
                        directory.resolve("home"),
                        ClusterPlan.singleNode(PortSettings.withOffset(ports.offset()), false));
        Files.writeString(home.brokerXml(), brokerXml.apply(Files.readString(home.brokerXml())));
        node = startNode();
        if (isRemote) {
            splitOffLogins("default");
            command("credential set " + CREDENTIAL.secretId() + " --near=" + RemoteMode.UNUSED_PREFIX);
        }
    }

    /** Returns whether the node was started in {@link RemoteMode}. */
    boolean isRemote() {
        return isRemote;
    }

    /** Creates the shard that serves a tenant's logins in {@link RemoteMode}. */
    void splitOffLogins(String tenant) {
        command("shard split --spread --yes --tenant=" + tenant + " --prefix=" + RemoteMode.UNUSED_PREFIX);
    }

    /** Runs an operator command and returns its error output, or an empty string on success. */
    String errorOf(String words) {
        try (var cmq = cmq()) {
            return new SimulatedOperator(this, cmq).runCommand(List.of(words.split(" ")));
        }
    }

    public void command(String words) {
        assertThat(errorOf(words)).isEmpty();
    }

    private Node startNode() {
        var made = new Node(home, this, random);
        made.start();
        await().atMost(Duration.ofMinutes(1)).until(made::isReady);
        return made;
    }

    /** Stops the node, advances its clock by the given time and starts it again. */
    public void restartAfter(Duration time) {
        restart(() -> ahead = ahead.plus(time));
    }

    void restart(Runnable whileStopped) {
        stop();
        whileStopped.run();
        node = startNode();
    }

    /** Returns the current time on the node's clock. */
    @Override
    public Instant instant() {
        return Instant.now().plus(ahead);
    }

    /** Returns how far the node's clock is ahead of the clients' clock. */
    Duration ahead() {
        return ahead;
    }

    public Node running() {
        return node;
    }

    public InstanceDirectory home() {
        return home;
    }

    /** Returns a client for the node's HTTP API. The caller must close it. */
    public CmqClient cmq() {
        return cmq(CREDENTIAL);
    }

    /** Returns a client for the node's HTTP API that uses the given credential. The caller must close it. */
    public CmqClient cmq(Credential caller) {
        return new CmqClient(
                URI.create("http://127.0.0.1:" + port(Port.CMQ)), caller, CmqClientSettings.DEFAULT, this, random);
    }

    /** Lets the REST API serve the live settings. */
    public static String withRemoteConfiguration(String xml) {
        return xml.replaceFirst(
                "(<broker-plugin class-name=\"io.quorummq.rest.CmqBridge\">)",
                "$1<property key=\"rest-allow-configuration\" value=\"true\"/>");
    }

    /** Returns the text of a {@code broker.xml} with OpenWire added to its acceptor. */
    public static String withOpenWire(String xml) {
        return xml.replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE;");
    }

    public List<URI> cmqEndpoints() {
        return node.cmqEndpoints();
    }

    public URI consoleUrl() {
        return node.consoleUrl().orElseThrow();
    }

    public int port(Port port) {
        return port.defaultNumber() + ports.offset();
    }

    @Override
    public void close() {
        try (ports) {
            stop();
        }
    }

    /** Checks that the node can account for every message, and stops it. */
    private void stop() {
        try (var stopping = node) {
            var unbalanced = new LastingDifferences<>(
                    () -> stopping.brokers().stream()
                            .flatMap(broker -> broker.imbalances().stream())
                            .collect(groupingBy(Imbalance::queue)),
                    Duration.ofSeconds(30));
            await().pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .forever()
                    .until(unbalanced::poll);
            assertThat(unbalanced.remaining()).as("unbalanced queues").isEmpty();
            assertThat(stopping.brokers())
                    .as("unexplained removals")
                    .allMatch(broker -> broker.dropped(MessageEnd.UNEXPLAINED) == 0);
        }
    }
}
