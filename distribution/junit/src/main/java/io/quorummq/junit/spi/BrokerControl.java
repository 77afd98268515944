/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.spi;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;

/** Controls a node that runs in this process. */
public interface BrokerControl extends Deployment {
    /** Advances the queue clock, and returns once everything that became due has been processed. */
    void advance(Duration time);

    /** Returns the queue clock. */
    InstantSource clock();

    /** Stops the node if it is running. */
    void stop();

    /** Stops the node if it is running, starts it, and returns once it is serving. */
    void restart();

    /** Returns the instance directory. */
    Path home();

    /** Returns the endpoints, which do not change across restarts. */
    NodeEndpoints endpoints();
}
