/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.replication.identity.AdmissionRecord;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ClusterStatusCollectorTest {
    private static final UUID CLUSTER = UUID.randomUUID();
    private static final NodeAddress N2 = new NodeAddress("127.0.0.1", 7401);
    private static final NodeAddress N3 = new NodeAddress("127.0.0.1", 7402);

    @Test
    void combinesMemberStatusesAndReportsUnresponsiveNodes() {
        var n2 = new ClusterStatusCollector(
                CLUSTER, () -> localStatus("n2", 90, "ok"), List::of, ClusterStatusCollectorTest::nobody);
        var n1 = new ClusterStatusCollector(
                CLUSTER, () -> localStatus("n1", 100, "ok"), List::of, (node, service, request, limit) -> {
                    assertThat(service).isEqualTo(ClusterRequest.SERVICE);
                    assertThat(ClusterRequest.parse(request).arguments()).containsKey("own");
                    return node.equals(N2)
                            ? CompletableFuture.completedFuture(JsonCodec.bytes(n2.own()))
                            : CompletableFuture.failedFuture(new IOException("connection refused"));
                });

        var status = n1.collect().join();

        var shard = status.shards().get(0);
        assertThat(shard.leader()).isEqualTo("n1");
        assertThat(shard.replicas()).extracting(ReplicaStatus::id).containsExactly("n1", "n2", "n3");
        assertThat(shard.replica("n2").orElseThrow().lagEntries()).isEqualTo(10);
        assertThat(shard.replica("n2").orElseThrow().lagBytes()).isEqualTo(10 * 500);
        assertThat(shard.replica("n1").orElseThrow().clockAheadSeconds()).isEqualTo(0.5);
        assertThat(shard.replica("n2").orElseThrow().clockAheadSeconds()).isEqualTo(-3600.25);
        assertThat(shard.replica("n3").orElseThrow().clockAheadSeconds()).isNull();
        assertThat(shard.replica("n3").orElseThrow().state()).contains("does not answer", "connection refused");
    }

    @Test
    void showsAdmittedNodeAsJoining() {
        var admitted = new AdmissionRecord(
                "n4", UUID.randomUUID(), new NodeAddress("127.0.0.1", 7403), null, AdmissionRecord.State.OPEN);
        var report = new ClusterStatusCollector(
                CLUSTER,
                () -> localStatus("n1", 100, "ok"),
                () -> List.of(admitted),
                ClusterStatusCollectorTest::nobody);

        var status = report.collect().join();

        var joining = status.shards().get(0).replica("n4").orElseThrow();
        assertThat(joining.role()).isEqualTo(ReplicaStatus.JOINING);
        assertThat(joining.state()).contains("start it");
    }

    @Test
    void detectsNodesOfFirstRelease() {
        var leading = localStatus("n1", 100, "ok");
        var levelTwo = new ClusterStatusCollector.LocalStatus(
                "0", "n1", 3, 2, leading.replica(), leading.members(), leading.entryBytes(), leading.warnings());
        var report = new ClusterStatusCollector(CLUSTER, () -> levelTwo, List::of, (node, service, request, limit) -> {
            var old = "{\"cluster\":\"c\",\"shards\":[{\"shard\":\"0\",\"leader\":\"n1\",\"term\":3,\"replicas\":[{"
                    + "\"id\":\"n2\",\"uuid\":\"u\",\"address\":\"h:1\",\"role\":\"follower\",\"applied\":5,"
                    + "\"fsynced\":5,\"lagEntries\":-1,\"lagBytes\":-1,\"clockAheadSeconds\":0.0,\"state\":\"ok\"}]}],"
                    + "\"warnings\":[]}";
            return node.equals(N2)
                    ? CompletableFuture.completedFuture(old.getBytes(UTF_8))
                    : CompletableFuture.failedFuture(new PeerRejectedException(
                            "For input string: \"this node's version is too old for its cluster\""));
        });

        var status = report.collect().join();

        assertThat(status.levels().nodes()).isEqualTo(Map.of("n1", 2, "n2", 1, "n3", 1));
        assertThat(status.warnings())
                .singleElement()
                .asString()
                .startsWith("n2 and n3 are too old for feature level 2");
    }

    private static CompletableFuture<byte[]> nobody(NodeAddress node, String service, byte[] request, Duration limit) {
        return CompletableFuture.failedFuture(new IOException("nobody at " + node));
    }

    private static ClusterStatusCollector.LocalStatus localStatus(String label, long applied, String state) {
        var replica = new ReplicaStatus(
                label,
                UUID.randomUUID().toString(),
                "127.0.0.1:7400",
                "n1".equals(label) ? ReplicaStatus.LEADER : ReplicaStatus.FOLLOWER,
                applied,
                applied,
                ClusterStatus.UNKNOWN,
                ClusterStatus.UNKNOWN,
                "n1".equals(label) ? 0.5 : -3600.25,
                state,
                2);
        return new ClusterStatusCollector.LocalStatus(
                "0",
                "n1",
                3,
                1,
                replica,
                Map.of(
                        "n2", new ClusterStatusCollector.Peer(UUID.randomUUID(), N2),
                        "n3", new ClusterStatusCollector.Peer(UUID.randomUUID(), N3)),
                500,
                List.of());
    }
}
