/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.config.Port;
import io.quorummq.endpoints.ClusterEndpoints;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A JUnit extension that runs a real node in the test's own process, on free ports and with a clock that the test can
 * advance.
 */
public final class QuorumMqBroker extends QuorumMqExtension {
    private static final Duration ADVANCE_MAX = Duration.ofDays(36_500);

    private final TestConfiguration configuration;
    private volatile @Nullable EmbeddedNode node;

    /** Creates a broker with all protocols enabled. */
    public QuorumMqBroker() {
        this(TestConfiguration.USUAL);
    }

    private QuorumMqBroker(TestConfiguration configuration) {
        this.configuration = configuration;
    }

    /**
     * Returns a new extension that applies the given edit to the text of {@code broker.xml} before the broker starts.
     */
    public QuorumMqBroker withBrokerXml(UnaryOperator<String> edit) {
        return new QuorumMqBroker(configuration.with(edit));
    }

    /**
     * Advances the queue clock, and returns once all delays, leases and retention periods that end within that time
     * have been processed.
     */
    public void advance(Duration time) {
        if (time.isNegative() || time.compareTo(ADVANCE_MAX) > 0) {
            throw new IllegalArgumentException("time is " + time + "; allowed: 0 to " + ADVANCE_MAX.toDays() + " days");
        }
        opened(node).advance(time);
    }

    /**
     * Returns the broker's clock in UTC, which is the system time plus all advances. Use it for code under test that
     * must share the broker's time.
     */
    public Clock clock() {
        InstantSource time = () -> opened(node).clock().instant();
        return time.withZone(ZoneOffset.UTC);
    }

    /** Stops the node gracefully if it is running. */
    public void stop() {
        opened(node).stop();
    }

    /**
     * Stops the node if it is running, and starts it again with the same ports, messages and clock. Returns once the
     * node is serving.
     */
    public void restart() {
        opened(node).restart();
    }

    /** Returns the node's instance directory. Its {@code etc/broker.xml} is read again on each restart. */
    public Path home() {
        return opened(node).home();
    }

    @Override
    void open(TemporaryInstallation installation) throws IOException {
        node = EmbeddedNode.start(installation.withTemplates(), configuration);
    }

    @Override
    void close() {
        var running = node;
        node = null;
        if (running != null) {
            running.stop();
        }
    }

    @Override
    ClusterEndpoints access() {
        return new ClusterEndpoints(
                List.of(cmqUrl()),
                List.of(leaderAt(Port.CORE)),
                List.of(leaderAt(Port.AMQP)),
                opened(node).credential());
    }

    @Override
    String leaderAt(Port port) {
        return opened(node).at(port);
    }
}
