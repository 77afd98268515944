/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.spi;

import java.io.IOException;
import java.nio.file.Path;

/** Controls the process of one node of a cluster. */
public interface NodeControl {
    /** Returns the node's name in the cluster. */
    String name();

    /** Returns the instance directory. */
    Path home();

    /** Returns the endpoints, which do not change across restarts. */
    NodeEndpoints endpoints();

    /** Returns whether the process is running. */
    boolean isAlive();

    /** Returns everything that the node has printed and logged. */
    String log();

    /** Starts the process without waiting for it to become ready. */
    void start() throws IOException;

    /** Sends SIGTERM, and returns once the process has exited. */
    void stop();

    /** Sends SIGKILL, and returns once the process has exited. */
    void kill();
}
