/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.metadata.ClusterCredentials;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.metadata.ReplicatedFeatureLevel;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.control.protocol.CredentialListing;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.ShardCommands;
import io.quorummq.core.Audit;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the commands that manage the cluster's credentials and their roles. A {@link PeerRejectedException} means that the
 * command was rejected and had no effect.
 */
public final class CredentialCommandHandler {

    private static final byte[] DONE = "{}".getBytes(UTF_8);

    private final ClusterCredentials credentials;
    private final ReplicatedFeatureLevel level;
    private final BooleanSupplier hasPermissions;
    private final LoginMoveCheck moves;

    /**
     * Creates the handler.
     *
     * @param hasPermissions tells whether there are {@code <security-settings>}, which grant permissions to roles
     */
    public CredentialCommandHandler(
            ClusterCredentials credentials,
            ReplicatedFeatureLevel level,
            BooleanSupplier hasPermissions,
            LoginMoveCheck moves) {
        this.moves = moves;
        this.credentials = credentials;
        this.level = level;
        this.hasPermissions = hasPermissions;
    }

    /**
     * Registers the commands on shard 0.
     *
     * @param propagation returns a future that completes when the other nodes know a committed change
     */
    public void register(ShardCommands commands, Supplier<CompletableFuture<Void>> propagation) {
        commands.onLeader(ClusterRequest.CREDENTIAL_LIST, this::perform);
        for (var change : List.of(
                ClusterRequest.CREDENTIAL_ADD,
                ClusterRequest.CREDENTIAL_ADD_WITH_ROLES,
                ClusterRequest.CREDENTIAL_ADD_TO_TENANT,
                ClusterRequest.CREDENTIAL_ADD_NEAR,
                ClusterRequest.CREDENTIAL_SET,
                ClusterRequest.CREDENTIAL_SET_NEAR,
                ClusterRequest.CREDENTIAL_REMOVE)) {
            commands.onLeader(
                    change,
                    (request, serving) -> performAfterMoveCheck(request, serving)
                            .thenCompose(response -> propagation.get().thenApply(known -> response)));
        }
    }

    private CompletableFuture<byte[]> performAfterMoveCheck(ClusterRequest request, LeaderContext serving)
            throws PeerRejectedException, IOException {
        var change = CredentialChange.of(request);
        var before = credentials.find(request.argument(ClusterRequest.SECRET_ID));
        if (!request.command().equals(ClusterRequest.CREDENTIAL_SET_NEAR) || change.isConfirmed() || before.isEmpty()) {
            return perform(request, serving);
        }
        try {
            var after = change.applyTo(before.get(), named -> exists(named, serving));
            // The change waits for the disk, so it must not run on the thread that received the response.
            return moves.verify(before.get(), after)
                    .thenCompose(verified -> moves.shards().execute(0, request.with(ClusterRequest.CONFIRMED, "true")));
        } catch (CredentialException e) {
            throw new PeerRejectedException(String.valueOf(e.getMessage()));
        }
    }

