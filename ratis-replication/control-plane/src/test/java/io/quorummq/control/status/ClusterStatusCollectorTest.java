/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.replication.identity.AdmissionRecord;
import io.quorummq.replication.peer.NodeAddress;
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
                2,
                null);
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
