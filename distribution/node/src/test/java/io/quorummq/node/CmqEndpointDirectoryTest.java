/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests which nodes the routes of CMQ's TCP protocol name. The nodes call each other in memory. */
final class CmqEndpointDirectoryTest {
    private final List<NodeAddress> members = new ArrayList<>();
    private final Map<NodeAddress, Function<byte[], CompletableFuture<byte[]>>> services = new HashMap<>();

    @Test
    void nodesKnowEachOthersPortsAsSoonAsTheyHaveStarted() {
        var first = start("192.0.2.1", "0.0.0.0", 8080);
        start("192.0.2.2", "::", 8081);
        var third = start("192.0.2.3", "198.51.100.3", 8082);

        assertThat(first.forClientOf("192.0.2.1"))
                .containsExactly("192.0.2.1:8080", "192.0.2.2:8081", "198.51.100.3:8082");
        assertThat(third.forClientOf("198.51.100.3"))
                .containsExactly("198.51.100.3:8082", "192.0.2.1:8080", "192.0.2.2:8081");
    }

    @Test
    void clientThatUsesAnotherNameGetsNoNodes() {
        var first = start("192.0.2.1", "0.0.0.0", 8080);
        start("192.0.2.2", "0.0.0.0", 8080);

        assertThat(first.forClientOf("balancer.example.com")).isEmpty();
        assertThat(first.forClientOf("192.0.2.10")).isEmpty();
        assertThat(first.forClientOf("localhost")).isEmpty();
    }

    @Test
    void loopbackEndpointIsListedOnlyOnItsMachine() {
        var first = start("192.0.2.1", "127.0.0.1", 8080);
        start("192.0.2.1:7401", "127.0.0.1", 8081);
        var remote = start("192.0.2.2", "0.0.0.0", 8082);
        start("192.0.2.3", "127.0.0.1", 8083);

        assertThat(first.forClientOf("localhost"))
                .containsExactly("localhost:8080", "127.0.0.1:8081", "192.0.2.2:8082");
        assertThat(remote.forClientOf("192.0.2.2")).isEmpty();
    }

    @Test
    void failedOldAndRemovedNodesAreLeftOutWithoutWaiting() {
        var first = start("192.0.2.1", "0.0.0.0", 8080);
        for (var n = 2; n <= 5; n++) {
            start("192.0.2." + n, "0.0.0.0", 8080);
        }
        var unanswered = new CompletableFuture<byte[]>();
        services.put(members.get(1), request -> unanswered);
        services.put(
                members.get(2), request -> CompletableFuture.failedFuture(new PeerRejectedException("no service")));
        members.remove(3);

        first.check();

        assertThat(first.forClientOf("192.0.2.1"))
                .containsExactly("192.0.2.1:8080", "192.0.2.2:8080", "192.0.2.5:8080");
        unanswered.completeExceptionally(new IllegalStateException("timed out"));
        assertThat(first.forClientOf("192.0.2.1")).containsExactly("192.0.2.1:8080", "192.0.2.5:8080");
    }

    private CmqEndpointDirectory start(String peerEndpoint, String listenHost, int port) {
        var self = NodeAddress.of(peerEndpoint);
        members.add(self);
        var directory = new CmqEndpointDirectory(
                self, () -> members.stream().filter(one -> !one.equals(self)).toList(), this::call);
        services.put(self, directory::call);
        directory.announce(listenHost, port);
        return directory;
    }

    private CompletableFuture<byte[]> call(NodeAddress node, String service, byte[] request, Duration limit) {
        return services.get(node).apply(request);
    }
}
