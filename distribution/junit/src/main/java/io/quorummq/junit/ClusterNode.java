/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.config.Port;
import io.quorummq.localcluster.LocalNode;
import java.net.URI;
import java.nio.file.Path;

/** One node of a {@link QuorumMqCluster}. The same object represents the node across restarts. */
public final class ClusterNode {
    private final LocalNode process;

    ClusterNode(LocalNode process) {
        this.process = process;
    }

    /** Returns the node's name: n1, n2 or n3. */
    public String name() {
        return process.label();
    }

    /** Returns the URL of this node's CMQ HTTP API, which forwards requests to the leader. */
    public URI cmqUrl() {
        return URI.create("http://" + process.at(Port.CMQ));
    }

    /** Returns the URL of this node's admin port. */
    public URI adminUrl() {
        return URI.create("http://" + process.at(Port.ADMIN));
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
        return process.output();
    }

    LocalNode process() {
        return process;
    }

    @Override
    public String toString() {
        return name();
    }
}
