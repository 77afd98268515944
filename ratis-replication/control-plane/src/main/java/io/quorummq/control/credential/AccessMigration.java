/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.credential;

import io.quorummq.control.metadata.ClusterCredentials;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.ImplicitAccess;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.peer.PeerClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the {@linkplain ImplicitAccess implicit access} of an upgraded cluster's credentials as roles, once. */
public record AccessMigration(
        String self, ClusterCredentials credentials, FeatureLevel level, Shards shards, PeerClient peers)
        implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(AccessMigration.class);
    private static final int NAMED_MAX = 100;

    /** Responds whether the node restricts the credentials that have no built-in role. */
    private static final CommandType<Empty, Boolean> ENFORCES_ROLES =
            CommandType.reading("enforces-roles", Target.NODE, Empty.class, Boolean.class, Duration.ofSeconds(5));

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.immediate(ENFORCES_ROLES, (request, context) -> credentials.enforcesRoles()));
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("store implicit access as roles", this::check));
    }

    private void check() {
        var leader = shards.metadata().serving();
        var rules = credentials.implicitAccess();
        if (leader.isEmpty() || rules.isEmpty()) {
            return;
        }
        try {
            storeSubstitute(leader.get().files(), rules.get());
            if (level.allows(FeatureLevel.NAMED_ACCESS)) {
                storeFullAccess(leader.get().files(), rules.get());
            }
        } catch (IOException | CompletionException e) {
            LOG.debug("Failed to store the access of the credentials as roles; will retry", e);
        }
    }

    private void storeSubstitute(LeaderFiles files, ImplicitAccess rules) throws IOException {
        var substitute = rules.hasSubstitute()
                ? rules.substituteAmong(credentials.stored().list())
                : Optional.<Credential>empty();
        if (substitute.isPresent()) {
            var onlySubstitute = new ImplicitAccess(true, true);
            credentials
                    .update(files, () -> ImplicitAccess.storedForm(onlySubstitute.translate(credentials.stored())))
                    .join();
            LOG.info(
                    "Stored the role {} for credential {}, which has administered the cluster without it",
                    Credential.ADMINISTRATOR,
                    substitute.get().secretId());
        }
    }

    private void storeFullAccess(LeaderFiles files, ImplicitAccess own) throws IOException {
        var liftsAny = credentials.stored().list().stream().anyMatch(user -> own.lifts(user.roles()));
        var rules = new ImplicitAccess(!liftsAny || isEnforcedElsewhere(), own.hasSubstitute());
        credentials
                .update(files, () -> ImplicitAccess.markNamed(rules.translate(credentials.stored())))
                .join();
        var unlimited = credentials.list().stream()
                .filter(user -> user.roles().contains(Credential.FULL_ACCESS))
                .map(Credential::secretId)
                .toList();
        if (!unlimited.isEmpty()) {
            LOG.info(
                    "Stored the role {} for the {} credentials that had full access without it: {}",
                    Credential.FULL_ACCESS,
                    unlimited.size(),
                    String.join(", ", unlimited.subList(0, Math.min(unlimited.size(), NAMED_MAX))));
        }
    }

    /** The leader's {@code broker.xml} may be the only one that lacks the security settings. Every node must respond. */
    private boolean isEnforcedElsewhere() {
        return shards.metadata().members().stream()
                .filter(node -> !node.label().equals(self))
                .map(node -> Call.of(ENFORCES_ROLES).sendTo(peers, node.peerAddress()))
                .anyMatch(CompletableFuture::join);
    }
}
