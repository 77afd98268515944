/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.config.Port;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A JUnit extension that runs three nodes in separate processes on free ports. Tests can kill and restart the nodes.
 */
public final class QuorumMqCluster extends QuorumMqExtension {
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    private final TestConfiguration configuration;
    private volatile @Nullable LocalCluster cluster;
    private volatile @Nullable List<ClusterNode> nodes;

    /** Creates a cluster with all protocols enabled. */
    public QuorumMqCluster() {
        this(TestConfiguration.USUAL);
    }

    private QuorumMqCluster(TestConfiguration configuration) {
        this.configuration = configuration;
    }

    /**
     * Returns a new extension that applies the given edit to the text of each node's {@code broker.xml} before the node
     * starts.
     */
    public QuorumMqCluster withBrokerXml(UnaryOperator<String> edit) {
        return new QuorumMqCluster(configuration.with(edit));
    }

    /** Returns all three nodes, whether or not they are running. */
    public List<ClusterNode> nodes() {
        return opened(nodes);
    }

    /**
     * Returns the leader, waiting for an election if necessary. Fails immediately if too few nodes are running to elect
     * one.
     */
    public ClusterNode leader() {
        var alive = nodes().stream().filter(ClusterNode::isAlive).toList();
        if (alive.size() <= nodes().size() / 2) {
            throw new IllegalStateException(
                    "no leader can be elected: of the nodes " + nodes() + ", only " + alive + " are running");
        }
        var local = opened(cluster);
        return nodes().get(local.nodes().indexOf(unchecked(() -> local.awaitLeader(WAIT_MAX))));
    }

    /** Kills the node like {@code kill -9}, and returns once the process has exited. */
    public void kill(ClusterNode node) {
        own(node).kill();
    }

    /**
     * Stops the node gracefully like {@code kill}, and returns once the process has exited. A leader transfers
     * leadership first.
     */
    public void stop(ClusterNode node) {
        own(node).stop();
    }

    /**
     * Stops the node if it is running, and starts it again with the same ports and files. If all nodes are then
     * running, this waits until they are serving and have caught up; otherwise it returns immediately.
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
            made.setWarmUps(0);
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
    ClusterEndpoints access() {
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
