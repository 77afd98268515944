/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.testing.MissingPrerequisite;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A test cluster of the assembled product, configured to start quickly. */
public record TestCluster(ClusterSettings settings) {
    /** The timeout for events that take only seconds on an idle machine. */
    static final Duration PATIENCE = Duration.ofMinutes(2);
    /**
     * The timeout for draining the queues. A hung client is detected only after a minute; its prefetched messages are
     * redelivered then, or later on a busy machine.
     */
    static final Duration DRAIN_MAX = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(TestCluster.class);
    /**
     * A build machine stalls for longer than a production machine. For measurements, set this to the product's default
     * of 500.
     */
    private static final String ELECTION_TIMEOUT_MILLIS =
            System.getProperty("quorummq.test.election-timeout-millis", "1500");
    /** A short interval, because disk space is reclaimed only at the next checkpoint. */
    private static final String CHECKPOINT_SECONDS = "5";

    /** Returns a three-node cluster whose files are below the given directory. */
    public static TestCluster in(Path directory) {
        return in(directory, "-Xmx256m");
    }

    /** Returns a three-node cluster below the given directory that uses the given JVM options. */
    public static TestCluster in(Path directory, String javaOptions) {
        return new TestCluster(ClusterSettings.plain(
                        new InstallationDirectory(DistributionLauncher.assembledDirectory()),
                        directory.resolve("nodes"))
                .withJavaOptions(DistributionLauncher.SHORT_LIVED + " " + javaOptions)
                .withProperties(Map.of(
                        "quorummq.raft.election.timeout.millis", ELECTION_TIMEOUT_MILLIS,
                        "quorummq.raft.checkpoint.interval.seconds", CHECKPOINT_SECONDS)));
    }

    /** Returns a copy of this cluster with the given fault-injection capabilities. */
    TestCluster with(Set<FaultPrerequisite> needs) {
        return new TestCluster(settings.withNeeds(needs));
    }

    /**
     * Creates the cluster without starting its nodes. If the machine lacks a required capability, the test is skipped
     * with a prominent log message, except in CI.
     */
    public LocalCluster create() throws Exception {
        for (var need : settings.needs()) {
            need.missing().ifPresent(MissingPrerequisite::skipTest);
        }
        ReservedPorts.reserveReleasePorts();
        var cluster = LocalCluster.create(settings, new SecureRandom(), System::nanoTime);
        cluster.setWarmUps(0);
        cluster.failOnHang(true);
        return cluster;
    }

    /**
     * Runs the body of a test, then stops the cluster and removes all its files. If the test fails, the nodes' logs are
     * kept.
     */
    void use(ClusterTestBody body) throws Exception {
        var processes = new ArrayList<ProcessHandle>();
        try (var cluster = create()) {
            try {
                body.with(cluster);
                cluster.nodes().forEach(node -> ProcessHandle.of(node.pid()).ifPresent(processes::add));
            } catch (Exception | AssertionError e) {
                e.addSuppressed(new AssertionError(cluster.recentOutput()));
                var place = settings.directory();
                var kept = Path.of("target", "failed-clusters").resolve(place.getName(place.getNameCount() - 2));
                cluster.keepLogs(kept);
                LOG.error("The logs of the failed cluster are in {}", kept.toAbsolutePath());
                throw e;
            }
        }
        assertThat(processes).noneMatch(ProcessHandle::isAlive);
        assertThat(settings.directory()).doesNotExist();
    }

    /** The body of a test that uses a cluster. */
    interface ClusterTestBody {
        void with(LocalCluster cluster) throws Exception;
    }
}
