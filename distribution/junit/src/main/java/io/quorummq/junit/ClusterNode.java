/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.config.Port;
import io.quorummq.torture.cluster.LocalNode;
import java.net.URI;
import java.nio.file.Path;

/** One node of a {@link QuorumMqCluster}, the same over its restarts. */
public final class ClusterNode {
    private final LocalNode process;

    ClusterNode(LocalNode process) {
        this.process = process;
    }

    /** n1, n2 or n3. */
    public String name() {
        return process.label();
    }

    /** Its own CMQ HTTP API, which forwards to the leader. */
    public URI cmqUrl() {
        return URI.create("http://" + process.at(Port.CMQ));
    }

    /** Its own admin port. */
    public URI adminUrl() {
        return URI.create("http://" + process.at(Port.ADMIN));
    }

    /** Its directory, where {@code bin/quorummq} runs the commands. */
    public Path home() {
        return process.home();
    }

    /** Whether its process runs. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** All that it has printed and logged. */
    public String log() {
        return process.said();
    }

    LocalNode process() {
        return process;
    }

    @Override
    public String toString() {
        return name();
    }
}
