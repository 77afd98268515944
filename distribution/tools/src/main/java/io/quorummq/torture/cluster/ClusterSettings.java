/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.cluster;

import io.quorummq.config.Installation;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/**
 * What a cluster is to be like.
 *
 * @param installation what its nodes run
 * @param directory where all its files will be; must be empty if it exists, and is gone when the cluster is closed
 * @param nodes how many there are
 * @param needs what will be done to it
 * @param javaOptions further options for the Java of each node
 * @param properties what each node is started with, as {@code run -Dkey=value}
 * @param diskMegabytes the size of each node's disk, where it has one of its own
 * @param isLogShown whether the log of the nodes goes to stderr too
 */
public record ClusterSettings(
        Installation installation,
        Path directory,
        int nodes,
        Set<Need> needs,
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
            throw new IllegalArgumentException("invalid disk size: " + diskMegabytes + " MB");
        }
    }

    /** Three processes with the product's defaults. */
    public static ClusterSettings plain(Installation installation, Path directory) {
        return new ClusterSettings(installation, directory, NODES, Set.of(), "", Map.of(), DISK_MEGABYTES, false);
    }

    /** The same, of so many nodes. */
    public ClusterSettings withNodes(int number) {
        return new ClusterSettings(
                installation, directory, number, needs, javaOptions, properties, diskMegabytes, isLogShown);
    }

    /** The same, to which this can be done. */
    public ClusterSettings withNeeds(Set<Need> more) {
        return new ClusterSettings(
                installation, directory, nodes, more, javaOptions, properties, diskMegabytes, isLogShown);
    }

    /** The same, each of whose nodes runs with these options of Java. */
    public ClusterSettings withJavaOptions(String options) {
        return new ClusterSettings(
                installation, directory, nodes, needs, options, properties, diskMegabytes, isLogShown);
    }

    /** The same, each of whose nodes is started with these properties. */
    public ClusterSettings withProperties(Map<String, String> others) {
        return new ClusterSettings(
                installation, directory, nodes, needs, javaOptions, others, diskMegabytes, isLogShown);
    }

    /** The same, with disks of this size. */
    public ClusterSettings withDisksOf(int megabytes) {
        return new ClusterSettings(
                installation, directory, nodes, needs, javaOptions, properties, megabytes, isLogShown);
    }

    /** The same, whose log is shown or not. */
    public ClusterSettings withLogShown(boolean isShown) {
        return new ClusterSettings(
                installation, directory, nodes, needs, javaOptions, properties, diskMegabytes, isShown);
    }
}
