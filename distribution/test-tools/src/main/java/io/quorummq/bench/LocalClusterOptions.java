/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.localcluster.ClusterSettings;
import io.quorummq.localcluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Option;

/** The command-line options of the benchmarks that start their own clusters. */
final class LocalClusterOptions {
    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description = "Heap size of each node, in the format of -Xmx (default: ${DEFAULT-VALUE})")
    private String heap;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description =
                    "Existing directory in which the nodes' files are created and afterward deleted (default: the system's temporary directory)")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    LocalClusterOptions() {
        this("2g");
    }

    LocalClusterOptions(String defaultHeap) {
        this.heap = defaultHeap;
    }

    long usableDiskBytes() {
        return directory.toFile().getUsableSpace();
    }

    /** Throws {@link IllegalArgumentException} if an option is invalid. */
    Template settings() {
        if (!heap.matches("[1-9][0-9]{0,6}[mg]")) {
            throw new IllegalArgumentException("--heap=" + heap + ", allowed: a number followed by m or g");
        }
        if (!Files.isDirectory(directory)) {
            throw new IllegalArgumentException("--directory=" + directory + ", allowed: an existing directory");
        }
        return new Template(heap, directory);
    }

    /** The settings that all clusters of a run share. */
    record Template(String heap, Path parent) {
        private static final Duration START_MAX = Duration.ofMinutes(2);

        /** An estimate of what headers and record framing add to a stored message. */
        private static final int MESSAGE_OVERHEAD_BYTES = 400;

        /** Room for the Raft log and the journals. */
        private static final long NODE_OVERHEAD_BYTES = 1L << 30;

        /** Throws {@link IllegalArgumentException} unless each node can store a copy of the messages. */
        void requireDiskSpace(long usableBytes, int nodes, long messages, int messageBytes) {
            var room = Math.max(0, usableBytes / nodes - NODE_OVERHEAD_BYTES) / (messageBytes + MESSAGE_OVERHEAD_BYTES);
            if (messages > room) {
                throw new IllegalArgumentException(
                        "--messages=%d, allowed: at most %d, because the disk of %s has only %d MB free"
                                .formatted(messages, room, parent, usableBytes >> 20));
            }
        }

        /** Starts a cluster whose shards and leaders stay as they are put, and returns when it is healthy. */
        LocalCluster start(int nodes, int shards, Map<String, String> properties)
                throws IOException, InterruptedException {
            return start(nodes, shards, properties, LocalCluster::disableAutomaticSplits);
        }

        /** Starts a cluster whose leaders stay where they are put, and returns when it is healthy. */
        LocalCluster start(int nodes, int shards, Map<String, String> properties, ClusterSetup setup)
                throws IOException, InterruptedException {
            return start(settings().withNodes(nodes).withShards(shards).withProperties(properties), setup);
        }

        /** Returns the settings of three nodes in a new directory. */
        ClusterSettings settings() throws IOException {
            return ClusterSettings.plain(
                            InstallationDirectory.ofThisProcess(), Files.createTempDirectory(parent, "quorummq-bench-"))
                    .withJavaOptions("-Xmx" + heap);
        }

        LocalCluster start(ClusterSettings settings, ClusterSetup setup) throws IOException, InterruptedException {
            var cluster = LocalCluster.create(settings, new SecureRandom(), System::nanoTime);
            try {
                cluster.disableLeaderBalancing();
                // The nodes share a disk that may be mostly full, which would keep the replicas from spreading.
                cluster.disableCopyDiskLimit();
                setup.configure(cluster);
                cluster.startAll();
                cluster.awaitStarted(START_MAX);
                return cluster;
            } catch (IOException | InterruptedException | RuntimeException e) {
                cluster.close();
                throw e;
            }
        }
    }

    /** Changes the configuration of the nodes before they are started. */
    interface ClusterSetup {
        void configure(LocalCluster cluster) throws IOException;
    }
}
