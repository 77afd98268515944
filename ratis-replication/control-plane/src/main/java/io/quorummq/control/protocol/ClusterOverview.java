/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.json.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The status of a cluster together with the placement of its replicas, as the command line and the console show it.
 *
 * @param placement null if the cluster has one shard, or if the leader of shard 0 did not report it
 */
public record ClusterOverview(
        ClusterStatus status, @Nullable PlacementStatus placement) {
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
