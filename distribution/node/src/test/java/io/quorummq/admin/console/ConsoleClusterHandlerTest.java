/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.LeadershipTransferResponse;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.json.Json;
import io.quorummq.replication.peer.PeerRejectedException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ConsoleClusterHandlerTest {
    private static final Credential OPERATOR =
            new Credential("operator", "key").withRoles(List.of(Credential.ADMINISTRATOR));
    private static final ClusterStatus STATUS = new ClusterStatus(
            "c",
            List.of(
                    new ShardStatus(
                            "0",
                            "n1",
                            1,
                            List.of(replica("n1", "leader"), replica("n2", "follower"), replica("n3", "follower"))),
                    new ShardStatus("1", "n2", 1, List.of(replica("n2", "leader"), replica("n3", "joining")))),
            List.of(),
            4);

    private final CompletableFuture<byte[]> plan = new CompletableFuture<>();
    private final ConsoleClusterHandler handler = new ConsoleClusterHandler(
            request -> request.command().equals("plan")
                    ? plan
                    : CompletableFuture.completedFuture(JsonCodec.bytes(STATUS)),
            tenant -> 1);

    @Test
    void operatorSeesThePlacement() {
        plan.complete(
                JsonCodec.bytes(new PlacementStatus(3, 0, List.of(), List.of(), List.of(), List.of(), List.of(1))));

        assertThat(Json.parse(handler.status(OPERATOR).join())).containsKeys("shards", "placement");
    }

    @Test
    void statusIsShownIfThePlacementIsUnavailable() {
        plan.completeExceptionally(new PeerRejectedException("there is no leader"));

        assertThat(handler.status(OPERATOR).join()).isEqualTo(JsonCodec.bytes(STATUS.withoutIds()));
    }

    @Test
    void tenantSeesOnlyTheVotersOfItsShard() {
        var response = handler.status(
                        new Credential("user", "key").withFullAccess().withTenant("acme"))
                .join();

        assertThat(Json.parse(response)).doesNotContainKey("placement");
        assertThat(JsonCodec.parse(response, ClusterStatus.class)
                        .shards()
                        .get(0)
                        .replicas())
                .extracting(ReplicaStatus::id)
                .containsExactly("n2");
    }

    @Test
    void onlyAdministratorsOfTheDefaultTenantReachTheShards() {
        var user = new Credential("user", "key").withFullAccess().withTenant("acme");

        assertThatThrownBy(() -> handler.transferLeadership(user, "n2", "0")).hasMessageContaining("requires the role");
        assertThatThrownBy(() -> handler.listShardTenants(user)).hasMessageContaining("requires the role");
        assertThatThrownBy(() -> handler.listOutboxes(user)).hasMessageContaining("requires the role");
    }

    @Test
    void transferFailsForAnInvalidShardAndIfTheNewLeaderDoesNotServe() {
        var troubled = new ConsoleClusterHandler(
                request -> CompletableFuture.completedFuture(
                        JsonCodec.bytes(new LeadershipTransferResponse("n2 is broken"))),
                tenant -> 0);

        assertThatThrownBy(() -> troubled.transferLeadership(OPERATOR, "n2", "first"))
                .hasMessage("The shard is 'first'; allowed: the number of a shard.");
        assertThatThrownBy(
                        () -> troubled.transferLeadership(OPERATOR, "n2", "1").join())
                .hasRootCauseMessage("n2 is broken");
    }

    private static ReplicaStatus replica(String node, String role) {
        return new ReplicaStatus(node, "u", "h:1", role, 5, 5, 0, 0, null, "ok", 4, null);
    }
}
