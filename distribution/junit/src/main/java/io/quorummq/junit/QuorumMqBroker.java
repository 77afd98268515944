/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.config.Port;
import io.quorummq.endpoints.Access;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A JUnit extension that runs a real node in the test's own process, on free ports, by a clock that the test can put forward. */
public final class QuorumMqBroker extends QuorumMqExtension {
    private static final Duration ADVANCE_MAX = Duration.ofDays(36_500);

    private final TestConfiguration configuration;
    private volatile @Nullable EmbeddedNode node;

    /** A broker that speaks all protocols. */
    public QuorumMqBroker() {
        this(TestConfiguration.USUAL);
    }

    private QuorumMqBroker(TestConfiguration configuration) {
        this.configuration = configuration;
    }

    /** Another one, the text of whose {@code broker.xml} is changed by this before it starts. */
    public QuorumMqBroker withBrokerXml(UnaryOperator<String> edit) {
        return new QuorumMqBroker(configuration.with(edit));
    }

    /** Puts the clock of the queues forward, and returns when the delays, leases and retention times that it passes have ended. */
    public void advance(Duration time) {
        if (time.isNegative() || time.compareTo(ADVANCE_MAX) > 0) {
            throw new IllegalArgumentException("time is " + time + "; allowed: 0 to " + ADVANCE_MAX.toDays() + " days");
        }
        opened(node).advance(time);
    }

    /** The machine's time and all that was skipped, in UTC: for code under test that is to go by the broker's time. */
    public Clock clock() {
        InstantSource time = () -> opened(node).clock().instant();
        return time.withZone(ZoneOffset.UTC);
    }

    /** Stops the node cleanly, if it runs. */
    public void stop() {
        opened(node).stop();
    }

    /** Stops the node if it runs, and starts it with the same ports, messages and clock; returns when it serves. */
    public void restart() {
        opened(node).restart();
    }

    /** The node's directory, with {@code etc/broker.xml}, which each restart reads. */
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
    Access access() {
        return new Access(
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
