/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.identity.ClusterConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * The instance directories of one cluster on this machine, as laid out by {@code create}: either a single instance or
 * the instances below a common directory.
 *
 * @param elsewhere the nodes of the cluster whose instance directories are not among them
 */
public record LocalClusterInstances(List<InstanceDirectory> homes, List<String> elsewhere) {
    /** Makes defensive copies of the lists. */
    public LocalClusterInstances {
        homes = List.copyOf(homes);
        elsewhere = List.copyOf(elsewhere);
    }

    /**
     * Finds the instance at the given path or, if there is none, the instances in its direct subdirectories.
     *
     * @throws ConfigurationException if there is no instance, or the instances belong to different clusters
     */
    public static LocalClusterInstances at(InstanceDirectory named) throws IOException {
        var homes = Files.exists(named.cluster()) ? List.of(named) : instancesBelow(named.directory());
        if (homes.isEmpty()) {
            throw new ConfigurationException("no instance directory at " + named.directory()
                    + " or in its subdirectories: create one with 'quorummq create' and specify it with --home");
        }
        var first = ClusterConfiguration.read(homes.get(0).cluster());
        var elsewhere = new TreeSet<>(first.nodes().keySet());
        for (var home : homes) {
            var cluster = ClusterConfiguration.read(home.cluster());
            if (!cluster.clusterId().equals(first.clusterId())) {
                throw new ConfigurationException(homes.get(0).directory() + " and " + home.directory()
                        + " belong to different clusters: specify one of them with --home");
            }
            elsewhere.remove(cluster.self());
        }
        return new LocalClusterInstances(homes, List.copyOf(elsewhere));
    }

    private static List<InstanceDirectory> instancesBelow(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var entries = Files.list(directory)) {
            var homes = new ArrayList<InstanceDirectory>();
            entries.sorted()
                    .map(InstanceDirectory::at)
                    .filter(home -> Files.exists(home.cluster()))
                    .forEach(homes::add);
            return homes;
        }
    }
}
