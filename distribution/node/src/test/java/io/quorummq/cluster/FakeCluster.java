/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cluster;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.ClusterClient;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A fake cluster whose nodes respond as the test specifies and that records the requests it receives. */
public final class FakeCluster implements ClusterConnector, PeerClient {
    private final Map<NodeAddress, Node> nodes = new HashMap<>();
    private final List<ClusterRequest> requests = new ArrayList<>();

    /** A fake node that responds to a request, or throws the exception that the caller should see. */
    @FunctionalInterface
    public interface Node {
        byte[] answer(ClusterRequest request) throws Exception;
    }

    /** Registers a fake node at the given endpoint. */
    public FakeCluster at(NodeAddress address, Node node) {
        nodes.put(address, node);
        return this;
    }

    /** Returns all requests that reached a node, in order. */
    public List<ClusterRequest> requests() {
        return requests;
    }

    @Override
    public CompletableFuture<byte[]> call(NodeAddress address, String service, byte[] request, Duration limit) {
        var node = nodes.get(address);
        if (node == null) {
            return CompletableFuture.failedFuture(
                    new NotSentException(address + " is not there", new IOException("connection refused")));
        }
        var asked = ClusterRequest.parse(request);
        requests.add(asked);
        try {
            return CompletableFuture.completedFuture(node.answer(asked));
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public Session open(InstanceDirectory home) {
        var cluster = ClusterConfiguration.read(home.cluster());
        return new FakeClusterSession(new ClusterClient(cluster, cluster.own(), this), cluster);
    }

    private record FakeClusterSession(ClusterClient client, ClusterConfiguration cluster) implements Session {
        @Override
        public void close() {}
    }
}
