/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.control.protocol.ClusterOverview;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.control.protocol.CredentialListing;
import io.quorummq.control.protocol.Json;
import io.quorummq.control.protocol.LeadershipTransferResponse;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.TenantName;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Implements the console calls that concern the cluster itself: node status and, for administrators, user management,
 * leadership transfers and outboxes.
 */
public final class ConsoleClusterHandler {
    private static final long ANSWER_SECONDS_MAX = 15;
    /** A transfer ends when the new leader has loaded its queues. */
    private static final long TRANSFER_SECONDS_MAX = 120;
    /** The status is shown without the placement if that takes longer. */
    private static final long PLACEMENT_SECONDS_MAX = 3;

    private final Function<ClusterRequest, CompletableFuture<byte[]>> cluster;
    private final ToIntFunction<TenantName> shardOf;
    private final BooleanSupplier hasPermissions;
    private final SecureRandom random;

    /**
     * Creates the handler for cluster calls.
     *
     * @param shardOf returns the number of the shard on which a tenant lives
     * @param hasPermissions tells whether there are {@code <security-settings>}, which grant permissions to roles
     */
    public ConsoleClusterHandler(
            Function<ClusterRequest, CompletableFuture<byte[]>> cluster,
            ToIntFunction<TenantName> shardOf,
            BooleanSupplier hasPermissions,
            SecureRandom random) {
        this.cluster = cluster;
        this.shardOf = shardOf;
        this.hasPermissions = hasPermissions;
        this.random = random;
    }

    /** Returns the status of the cluster. Only the users of the default tenant see its shards. */
    CompletableFuture<byte[]> status(Credential user) {
        var status = send(ClusterRequest.of(ClusterRequest.STATUS));
        return user.tenant().isDefault()
                ? status.thenApply(ClusterStatus::parse).thenCompose(this::withPlacement)
                : status.thenApply(
                        all -> TenantClusterView.of(ClusterStatus.parse(all), shardOf.applyAsInt(user.tenant()))
                                .bytes());
    }

    private CompletableFuture<byte[]> withPlacement(ClusterStatus status) {
        if (!ClusterOverview.hasPlacement(status)) {
            return CompletableFuture.completedFuture(status.bytes());
        }
        return cluster.apply(ClusterRequest.of(ClusterRequest.PLAN))
                .orTimeout(PLACEMENT_SECONDS_MAX, TimeUnit.SECONDS)
                .thenApply(plan -> Json.bytes(new ClusterOverview(status, PlacementStatus.parse(plan)).members()))
                .exceptionally(unavailable -> status.bytes());
    }

    /** Returns the properties of a credential that the console may display. Keys are never included. */
    Map<String, Object> describe(Credential user) {
        return Map.of(
                "user",
                user.secretId(),
                "roles",
                List.copyOf(Objects.requireNonNullElse(user.roles(), Set.of())),
                "administrator",
                user.isAdministrator(),
                "tenant",
                user.tenant().value(),
                "near",
                user.near().orElse(""),
                "unlimited",
                user.isUnlimited(),
                "keys",
                user.keys().size());
    }

    CompletableFuture<byte[]> listUsers(Credential by) {
        return sendAsAdministrator(by, ClusterRequest.of(ClusterRequest.CREDENTIAL_LIST))
                .thenApply(answer -> {
                    var users = CredentialListing.parse(answer).credentials().stream()
                            .map(this::describe)
                            .toList();
                    return Json.bytes(Map.of("userList", users, "hasPermissions", hasPermissions.getAsBoolean()));
                });
    }

