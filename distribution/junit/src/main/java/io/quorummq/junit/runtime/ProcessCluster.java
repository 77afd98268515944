/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.runtime;

import io.quorummq.junit.spi.ClientSettings;
import io.quorummq.junit.spi.ClusterControl;
import io.quorummq.junit.spi.NodeControl;
import io.quorummq.junit.spi.NodeEndpoints;
import io.quorummq.localcluster.ChildCluster;
import io.quorummq.localcluster.ChildNode;
import io.quorummq.localcluster.ChildSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Three nodes that run as child processes from a temporary installation. */
final class ProcessCluster implements ClusterControl {
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    private final TemporaryInstallation installation;
    private final ChildCluster<ChildNode> cluster;

    private ProcessCluster(TemporaryInstallation installation, ChildCluster<ChildNode> cluster) {
        this.installation = installation;
        this.cluster = cluster;
    }

    /** Starts the nodes and waits until they are serving. On success, the cluster owns the installation. */
    static ProcessCluster start(
            TemporaryInstallation installation, List<Path> classPath, TestConfiguration configuration)
            throws IOException, InterruptedException {
        var templates = installation.withTemplates();
        var launcher = installation.createLauncher(classPath);
        var settings =
                new ChildSettings(templates, launcher, templates.directory().resolve("nodes"), "", Map.of(), false);
        var cluster = ChildCluster.create(settings, new SecureRandom(), System::nanoTime);
        try {
            cluster.setWarmUps(0);
            for (var node : cluster.nodes()) {
                configuration.applyTo(node.home());
            }
            cluster.startAll();
            cluster.awaitStarted(WAIT_MAX);
            return new ProcessCluster(installation, cluster);
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    @Override
    public List<NodeControl> nodes() {
        return cluster.nodes().stream().<NodeControl>map(ProcessNode::new).toList();
    }

    @Override
    public int awaitLeader() throws InterruptedException {
        return cluster.nodes().indexOf(cluster.awaitLeader(WAIT_MAX));
    }

    @Override
    public void awaitStarted() throws InterruptedException {
        cluster.awaitStarted(WAIT_MAX);
    }

    @Override
    public ClientSettings clientSettings() {
        return EndpointConverter.clientSettings(cluster.access());
    }

    @Override
    public void close() throws IOException {
        try (installation) {
            cluster.close();
        }
    }

    private record ProcessNode(ChildNode node) implements NodeControl {
        @Override
        public String name() {
            return node.label();
        }

        @Override
        public Path home() {
            return node.home();
        }

        @Override
        public NodeEndpoints endpoints() {
            return EndpointConverter.nodeEndpoints(node::at);
        }

        @Override
        public boolean isAlive() {
            return node.isAlive();
        }

        @Override
        public String log() {
            return node.output();
        }

        @Override
        public void start() throws IOException {
            node.start();
        }

        @Override
        public void stop() {
            node.stop();
        }

        @Override
        public void kill() {
            node.kill();
        }
    }
}
