/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests;
import io.quorummq.control.protocol.AdminRequests.AddTenantCredentialRequest;
import io.quorummq.control.protocol.AdminRequests.CredentialRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterOverview;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.json.Json;
import io.quorummq.core.tenant.TenantName;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Implements the console calls that concern the cluster itself: node status and, for administrators, user management,
 * leadership transfers, the tenants of the shards and outboxes.
 */
public final class ConsoleClusterHandler {
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(15);
    /** A transfer ends when the new leader has loaded its queues. */
    private static final Duration TRANSFER_MAX = Duration.ofMinutes(2);

    private static final int TENANTS_SHOWN_MAX = 100;

    private final Function<ClusterRequest, CompletableFuture<byte[]>> cluster;
    private final ToIntFunction<TenantName> shardOf;
    private final SecureRandom random;

    /**
     * Creates the handler for cluster calls.
     *
     * @param shardOf returns the number of the shard on which a tenant lives
     */
    public ConsoleClusterHandler(
            Function<ClusterRequest, CompletableFuture<byte[]>> cluster,
            ToIntFunction<TenantName> shardOf,
            SecureRandom random) {
        this.cluster = cluster;
        this.shardOf = shardOf;
        this.random = random;
    }

    /** Returns the status of the cluster. Only the users of the default tenant see its shards. */
    CompletableFuture<byte[]> status(Credential user) {
        var status = send(AdminCommands.status(false))
                .thenApply(ClusterStatus::withoutIds)
                .thenApply(all -> user.seesAdministration() ? all : TenantClusterView.withoutWarnings(all));
        return user.tenant().isDefault()
                ? status.thenCompose(all -> ClusterOverview.of(all, cluster))
                        .thenApply(all -> Json.bytes(all.members()))
                : status.thenApply(
                        all -> JsonCodec.bytes(TenantClusterView.of(all, shardOf.applyAsInt(user.tenant()))));
    }

