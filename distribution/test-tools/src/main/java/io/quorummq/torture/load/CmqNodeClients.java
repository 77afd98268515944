/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.endpoints.ClusterEndpoints;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The clients for the HTTP endpoints of all nodes, shared by all CMQ callers of the fault-injection test.
 */
final class CmqNodeClients implements AutoCloseable {
    /** Longer than a node waits for a leader, so that the node has time to report that there is none. */
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

    private static final CmqClientSettings SETTINGS = new CmqClientSettings(64, 1024, ANSWER_MAX, 4);

    private final List<CmqClient> nodes;

    CmqNodeClients(ClusterEndpoints access, InstantSource clock, RandomGenerator random) {
        this.nodes = access.cmq().stream()
                .map(endpoint -> new CmqClient(endpoint, access.credential(), SETTINGS, clock, random))
                .toList();
    }

    /** Returns a caller that starts with the node at the given index, modulo the number of nodes. */
    CmqCaller caller(int first) {
        return new CmqCaller(nodes, first);
    }

    @Override
    public void close() {
        nodes.forEach(CmqClient::close);
    }
}
