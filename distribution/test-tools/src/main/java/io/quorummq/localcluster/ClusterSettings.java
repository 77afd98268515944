/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.config.InstallationDirectory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/**
 * The settings of a local test cluster.
 *
 * @param installation the QuorumMQ installation that the nodes run
 * @param directory the directory for all of the cluster's files; it must be empty if it exists, and is deleted when
 *     the cluster is closed
 * @param nodes the number of nodes with which the cluster is created
 * @param spareNodes the number of nodes that can be added later
 * @param shards the number of shards with which the cluster is created
 * @param needs the machine capabilities that the planned faults require
 * @param javaOptions additional JVM options for each node
 * @param properties the properties that each node is started with, as {@code run -Dkey=value}
 * @param diskMegabytes the size of each node's disk, if nodes have dedicated disks
 * @param isLogShown whether the nodes' logs are also written to stderr
 */
public record ClusterSettings(
        InstallationDirectory installation,
        Path directory,
        int nodes,
        int spareNodes,
        int shards,
        Set<FaultPrerequisite> needs,
        String javaOptions,
        Map<String, String> properties,
        int diskMegabytes,
        boolean isLogShown) {
    private static final int NODES = 3;
    private static final int DISK_MEGABYTES = 1024;

    /** Copies the collections. */
    public ClusterSettings {
        directory = directory.toAbsolutePath().normalize();
        needs = Set.copyOf(needs);
        properties = Map.copyOf(properties);
        if (diskMegabytes < 1) {
            throw new IllegalArgumentException(
                    "invalid disk size: " + diskMegabytes + " MB per test node; allowed: 1 or more");
        }
    }

    /** Returns the settings for three nodes with the default configuration. */
    public static ClusterSettings plain(InstallationDirectory installation, Path directory) {
        return new ClusterSettings(installation, directory, NODES, 0, 1, Set.of(), "", Map.of(), DISK_MEGABYTES, false);
    }

    ChildSettings ofProcesses() {
        return new ChildSettings(installation, Launcher.SCRIPT, directory, javaOptions, properties, isLogShown);
    }

    /** Returns a copy with the given number of nodes. */
    public ClusterSettings withNodes(int number) {
        return new ClusterSettings(
                installation,
                directory,
                number,
                spareNodes,
                shards,
                needs,
                javaOptions,
                properties,
                diskMegabytes,
                isLogShown);
    }

    /** Returns a copy with the given number of spare nodes. */
    public ClusterSettings withSpareNodes(int number) {
        return new ClusterSettings(
                installation,
                directory,
                nodes,
                number,
                shards,
                needs,
                javaOptions,
                properties,
                diskMegabytes,
                isLogShown);
    }

    /** Returns a copy with the given number of shards. */
    public ClusterSettings withShards(int number) {
        return new ClusterSettings(
                installation,
                directory,
                nodes,
                spareNodes,
                number,
                needs,
                javaOptions,
                properties,
                diskMegabytes,
                isLogShown);
    }

    /** Returns a copy with the given required capabilities. */
    public ClusterSettings withNeeds(Set<FaultPrerequisite> more) {
        return new ClusterSettings(
                installation,
                directory,
                nodes,
                spareNodes,
                shards,
                more,
                javaOptions,
                properties,
                diskMegabytes,
                isLogShown);
    }

    /** Returns a copy with the given JVM options for each node. */
    public ClusterSettings withJavaOptions(String options) {
        return new ClusterSettings(
                installation,
                directory,
                nodes,
                spareNodes,
                shards,
                needs,
                options,
                properties,
                diskMegabytes,
                isLogShown);
    }

    /** Returns a copy with the given startup properties for each node. */
    public ClusterSettings withProperties(Map<String, String> others) {
        return new ClusterSettings(
                installation,
                directory,
                nodes,
                spareNodes,
                shards,
                needs,
                javaOptions,
                others,
                diskMegabytes,
                isLogShown);
    }

    /** Returns a copy with the given disk size. */
    public ClusterSettings withDisksOf(int megabytes) {
        return new ClusterSettings(
                installation,
                directory,
                nodes,
                spareNodes,
                shards,
                needs,
                javaOptions,
                properties,
                megabytes,
                isLogShown);
    }
}