    /** Returns the properties of a credential that the console may display. Keys are never included. */
    Map<String, Object> describe(Credential user) {
        return Map.of(
                "user",
                user.secretId(),
                "roles",
                List.copyOf(user.roles()),
                "seesCluster",
                user.seesAdministration(),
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
        requireClusterView(by, "Listing users");
        return send(Call.of(AdminCommands.CREDENTIAL_LIST)).thenApply(answer -> {
            var users = answer.credentials().stream().map(this::describe).toList();
            return Json.bytes(Map.of("userList", users));
        });
    }

    /** Creates a user. The response contains the generated key; the console never returns it again. */
    CompletableFuture<byte[]> addUser(Credential by, String user, String roles, String tenant) {
        requireAdministrator(by);
        if (roles.isEmpty()) {
            throw new ConsoleException(
                    HttpStatus.BAD_REQUEST_400,
                    "A user needs a grant: name the addresses that it may send to or consume from, or a role such as "
                            + Credential.FULL_ACCESS + " or " + Credential.VIEWER + ".");
        }
        var made = Credential.generate(random);
        var id = user.isEmpty() ? made.secretId() : user;
        var call = tenant.isEmpty()
                ? AdminCommands.addCredential(id, made.secretKey(), roles)
                : Call.of(
                        AdminCommands.CREDENTIAL_ADD_TO_TENANT,
                        new AddTenantCredentialRequest(id, made.secretKey(), roles, tenant, null));
        return sendAsAdministrator(by, call)
                .thenApply(added -> Json.bytes(Map.of("user", id, "key", made.secretKey())));
    }

    CompletableFuture<byte[]> setRoles(Credential by, String user, String roles) {
        if (!List.of(roles.split(",", -1)).contains(Credential.ADMINISTRATOR)) {
            requireOtherUser(by, user);
        }
        return sendAsAdministrator(by, new CredentialChange(CredentialChange.splitRoles(roles), false, null).call(user))
                .thenApply(JsonCodec::bytes);
    }

    CompletableFuture<byte[]> removeUser(Credential by, String user) {
        requireOtherUser(by, user);
        return sendAsAdministrator(by, Call.of(AdminCommands.CREDENTIAL_REMOVE, new CredentialRequest(user)))
                .thenApply(JsonCodec::bytes);
    }

    /** Sets the name whose shard serves a user's connections. An empty name selects the tenant's home shard. */
    CompletableFuture<byte[]> setNear(Credential by, String user, String near) {
        return sendAsAdministrator(by, new CredentialChange(null, false, null, near).call(user))
                .thenApply(JsonCodec::bytes);
    }

    /** Transfers the leadership of a shard, and completes when the node is serving it. */
    CompletableFuture<byte[]> transferLeadership(Credential by, String node, String shard) {
        require(by.isAdministrator(), by, "Transferring leadership", Credential.ADMINISTRATOR);
        if (!shard.matches("0|[1-9][0-9]{0,8}")) {
            throw new ConsoleException(
                    HttpStatus.BAD_REQUEST_400,
                    "The shard is '" + LineSanitizer.of(shard, 40) + "'; allowed: the number of a shard.");
        }
        return AdminCommands.transfer(Integer.parseInt(shard), node)
                .by(by.secretId() + " (console)")
                .withTimeout(TRANSFER_MAX)
                .executeWith(cluster)
                .thenApply(response -> {
                    var trouble = response.trouble();
                    if (!trouble.isEmpty()) {
                        throw new ConsoleException(HttpStatus.CONFLICT_409, trouble);
                    }
                    return JsonCodec.bytes(response);
                });
    }

    /** Names the tenants and ranges of each shard, as {@code shard list} does. */
    CompletableFuture<byte[]> listShardTenants(Credential by) {
        requireClusterView(by, "Listing the tenants of the shards");
        return send(Call.of(AdminCommands.SHARD_LIST)).thenApply(listing -> {
            var rows = listing.shards().stream()
                    .map(shard -> Map.<String, Object>of(
                            "shard", shard.shard(), "tenants", listing.describeTenants(shard, TENANTS_SHOWN_MAX)))
                    .toList();
            return Json.bytes(Map.of("shardList", rows));
        });
    }

    /** Lists the outboxes, which name the queues of all tenants. */
    CompletableFuture<byte[]> listOutboxes(Credential by) {
        requireClusterView(by, "Listing outboxes");
        return send(Call.of(AdminCommands.SHARD_OUTBOXES)).thenApply(JsonCodec::bytes);
    }

    CompletableFuture<byte[]> listPlugins(Credential by) {
        requireClusterView(by, "Listing plugins");
        return send(Call.of(AdminCommands.PLUGINS, new AdminRequests.StatusRequest(false)))
                .thenApply(JsonCodec::bytes);
    }

    private static void requireOtherUser(Credential by, String user) {
        if (by.secretId().equals(user)) {
            throw new ConsoleException(
                    HttpStatus.CONFLICT_409, "This change would lock you out. Ask another administrator to make it.");
        }
    }

    private <R> CompletableFuture<R> sendAsAdministrator(Credential by, Call<R> call) {
        requireAdministrator(by);
        return send(call.by(by.secretId() + " (console)"));
    }

    private static void requireAdministrator(Credential by) {
        require(by.isAdministrator(), by, "Managing users", Credential.ADMINISTRATOR);
    }

    private static void requireClusterView(Credential by, String operation) {
        require(by.seesAdministration(), by, operation, Credential.VIEWER);
    }

    private static void require(boolean isAllowed, Credential by, String operation, String role) {
        if (!isAllowed) {
            throw new ConsoleException(HttpStatus.FORBIDDEN_403, by.denial(operation, role));
        }
    }

    private <R> CompletableFuture<R> send(Call<R> call) {
        return call.withTimeout(RESPONSE_MAX).executeWith(cluster);
    }
}