    private synchronized CompletableFuture<byte[]> perform(ClusterRequest request, LeaderContext serving)
            throws PeerRejectedException, IOException {
        // Each change rewrites the whole file, so wait for the previous change, which may still be in flight.
        if (!request.command().equals(ClusterRequest.CREDENTIAL_LIST)) {
            serving.files().sync();
        }
        try {
            return switch (request.command()) {
                case ClusterRequest.CREDENTIAL_LIST ->
                    CompletableFuture.completedFuture(new CredentialListing(credentials.list()).bytes());
                case ClusterRequest.CREDENTIAL_ADD, ClusterRequest.CREDENTIAL_ADD_WITH_ROLES ->
                    write(request, serving, credentials.with(credentialToAdd(request)));
                case ClusterRequest.CREDENTIAL_ADD_TO_TENANT, ClusterRequest.CREDENTIAL_ADD_NEAR -> {
                    var added = credentialToAdd(request).withTenant(request.argument(ClusterRequest.TENANT));
                    if (!exists(added.tenant(), serving)) {
                        throw CredentialException.noTenant(added.tenant());
                    }
                    var near = request.arguments().getOrDefault(ClusterRequest.NEAR, "");
                    requireLevelFor(near);
                    yield write(
                            request, serving, credentials.with(added.withNear(near, named -> exists(named, serving))));
                }
                case ClusterRequest.CREDENTIAL_SET, ClusterRequest.CREDENTIAL_SET_NEAR -> {
                    var change = CredentialChange.of(request);
                    requireLevel();
                    requireLevelFor(change.near());
                    requirePermissions(change.roles());
                    yield write(
                            request,
                            serving,
                            credentials.changed(
                                    request.argument(ClusterRequest.SECRET_ID),
                                    before -> change.applyTo(before, named -> exists(named, serving))));
                }
                case ClusterRequest.CREDENTIAL_REMOVE ->
                    write(request, serving, credentials.without(request.argument(ClusterRequest.SECRET_ID)));
                default ->
                    throw new PeerRejectedException(
                            "cannot manage credentials: unknown command '" + request.command() + "'");
            };
        } catch (CredentialException e) {
            throw new PeerRejectedException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Builds the credential to add. A credential that is added while roles are not enforced has unrestricted access
     * until it is given a role, because roles cannot be assigned before then.
     */
    private Credential credentialToAdd(ClusterRequest request) throws PeerRejectedException {
        var added =
                new Credential(request.argument(ClusterRequest.SECRET_ID), request.argument(ClusterRequest.SECRET_KEY));
        var roles = CredentialChange.roles(request);
        if (roles != null) {
            requireLevel();
            requirePermissions(roles);
            return added.withRoles(roles);
        }
        return hasPermissions.getAsBoolean() && level.allows(FeatureLevel.ROLES) ? added.withRoles(List.of()) : added;
    }

    private void requireLevel() throws PeerRejectedException {
        if (!level.allows(FeatureLevel.ROLES)) {
            throw new PeerRejectedException(
                    "roles and a second key require support on every node of the cluster: upgrade all nodes to"
                            + " this version first; 'quorummq cluster status' lists the older nodes");
        }
    }

    private void requireLevelFor(@Nullable String near) throws PeerRejectedException {
        if (near != null && !near.isEmpty() && !level.allows(FeatureLevel.SPREAD)) {
            throw new PeerRejectedException("--near requires support on every node of the cluster: upgrade all nodes"
                    + " to this version first; 'quorummq cluster status' lists the older nodes");
        }
    }

    private static boolean exists(TenantName tenant, LeaderContext serving) {
        return serving.broker().broker().tenants().orElseThrow().exists(tenant);
    }

    private void requirePermissions(@Nullable List<String> roles) {
        if (roles != null && !hasPermissions.getAsBoolean()) {
            throw CredentialException.noPermissions();
        }
    }

    private static CompletableFuture<byte[]> write(ClusterRequest request, LeaderContext serving, String text)
            throws IOException {
        return serving.files()
                .replace(ClusterFiles.CREDENTIALS, UTF_8.encode(text))
                .thenApply(written -> {
                    Audit.log(
                            request.arguments().getOrDefault(ClusterRequest.BY, "somebody (command line)"),
                            auditText(request));
                    return DONE;
                });
    }

    /** Describes the change for the audit log. Keys are never included. */
    private static String auditText(ClusterRequest request) {
        var change = CredentialChange.of(request);
        var tenant = request.arguments().get(ClusterRequest.TENANT);
        return request.command()
                + " " + request.argument(ClusterRequest.SECRET_ID)
                + (tenant == null ? "" : ", tenant " + tenant)
                + (change.roles() == null ? "" : ", roles " + change.roles())
                + (change.near() == null ? "" : ", near=" + change.near())
                + (change.isOlderKeyDropped() ? ", older key dropped" : "")
                + (change.newKey() == null ? "" : ", new key");
    }
}
