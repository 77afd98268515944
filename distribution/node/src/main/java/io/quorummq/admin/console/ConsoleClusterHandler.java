/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterOverview;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.json.Json;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.api.ProblemType;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Implements the console calls that concern the cluster itself: node status and, for administrators, leadership transfers,
 * the tenants of the shards, plugins and outboxes.
 */
public final class ConsoleClusterHandler {
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(15);
    /** A transfer ends when the new leader has loaded its queues. */
    private static final Duration TRANSFER_MAX = Duration.ofMinutes(2);

    private static final int TENANTS_SHOWN_MAX = 100;

    private final Function<ClusterRequest, CompletableFuture<byte[]>> cluster;
    private final ToIntFunction<TenantName> shardOf;

    /**
     * Creates the handler for cluster calls.
     *
     * @param shardOf returns the number of the shard on which a tenant lives
     */
    public ConsoleClusterHandler(
            Function<ClusterRequest, CompletableFuture<byte[]>> cluster, ToIntFunction<TenantName> shardOf) {
        this.cluster = cluster;
        this.shardOf = shardOf;
    }

    /** Returns the status of the cluster. Only the users of the default tenant see its shards. */
    CompletableFuture<byte[]> status(Credential user) {
        var status = send(AdminCommands.status(false))
                .thenApply(ClusterStatus::withoutIds)
                .thenApply(all -> user.seesAdministration() ? all : TenantClusterView.withoutWarnings(all))
                .thenApply(all -> user.isUnlimited() || user.isViewer() ? all : TenantClusterView.withoutMachines(all));
        return user.tenant().isDefault()
                ? status.thenCompose(all -> ClusterOverview.of(all, cluster))
                        .thenApply(all -> Json.bytes(all.members()))
                : status.thenApply(
                        all -> JsonCodec.bytes(TenantClusterView.of(all, shardOf.applyAsInt(user.tenant()))));
    }

    /** Transfers the leadership of a shard, and completes when the node is serving it. */
    CompletableFuture<byte[]> transferLeadership(Credential by, String node, String shard) {
        require(by.isAdministrator(), by, "Transferring leadership", Credential.ADMINISTRATOR);
        if (!shard.matches("0|[1-9][0-9]{0,8}")) {
            throw ProblemType.INVALID_REQUEST
                    .because("The shard is '" + LineSanitizer.of(shard, 40) + "'; allowed: the number of a shard.")
                    .about("shard");
        }
        var transfer = AdminCommands.transfer(Integer.parseInt(shard), node)
                .by(author(by))
                .withTimeout(TRANSFER_MAX);
        return ClusterProblems.send(transfer, cluster).thenApply(response -> {
            var trouble = response.trouble();
            if (!trouble.isEmpty()) {
                // The leadership has moved, so the error must not say that nothing was changed.
                throw ProblemType.OUTCOME_UNKNOWN.because(trouble);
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

    /** Names a user in the audit log. */
    static String author(Credential by) {
        return by.secretId() + " (console)";
    }

    static void requireClusterView(Credential by, String operation) {
        require(by.seesAdministration(), by, operation, Credential.VIEWER);
    }

    static void require(boolean isAllowed, Credential by, String operation, String role) {
        if (!isAllowed) {
            throw ProblemType.PERMISSION_DENIED.because(by.denial(operation, role));
        }
    }

    private <R> CompletableFuture<R> send(Call<R> call) {
        return ClusterProblems.send(call.withTimeout(RESPONSE_MAX), cluster);
    }
}
