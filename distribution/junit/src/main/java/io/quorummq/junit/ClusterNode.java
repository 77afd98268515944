/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.junit.spi.NodeControl;
import java.net.URI;
import java.nio.file.Path;

/** One node of a {@link QuorumMqCluster}. The same object represents the node across restarts. */
public final class ClusterNode {
    private final NodeControl process;

    ClusterNode(NodeControl process) {
        this.process = process;
    }

    /** Returns the node's name: n1, n2 or n3. */
    public String name() {
        return process.name();
    }

    /** Returns the URL of this node's CMQ HTTP API, which forwards requests to the leader. */
    public URI cmqUrl() {
        return URI.create("http://" + process.endpoints().cmq());
    }

    /** Returns the URL of this node's admin port. */
    public URI adminUrl() {
        return URI.create("http://" + process.endpoints().admin());
    }

    /** Returns the node's instance directory, in which {@code bin/quorummq} runs CLI commands. */
    public Path home() {
        return process.home();
    }

    /** Returns whether the node's process is running. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns everything that the node has printed and logged. */
    public String log() {
        return process.log();
    }

    NodeControl process() {
        return process;
    }

    @Override
    public String toString() {
        return name();
    }
}
