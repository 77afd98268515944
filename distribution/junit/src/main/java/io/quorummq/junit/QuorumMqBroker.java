/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.junit.spi.BrokerControl;
import io.quorummq.junit.spi.ClientSettings;
import io.quorummq.junit.spi.NodeEndpoints;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A JUnit extension that runs a real node in the test's own process, on free ports and with a clock that the test can
 * advance. The node has its own class loader, so its libraries cannot conflict with the application's.
 */
public final class QuorumMqBroker extends QuorumMqExtension {
    private static final Duration ADVANCE_MAX = Duration.ofDays(36_500);

    private volatile @Nullable BrokerControl node;

    /** Creates a broker with all protocols enabled. */
    public QuorumMqBroker() {
        this(List.of());
    }

    private QuorumMqBroker(List<UnaryOperator<String>> edits) {
        super(edits);
    }

    /**
     * Returns a new extension that applies the given edit to the text of {@code broker.xml} before the broker starts.
     */
    public QuorumMqBroker withBrokerXml(UnaryOperator<String> edit) {
        return new QuorumMqBroker(editsWith(edit));
    }

    /** Returns a new extension that also runs a plugin of the application, with the given settings. */
    public QuorumMqBroker withPlugin(Class<?> plugin, Map<String, String> settings) {
        return withBrokerXml(addingPlugin(plugin, settings));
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
    void open(List<UnaryOperator<String>> edits) throws IOException {
        node = BrokerClassLoader.runtime().startBroker(edits);
    }

    @Override
    void close() throws IOException {
        var running = opened(node);
        node = null;
        running.close();
    }

    @Override
    ClientSettings clientSettings() {
        return opened(node).clientSettings();
    }

    @Override
    NodeEndpoints leaderEndpoints() {
        return opened(node).endpoints();
    }
}
