/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.credential;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.AdminRequests.CredentialRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.ActiveBroker;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.credential.Credential;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Rejects moving a login to another shard while its old shard has state that only this login can use. */
public record LoginMoveCheck(Shards shards, ReplicatedLayout layout) implements NodeService {

    /** Responds with what the login would leave behind, or with an empty text. */
    private static final CommandType<CredentialRequest, String> DEPARTURE = CommandType.writing(
            "login-departure", Target.SHARD_LEADER, CredentialRequest.class, String.class, Duration.ofSeconds(5));

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.immediate(
                DEPARTURE, (request, context) -> obstacle(request.secretId(), context.broker())));
    }

    private static String obstacle(String login, ActiveBroker broker) {
        return broker.broker()
                        .tenants()
                        .orElseThrow()
                        .consumerLogins()
                        .sessionOwners()
                        .contains(login)
                ? "it has persistent MQTT sessions there, which a clean session ends"
                : broker.splitCheck().beginDeparture(login).orElse("");
    }

    /** Returns a future that fails with a {@link PeerRejectedException} if the change would leave state behind. */
    CompletableFuture<Void> verify(Credential before, Credential after) {
        var old = layout.current().shardServing(before);
        if (old == layout.current().shardServing(after)) {
            return CompletableFuture.completedFuture(null);
        }
        return shards.execute(old, Call.of(DEPARTURE, new CredentialRequest(before.secretId())))
                .exceptionally(failure -> "the shard is unavailable, and may have its transactions or MQTT sessions")
                .thenCompose(obstacle -> obstacle.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(
                                new PeerRejectedException("cannot move " + before.secretId() + " away from shard " + old
                                        + ": " + obstacle + "; 'quorummq credential set' with --yes moves it anyway")));
    }
}
