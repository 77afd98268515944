/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.credential;

import io.quorummq.control.layout.MetadataPropagation;
import io.quorummq.control.metadata.ClusterCredentials;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.AddCredentialRequest;
import io.quorummq.control.protocol.AdminRequests.AddTenantCredentialRequest;
import io.quorummq.control.protocol.AdminRequests.CredentialRequest;
import io.quorummq.control.protocol.AdminRequests.SetCredentialRequest;
import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.control.protocol.CredentialListing;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.core.Audit;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.credential.AddressRole;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.KeyVerifier;
import io.quorummq.core.credential.StoredKeys;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Executes the commands that manage the cluster's credentials and their roles. A {@link PeerRejectedException} means that the
 * command was rejected and had no effect.
 */
public final class CredentialCommandHandler implements NodeService {
    private final ClusterCredentials credentials;
    private final FeatureLevel level;
    private final LoginMoveCheck moves;
    private final MetadataPropagation propagation;
    private final SecureRandom random = new SecureRandom();

    public CredentialCommandHandler(
            ClusterCredentials credentials, FeatureLevel level, LoginMoveCheck moves, MetadataPropagation propagation) {
        this.propagation = propagation;
        this.moves = moves;
        this.credentials = credentials;
        this.level = level;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.immediate(
                        AdminCommands.CREDENTIAL_LIST, (request, context) -> CredentialListing.of(credentials.list())),
                CommandHandler.of(AdminCommands.CREDENTIAL_ADD, this::add),
                CommandHandler.of(AdminCommands.CREDENTIAL_ADD_WITH_ROLES, this::add),
                CommandHandler.of(AdminCommands.CREDENTIAL_ADD_TO_TENANT, this::addToTenant),
                CommandHandler.of(AdminCommands.CREDENTIAL_ADD_NEAR, this::addToTenant),
                CommandHandler.of(AdminCommands.CREDENTIAL_SET, this::set),
                CommandHandler.of(AdminCommands.CREDENTIAL_SET_NEAR, this::setNear),
                CommandHandler.of(AdminCommands.CREDENTIAL_SET_IF, this::setNear),
                CommandHandler.of(AdminCommands.CREDENTIAL_REMOVE, this::remove));
    }

    private CompletableFuture<Empty> add(AddCredentialRequest request, CommandContext context)
            throws PeerRejectedException, IOException {
        var roles = CredentialChange.splitRoles(request.roles());
        var entry = request.secretId() + describe(new CredentialChange(roles, false, request.secretKey()));
        return write(
                context,
                entry,
                () -> credentials.with(credentialToAdd(request.secretId(), request.secretKey(), roles)));
    }

    private CompletableFuture<Empty> addToTenant(AddTenantCredentialRequest request, CommandContext context)
            throws PeerRejectedException, IOException {
        var roles = CredentialChange.splitRoles(request.roles());
        var near = request.near();
        var entry = request.secretId() + ", tenant " + request.tenant()
                + describe(new CredentialChange(roles, false, request.secretKey(), near));
        return write(context, entry, () -> {
            var added = credentialToAdd(request.secretId(), request.secretKey(), roles)
                    .withTenant(request.tenant());
            if (!exists(added.tenant(), context)) {
                throw new PeerRejectedException(
                        ErrorKind.TENANT_NOT_FOUND,
                        String.valueOf(
                                CredentialException.noTenant(added.tenant()).getMessage()));
            }
            return credentials.with(
                    added.withNear(Objects.requireNonNullElse(near, ""), named -> exists(named, context)));
        });
    }

    private CompletableFuture<Empty> set(SetCredentialRequest request, CommandContext context)
            throws PeerRejectedException, IOException {
        var change = CredentialChange.of(request);
        return write(context, request.secretId() + describe(change), () -> {
            requireRevision(request);
            requireLevelForKey(change.newKey());
            requireAssignable(change.roles());
            return credentials.changed(
                    request.secretId(), before -> storedForm(change.applyTo(before, named -> exists(named, context))));
        });
    }

    private CompletableFuture<Empty> setNear(SetCredentialRequest request, CommandContext context)
            throws PeerRejectedException, IOException {
        var change = CredentialChange.of(request);
        var before = credentials.find(request.secretId());
        if (change.near() == null || change.isConfirmed() || before.isEmpty()) {
            return set(request, context);
        }
        requireRevision(request);
        try {
            var after = change.applyTo(before.get(), named -> exists(named, context));
            var confirmed = change.confirmed()
                    .call(request.secretId(), request.ifRevision())
                    .by(context.user());
            // The change waits for the disk, so it must not run on the thread that received the response.
            return moves.verify(before.get(), after)
                    .thenCompose(verified -> context.shard().commands().execute(confirmed));
        } catch (CredentialException e) {
            throw new PeerRejectedException(String.valueOf(e.getMessage()));
        }
    }

    private void requireRevision(SetCredentialRequest request) throws PeerRejectedException {
        var expected = request.ifRevision();
        if (expected != null
                && credentials
                        .find(request.secretId())
                        .filter(user -> !user.revision().equals(expected))
                        .isPresent()) {
            throw new PeerRejectedException(
                    ErrorKind.REVISION_MISMATCH,
                    "The user " + request.secretId() + " has been changed since it was read. Nothing was done.");
        }
    }

    private CompletableFuture<Empty> remove(CredentialRequest request, CommandContext context)
            throws PeerRejectedException, IOException {
        return write(context, request.secretId(), () -> credentials.without(request.secretId()));
    }

    /** Replaces the credential file, writes the audit entry, and completes when the other nodes know the change. */
    private CompletableFuture<Empty> write(
            CommandContext context, String entry, ClusterCredentials.Edit<PeerRejectedException> edit)
            throws PeerRejectedException, IOException {
        try {
            return credentials
                    .update(context.files(), edit)
                    .thenCompose(written -> {
                        Audit.log(context.author(), context.request().command() + " " + entry);
                        return propagation.awaitAllNodes();
                    })
                    .thenApply(known -> Empty.INSTANCE);
        } catch (CredentialException e) {
            throw new PeerRejectedException(String.valueOf(e.getMessage()));
        }
    }

    private Credential credentialToAdd(String secretId, String secretKey, @Nullable List<String> roles)
            throws PeerRejectedException {
        if (roles == null) {
            throw CredentialException.noGrant(secretId);
        }
        requireAssignable(roles);
        requireLevelForKey(secretKey);
        return storedForm(new Credential(secretId, secretKey).withRoles(roles));
    }

    private Credential storedForm(Credential credential) {
        return level.allows(FeatureLevel.KEY_VERIFIERS) ? StoredKeys.withVerifiers(credential, random) : credential;
    }

    /** A node of an earlier version would reject every login with that key. */
    private void requireLevelForKey(@Nullable String key) throws PeerRejectedException {
        if (key != null && KeyVerifier.of(key).isPresent()) {
            requireLevel(FeatureLevel.KEY_VERIFIERS, "a key in the form of a verifier requires");
        }
    }

    private void requireLevel(int needed, String subjectAndVerb) throws PeerRejectedException {
        if (!level.allows(needed)) {
            throw new PeerRejectedException(subjectAndVerb + " support on every node of the cluster: upgrade all nodes"
                    + " to this version first; 'quorummq cluster status' lists the older nodes");
        }
    }

    private static boolean exists(TenantName tenant, CommandContext context) {
        return context.broker().tenants().exists(tenant);
    }

    /** Rejects invalid roles, and those that would give other access on a node of an earlier release. */
    private void requireAssignable(@Nullable List<String> roles) throws PeerRejectedException {
        if (roles == null || Set.copyOf(roles).equals(Set.of(Credential.FULL_ACCESS))) {
            return;
        }
        try {
            AddressRole.requireValid(roles);
        } catch (CredentialException e) {
            throw new PeerRejectedException(ErrorKind.INVALID_ROLE, String.valueOf(e.getMessage()));
        }
        for (var role : roles) {
            if (role.startsWith("quorummq-") && !Credential.isBuiltInRole(role) && !credentials.enforcesRoles()) {
                throw new PeerRejectedException(
                        ErrorKind.INVALID_ROLE,
                        "role " + role
                                + " is not built in, and there are no <security-settings>; allowed: "
                                + String.join(
                                        ", ", Credential.VIEWER, Credential.FULL_ACCESS, Credential.ADMINISTRATOR));
            }
        }
        if (roles.contains(Credential.VIEWER) || roles.contains(Credential.FULL_ACCESS)) {
            requireLevel(FeatureLevel.NAMED_ACCESS, "the roles " + roles + " require");
        }
        if (credentials.implicitAccess().filter(rules -> rules.lifts(roles)).isPresent()) {
            throw new PeerRejectedException(
                    ErrorKind.INVALID_ROLE,
                    "the roles " + roles + " would give full access until the upgrade of the"
                            + " cluster is complete, because there are no <security-settings>: add those with 'quorummq config"
                            + " apply' first, or use --send and --consume");
        }
    }

    /** Describes the change for the audit log. Keys are never included. */
    private static String describe(CredentialChange change) {
        return (change.roles() == null ? "" : ", roles " + change.roles())
                + (change.near() == null ? "" : ", near=" + change.near())
                + (change.isOlderKeyDropped() ? ", older key dropped" : "")
                + (change.newKey() == null ? "" : ", new key");
    }
}
