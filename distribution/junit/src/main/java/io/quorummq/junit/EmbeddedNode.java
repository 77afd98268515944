/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.thread.OffsetClock;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.FreePortFinder;
import io.quorummq.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An instance directory and the node that runs it in this process. The node can be restarted any number of times. */
final class EmbeddedNode {
    private static final int ATTEMPTS_MAX = 5;

    private final SecureRandom random = new SecureRandom();
    private final Credential credential = Credential.generate(random);
    private final OffsetClock clock = new OffsetClock(InstantSource.system());
    private final int portOffset;
    private final InstanceDirectory home;
    private @Nullable Node node;

    private EmbeddedNode(InstallationDirectory installation) throws IOException {
        portOffset = FreePortFinder.offset(1, random);
        var first = new InitialCredentialProvider(
                Map.of("QUORUMMQ_SECRET_ID", credential.secretId(), "QUORUMMQ_SECRET_KEY", credential.secretKey()),
                random);
        home = new ClusterInitializer(installation, first, clock)
                .createSingleNode(
                        Files.createTempDirectory(installation.directory(), "home-"),
                        ClusterPlan.singleNode(PortSettings.withOffset(portOffset), false));
    }

    /**
     * Creates and starts a node. If another process takes one of the ports first, as can happen with parallel tests, it
     * retries with different ports.
     */
    static EmbeddedNode start(InstallationDirectory installation, TestConfiguration configuration) throws IOException {
        for (var attempt = 1; ; attempt++) {
            var made = new EmbeddedNode(installation);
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

    /** Restarts the node. A single node is serving by the time its start returns. */
    synchronized void restart() {
        stop();
        var next = new Node(home, InstantSource.system(), random);
        next.advanceClock(Duration.ofMillis(OffsetClock.offsetMillis(clock)));
        try {
            next.start();
        } catch (LinkageError e) {
            next.close(); // The node closes itself only after an exception, not after an error.
            throw new IllegalStateException(
                    "the test's class path contains a library version that is incompatible with"
                            + " QuorumMQ; with Spring Boot, set jetty.version as described in docs/clients/junit.md: "
                            + e,
                    e);
        }
        node = next;
        next.advanceClock(Duration.ZERO); // Process everything that became due while the node was stopped.
    }

    synchronized void advance(Duration time) {
        clock.advance(time);
        if (node != null) {
            node.advanceClock(time);
        }
    }

    synchronized void stop() {
        if (node != null) {
            node.close();
            node = null;
        }
    }

    InstantSource clock() {
        return clock;
    }

    Credential credential() {
        return credential;
    }

    Path home() {
        return home.directory();
    }

    String at(Port port) {
        return "127.0.0.1:" + (port.defaultNumber() + portOffset);
    }
}