    /** Creates a user. The response contains the generated key; the console never returns it again. */
    CompletableFuture<byte[]> addUser(Credential by, String user, String roles, String tenant) {
        var made = Credential.generate(random);
        var id = user.isEmpty() ? made.secretId() : user;
        var request = roles.isEmpty()
                ? ClusterRequest.of(ClusterRequest.CREDENTIAL_ADD)
                : ClusterRequest.of(ClusterRequest.CREDENTIAL_ADD_WITH_ROLES).with(ClusterRequest.ROLES, roles);
        if (!tenant.isEmpty()) {
            request = new ClusterRequest(ClusterRequest.CREDENTIAL_ADD_TO_TENANT, request.arguments())
                    .with(ClusterRequest.TENANT, tenant);
        }
        return sendAsAdministrator(
                        by,
                        request.with(ClusterRequest.SECRET_ID, id).with(ClusterRequest.SECRET_KEY, made.secretKey()))
                .thenApply(added -> Json.bytes(Map.of("user", id, "key", made.secretKey())));
    }

    CompletableFuture<byte[]> setRoles(Credential by, String user, String roles) {
        if (!List.of(roles.split(",", -1)).contains(Credential.ADMINISTRATOR)) {
            requireOtherUser(by, user);
        }
        return sendAsAdministrator(
                by,
                ClusterRequest.of(ClusterRequest.CREDENTIAL_SET)
                        .with(ClusterRequest.SECRET_ID, user)
                        .with(ClusterRequest.ROLES, roles));
    }

    CompletableFuture<byte[]> removeUser(Credential by, String user) {
        requireOtherUser(by, user);
        return sendAsAdministrator(
                by, ClusterRequest.of(ClusterRequest.CREDENTIAL_REMOVE).with(ClusterRequest.SECRET_ID, user));
    }

    /** Sets the name whose shard serves a user's connections. An empty name selects the tenant's home shard. */
    CompletableFuture<byte[]> setNear(Credential by, String user, String near) {
        return sendAsAdministrator(by, new CredentialChange(null, false, null, near).request(user));
    }

    /** Transfers the leadership of a shard, and completes when the node is serving it. */
    CompletableFuture<byte[]> transferLeadership(Credential by, String node, String shard) {
        requireAdministrator(by, "Transferring leadership");
        if (!shard.matches("0|[1-9][0-9]{0,8}")) {
            throw new ConsoleException(
                    HttpStatus.BAD_REQUEST_400,
                    "The shard is '" + LineSanitizer.of(shard, 40) + "'; allowed: the number of a shard.");
        }
        var request = shard.equals("0")
                ? ClusterRequest.transfer(node)
                : ClusterRequest.of(ClusterRequest.SHARD_TRANSFER)
                        .with(ClusterRequest.NODE, node)
                        .with(ClusterRequest.SHARD, shard);
        return cluster.apply(request.with(ClusterRequest.BY, by.secretId() + " (console)"))
                .orTimeout(TRANSFER_SECONDS_MAX, TimeUnit.SECONDS)
                .thenApply(response -> {
                    var trouble = LeadershipTransferResponse.parse(response).trouble();
                    if (!trouble.isEmpty()) {
                        throw new ConsoleException(HttpStatus.CONFLICT_409, trouble);
                    }
                    return response;
                });
    }

    /** Lists the outboxes, which name the queues of all tenants. */
    CompletableFuture<byte[]> listOutboxes(Credential by) {
        requireAdministrator(by, "Listing outboxes");
        return send(ClusterRequest.of(ClusterRequest.SHARD_OUTBOXES));
    }

    private static void requireOtherUser(Credential by, String user) {
        if (by.secretId().equals(user)) {
            throw new ConsoleException(
                    HttpStatus.CONFLICT_409, "This change would lock you out. Ask another administrator to make it.");
        }
    }

    private CompletableFuture<byte[]> sendAsAdministrator(Credential by, ClusterRequest request) {
        requireAdministrator(by, "Managing users");
        return send(request.with(ClusterRequest.BY, by.secretId() + " (console)"));
    }

    private static void requireAdministrator(Credential by, String operation) {
        if (!by.isAdministrator()) {
            throw new ConsoleException(
                    HttpStatus.FORBIDDEN_403, operation + " requires the role " + Credential.ADMINISTRATOR + ".");
        }
    }

    private CompletableFuture<byte[]> send(ClusterRequest request) {
        return cluster.apply(request).orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
