/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.config.InstallationDirectory;
import java.nio.file.Path;
import java.util.Map;

/**
 * How the processes of a {@link ChildCluster} are started.
 *
 * @param installation the QuorumMQ installation that the nodes run
 * @param directory the directory for all of the cluster's files; it must be empty if it exists, and is deleted when
 *     the cluster is closed
 * @param javaOptions additional JVM options for each node
 * @param properties the properties that each node is started with, as {@code run -Dkey=value}
 * @param isLogShown whether the nodes' logs are also written to stderr
 */
public record ChildSettings(
        InstallationDirectory installation,
        Launcher launcher,
        Path directory,
        String javaOptions,
        Map<String, String> properties,
        boolean isLogShown) {
    public ChildSettings {
        directory = directory.toAbsolutePath().normalize();
        properties = Map.copyOf(properties);
    }
}
