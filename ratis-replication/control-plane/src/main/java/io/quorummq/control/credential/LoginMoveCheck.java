/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.credential.Credential;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Rejects moving a login to another shard while its old shard has state that only this login can use. */
public record LoginMoveCheck(Shards shards, ReplicatedLayout layout, FeatureLevel level) {
    private static final String COMMAND = "login-departure";
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(5);

    /** Registers the command on every shard. Must be called before the node starts. */
    public void register() {
        shards.forEachCurrentAndFuture(shard -> shard.commands().onLeader(COMMAND, (request, leader) -> {
            var login = request.argument(ClusterRequest.SECRET_ID);
            var tenants = leader.broker().broker().tenants().orElseThrow();
            var obstacle = tenants.consumerLogins().sessionOwners().contains(login)
                    ? "it has persistent MQTT sessions there, which a clean session ends"
                    : leader.broker().splitCheck().beginDeparture(login).orElse("");
            return CompletableFuture.completedFuture(obstacle.getBytes(UTF_8));
        }));
    }

    /** Returns a future that fails with a {@link PeerRejectedException} if the change would leave state behind. */
    CompletableFuture<Void> verify(Credential before, Credential after) {
        var old = layout.current().shardServing(before);
        if (old == layout.current().shardServing(after) || !level.allows(FeatureLevel.LOGIN_MOVE_CHECK)) {
            return CompletableFuture.completedFuture(null);
        }
        return shards.execute(old, ClusterRequest.of(COMMAND).with(ClusterRequest.SECRET_ID, before.secretId()))
                .orTimeout(RESPONSE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(response -> new String(response, UTF_8))
                .exceptionally(failure -> "the shard is unavailable, and may have its transactions or MQTT sessions")
                .thenCompose(obstacle -> obstacle.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(
                                new PeerRejectedException("cannot move " + before.secretId() + " away from shard " + old
                                        + ": " + obstacle + "; 'quorummq credential set' with --yes moves it anyway")));
    }
}
