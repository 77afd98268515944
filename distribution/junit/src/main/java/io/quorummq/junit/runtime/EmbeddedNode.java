/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.runtime;

import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.thread.OffsetClock;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.junit.spi.BrokerControl;
import io.quorummq.junit.spi.ClientSettings;
import io.quorummq.junit.spi.NodeEndpoints;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.FreePortFinder;
import io.quorummq.node.Node;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An instance directory and the node that runs it in this process. The node can be restarted any number of times. */
final class EmbeddedNode implements BrokerControl {
    private static final int ATTEMPTS_MAX = 5;

    private final SecureRandom random = new SecureRandom();
    private final Credential credential = Credential.generate(random);
    private final OffsetClock clock = new OffsetClock(InstantSource.system());
    private final TemporaryInstallation installation;
    private final int portOffset;
    private final InstanceDirectory home;
    private @Nullable Node node;

    private EmbeddedNode(TemporaryInstallation installation, InstallationDirectory templates) throws IOException {
        this.installation = installation;
        portOffset = FreePortFinder.offset(1, random);
        var first = new InitialCredentialProvider(
                Map.of("QUORUMMQ_SECRET_ID", credential.secretId(), "QUORUMMQ_SECRET_KEY", credential.secretKey()),
                random);
        var context = ContextClassLoader.enter();
        try {
            home = new ClusterInitializer(templates, first, clock)
                    .createSingleNode(
                            Files.createTempDirectory(templates.directory(), "home-"),
                            ClusterPlan.singleNode(PortSettings.withOffset(portOffset), false));
        } finally {
            context.restore();
        }
    }

    /**
     * Creates and starts a node. If another process takes one of the ports first, as can happen with parallel tests, it
     * retries with different ports. On success, the node owns the installation.
     */
    static EmbeddedNode start(TemporaryInstallation installation, TestConfiguration configuration) throws IOException {
        var templates = installation.withTemplates();
        for (var attempt = 1; ; attempt++) {
            var made = new EmbeddedNode(installation, templates);
            // Replace the placeholders with their defaults, because system properties are shared by all brokers in this
            // process and by the code under test.
            new BrokerXmlEditor(made.home()).replace("\\$\\{quorummq\\.[^:}]+:([^}]*)}", "$1");
            configuration.applyTo(made.home());
            try {
                made.restart();
                return made;
            } catch (RuntimeException e) {
                if (attempt == ATTEMPTS_MAX || FreePortFinder.areFree(made.portOffset, 1)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public synchronized void restart() {
        stop();
        ContextClassLoader.run(this::startNode);
    }

    /** A single node is serving by the time its start returns. */
    private void startNode() {
        var next = new Node(home, InstantSource.system(), random);
        next.advanceClock(Duration.ofMillis(OffsetClock.offsetMillis(clock)));
        try {
            next.start();
        } catch (LinkageError e) {
            next.close(); // The node closes itself only after an exception, not after an error.
            throw new IllegalStateException(
                    "failed to load a class for the broker; an Artemis plugin can use the test's class directories and the"
                            + " broker's libraries, but not the test's other jars: " + e,
                    e);
        }
        node = next;
        next.advanceClock(Duration.ZERO); // Process everything that became due while the node was stopped.
    }

    @Override
    public synchronized void advance(Duration time) {
        clock.advance(time);
        var running = node;
        if (running != null) {
            ContextClassLoader.run(() -> running.advanceClock(time));
        }
    }

    @Override
    public synchronized void stop() {
        var running = node;
        if (running != null) {
            ContextClassLoader.run(running::close);
            node = null;
        }
    }

    @Override
    public InstantSource clock() {
        return clock;
    }

    @Override
    public Path home() {
        return home.directory();
    }

    @Override
    public NodeEndpoints endpoints() {
        return EndpointConverter.nodeEndpoints(this::at);
    }

    @Override
    public ClientSettings clientSettings() {
        return EndpointConverter.clientSettings(new ClusterEndpoints(
                List.of(URI.create("http://" + at(Port.CMQ))),
                List.of(at(Port.CORE)),
                List.of(at(Port.AMQP)),
                credential));
    }

    private String at(Port port) {
        return "127.0.0.1:" + (port.defaultNumber() + portOffset);
    }

    @Override
    public void close() throws IOException {
        try (installation) {
            stop();
        }
    }
}
