/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.junit.spi.ClientSettings;
import io.quorummq.junit.spi.ClusterControl;
import io.quorummq.junit.spi.NodeControl;
import io.quorummq.junit.spi.NodeEndpoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A JUnit extension that runs three nodes in separate processes on free ports. Tests can kill and restart the nodes.
 */
public final class QuorumMqCluster extends QuorumMqExtension {
    private volatile @Nullable ClusterControl cluster;
    private volatile @Nullable List<ClusterNode> nodes;

    /** Creates a cluster with all protocols enabled. */
    public QuorumMqCluster() {
        this(List.of());
    }

    private QuorumMqCluster(List<UnaryOperator<String>> edits) {
        super(edits);
    }

    /**
     * Returns a new extension that applies the given edit to the text of each node's {@code broker.xml} before the node
     * starts.
     */
    public QuorumMqCluster withBrokerXml(UnaryOperator<String> edit) {
        return new QuorumMqCluster(editsWith(edit));
    }

    /** Returns a new extension that also runs a plugin of the application, with the given settings. */
    public QuorumMqCluster withPlugin(Class<?> plugin, Map<String, String> settings) {
        return withBrokerXml(addingPlugin(plugin, settings));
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
        int index = unchecked(opened(cluster)::awaitLeader);
        return nodes().get(index);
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
                opened(cluster).awaitStarted();
            }
            return node;
        });
    }

    private NodeControl own(ClusterNode node) {
        if (!nodes().contains(node)) {
            throw new IllegalArgumentException("node " + node + " belongs to another cluster; allowed: one of nodes()");
        }
        return node.process();
    }

    @Override
    void open(List<UnaryOperator<String>> edits) {
        ClusterControl started = unchecked(() -> BrokerClassLoader.runtime().startCluster(edits));
        cluster = started;
        nodes = started.nodes().stream().map(ClusterNode::new).toList();
    }

    @Override
    void close() throws IOException {
        var running = opened(cluster);
        cluster = null;
        nodes = null;
        running.close();
    }

    @Override
    ClientSettings clientSettings() {
        return opened(cluster).clientSettings();
    }

    @Override
    NodeEndpoints leaderEndpoints() {
        return leader().process().endpoints();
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
