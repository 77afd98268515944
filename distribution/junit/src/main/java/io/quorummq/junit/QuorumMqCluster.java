/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.config.Port;
import io.quorummq.endpoints.Access;
import io.quorummq.torture.cluster.ClusterSettings;
import io.quorummq.torture.cluster.LocalCluster;
import io.quorummq.torture.cluster.LocalNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A JUnit extension that runs three nodes in processes of their own, on free ports, for the test to kill and restart. */
public final class QuorumMqCluster extends QuorumMqExtension {
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    private final TestConfiguration configuration;
    private volatile @Nullable LocalCluster cluster;
    private volatile @Nullable List<ClusterNode> nodes;

    /** A cluster that speaks all protocols. */
    public QuorumMqCluster() {
        this(TestConfiguration.USUAL);
    }

    private QuorumMqCluster(TestConfiguration configuration) {
        this.configuration = configuration;
    }

    /** Another one, where the text of each node's {@code broker.xml} is changed by this before it starts. */
    public QuorumMqCluster withBrokerXml(UnaryOperator<String> edit) {
        return new QuorumMqCluster(configuration.with(edit));
    }

    /** All three, dead or alive. */
    public List<ClusterNode> nodes() {
        return opened(nodes);
    }

    /** The node that leads; waits for an election, unless too few run for one. */
    public ClusterNode leader() {
        var alive = nodes().stream().filter(ClusterNode::isAlive).toList();
        if (alive.size() <= nodes().size() / 2) {
            throw new IllegalStateException(
                    "no leader can be elected: of the nodes " + nodes() + ", only " + alive + " are running");
        }
        var local = opened(cluster);
        return nodes().get(local.nodes().indexOf(unchecked(() -> local.awaitLeader(WAIT_MAX))));
    }

    /** As {@code kill -9}; returns when the process is gone. */
    public void kill(ClusterNode node) {
        own(node).kill();
    }

    /** As {@code kill}, upon which a leader hands over; returns when the process is gone. */
    public void stop(ClusterNode node) {
        own(node).stop();
    }

    /**
     * Stops the node if it runs, and starts it with the same ports and files. Where all nodes run then, returns when they serve and have
     * caught up; else at once.
     */
    public void restart(ClusterNode node) {
        stop(node);
        unchecked(() -> {
            node.process().start();
            if (nodes().stream().allMatch(ClusterNode::isAlive)) {
                opened(cluster).awaitStarted(WAIT_MAX);
            }
            return node;
        });
    }

    private LocalNode own(ClusterNode node) {
        if (!nodes().contains(node)) {
            throw new IllegalArgumentException("node " + node + " belongs to another cluster; allowed: one of nodes()");
        }
        return node.process();
    }

    @Override
    void open(TemporaryInstallation temporary) throws IOException {
        var installation = temporary.withLauncher();
        var settings =
                ClusterSettings.plain(installation, installation.directory().resolve("nodes"));
        nodes = unchecked(() -> {
            var made = LocalCluster.create(settings, new SecureRandom(), System::nanoTime);
            cluster = made;
            made.rehearse(0);
            for (var node : made.nodes()) {
                configuration.applyTo(node.home());
            }
            made.startAll();
            made.awaitStarted(WAIT_MAX);
            return made.nodes().stream().map(ClusterNode::new).toList();
        });
    }

    @Override
    void close() {
        var made = cluster;
        cluster = null;
        nodes = null;
        if (made != null) {
            made.close();
        }
    }

    @Override
    Access access() {
        return opened(cluster).access();
    }

    @Override
    String leaderAt(Port port) {
        return leader().process().at(port);
    }

    private static <T> T unchecked(Step<T> step) {
        try {
            return step.take();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the cluster", e);
        }
    }

    private interface Step<T> {
        T take() throws IOException, InterruptedException;
    }
}
