/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.json.Json;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The status of a cluster together with the placement of its replicas, as the command line and the console show it.
 *
 * @param placement null if the cluster has one shard, or if the leader of shard 0 did not report it
 */
public record ClusterOverview(
        ClusterStatus status, @Nullable PlacementStatus placement) {
    /** The status is shown without the placement if that takes longer. */
    private static final Duration PLACEMENT_MAX = Duration.ofSeconds(3);

    /** Adds the placement to a status, if the cluster reports it in time. */
    public static CompletableFuture<ClusterOverview> of(
            ClusterStatus status, Function<ClusterRequest, CompletableFuture<byte[]>> cluster) {
        var alone = new ClusterOverview(status, null);
        return hasPlacement(status)
                ? placementCall()
                        .executeWith(cluster)
                        .thenApply(plan -> new ClusterOverview(status, plan))
                        .exceptionally(unavailable -> alone)
                : CompletableFuture.completedFuture(alone);
    }

    public static Call<PlacementStatus> placementCall() {
        return Call.of(AdminCommands.PLAN).withTimeout(PLACEMENT_MAX);
    }

    /** Returns whether the cluster has data shards, and a leader that can report their placement. */
    public static boolean hasPlacement(ClusterStatus status) {
        return status.shards().size() > 1 && status.shards().get(0).leader() != null;
    }

    /** Returns the members of the JSON form: those of the status, and {@code placement} if it is known. */
    public Map<String, Object> members() {
        var members = Json.parse(JsonCodec.bytes(status));
        if (placement != null) {
            members.put("placement", Json.parse(JsonCodec.bytes(placement)));
        }
        return members;
    }
}
