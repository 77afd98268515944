/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.administration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cluster.ClusterRequest;
import io.quorummq.cluster.CredentialChange;
import io.quorummq.cluster.CredentialListing;
import io.quorummq.core.Audit;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.node.metadata.ClusterCredentials;
import io.quorummq.node.metadata.ClusterFiles;
import io.quorummq.node.metadata.ClusterLevel;
import io.quorummq.node.shard.LeaderBroker.Serving;
import io.quorummq.replication.peer.PeerRefusal;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Executes the commands that manage the cluster's credentials and their roles. A {@link PeerRefusal} means that the
 * command was rejected and had no effect.
 */
public final class CredentialCommands {

    private static final byte[] DONE = "{}".getBytes(UTF_8);

    private final ClusterCredentials credentials;
    private final ClusterLevel level;
    private final boolean hasPermissions;

    /**
     * Creates the handler.
     *
     * @param hasPermissions whether {@code broker.xml} has {@code <security-settings>}, which grant permissions to
     *     roles
     */
    public CredentialCommands(ClusterCredentials credentials, ClusterLevel level, boolean hasPermissions) {
        this.credentials = credentials;
        this.level = level;
        this.hasPermissions = hasPermissions;
    }

    synchronized CompletableFuture<byte[]> perform(ClusterRequest request, Serving serving)
            throws PeerRefusal, IOException {
        // Each change rewrites the whole file, so wait for the previous change, which may still be in flight.
        if (!request.command().equals(ClusterRequest.CREDENTIAL_LIST)) {
            serving.files().sync();
        }
        try {
            return switch (request.command()) {
                case ClusterRequest.CREDENTIAL_LIST ->
                    CompletableFuture.completedFuture(new CredentialListing(credentials.list()).bytes());
                case ClusterRequest.CREDENTIAL_ADD, ClusterRequest.CREDENTIAL_ADD_WITH_ROLES ->
                    write(request, serving, credentials.with(added(request)));
                case ClusterRequest.CREDENTIAL_ADD_TO_TENANT -> {
                    var added = added(request).in(request.argument(ClusterRequest.TENANT));
                    if (!serving.broker().broker().tenants().orElseThrow().exists(added.tenant())) {
                        throw CredentialException.noTenant(added.tenant());
                    }
                    yield write(request, serving, credentials.with(added));
                }
                case ClusterRequest.CREDENTIAL_SET -> {
                    var change = CredentialChange.of(request);
                    requireLevel();
                    requirePermissions(change.roles());
                    yield write(
                            request,
                            serving,
                            credentials.changed(request.argument(ClusterRequest.SECRET_ID), change::applyTo));
                }
                case ClusterRequest.CREDENTIAL_REMOVE ->
                    write(request, serving, credentials.without(request.argument(ClusterRequest.SECRET_ID)));
                default -> throw new PeerRefusal("unknown command '" + request.command() + "'");
            };
        } catch (CredentialException e) {
            throw new PeerRefusal(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Builds the credential to add. A credential that is added while roles are not enforced has unrestricted access
     * until it is given a role, because roles cannot be assigned before then.
     */
    private Credential added(ClusterRequest request) throws PeerRefusal {
        var added =
                new Credential(request.argument(ClusterRequest.SECRET_ID), request.argument(ClusterRequest.SECRET_KEY));
        var roles = CredentialChange.roles(request);
        if (roles != null) {
            requireLevel();
            requirePermissions(roles);
            return added.withRoles(roles);
        }
        return hasPermissions && level.allows(FeatureLevel.ROLES) ? added.withRoles(List.of()) : added;
    }

    private void requireLevel() throws PeerRefusal {
        if (!level.allows(FeatureLevel.ROLES)) {
            throw new PeerRefusal(
                    "roles and a second key require support on every node of the cluster: upgrade all nodes to"
                            + " this version first; 'quorummq cluster status' lists the older nodes");
        }
    }

    private void requirePermissions(@Nullable List<String> roles) {
        if (roles != null && !hasPermissions) {
            throw CredentialException.noPermissions();
        }
    }

    private static CompletableFuture<byte[]> write(ClusterRequest request, Serving serving, String text)
            throws IOException {
        return serving.files()
                .replace(ClusterFiles.CREDENTIALS, UTF_8.encode(text))
                .thenApply(written -> {
                    Audit.log(
                            request.arguments().getOrDefault(ClusterRequest.BY, "somebody (command line)"),
                            inWords(request));
                    return DONE;
                });
    }

    /** Describes the change for the audit log. Keys are never included. */
    private static String inWords(ClusterRequest request) {
        var change = CredentialChange.of(request);
        var tenant = request.arguments().get(ClusterRequest.TENANT);
        return request.command()
                + " " + request.argument(ClusterRequest.SECRET_ID)
                + (tenant == null ? "" : ", tenant " + tenant)
                + (change.roles() == null ? "" : ", roles " + change.roles())
                + (change.isOlderKeyDropped() ? ", older key dropped" : "")
                + (change.newKey() == null ? "" : ", new key");
    }
}
