/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import io.quorummq.control.placement.planner.ClusterState.RunningMove;
import java.time.Duration;
import java.util.Optional;

/** Decides when a running move is hopeless or no longer safe. */
record AbortPolicy(ClusterView cluster) {
    private static final Duration TARGET_SILENCE_MAX = Duration.ofSeconds(30);
    private static final Duration TIME_LIMIT_MIN = Duration.ofMinutes(30);

    /** A move may take this many times as long as copying its bytes, because it also has to catch up. */
    private static final int TIME_LIMIT_FACTOR = 4;

    /** A higher limit, or none, does not mean that the disks and the network are any faster. */
    private static final long EXPECTED_BYTES_PER_SECOND_MAX = 50_000_000;

    Optional<Step.Abort> next() {
        for (var shard : cluster.shards()) {
            // Without a leader, it is unknown whether the change of members has already been committed.
            if (shard.hasLeader() && shard.move().isPresent()) {
                var reason = reasonToAbort(shard, shard.move().get());
                if (reason.isPresent()) {
                    return Optional.of(new Step.Abort(shard.number(), reason.get()));
                }
            }
        }
        return Optional.empty();
    }

    private Optional<String> reasonToAbort(ShardView shard, RunningMove move) {
        if (isOverdue(shard, move)) {
            return Optional.of("the move has not finished after " + Phrases.duration(move.age()));
        }
        if (move.to().isPresent()) {
            // The new replica is up to date before the old one leaves, so other failures cannot make this unsafe.
            return targetFailure(move.to().get());
        }
        return move.from().flatMap(label -> unsafeRemoval(shard, label));
    }

    boolean isOverdue(ShardView shard, RunningMove move) {
        var limit = cluster.limits().copyBytesPerSecond();
        var rate = limit > 0 ? Math.min(limit, EXPECTED_BYTES_PER_SECOND_MAX) : EXPECTED_BYTES_PER_SECOND_MAX;
        var copySeconds = move.to().isPresent() ? shard.bytes() / rate : 0;
        return move.age().compareTo(TIME_LIMIT_MIN) > 0 && move.age().toSeconds() > copySeconds * TIME_LIMIT_FACTOR;
    }

    private Optional<String> targetFailure(String label) {
        var found = cluster.node(label);
        if (found.isEmpty()) {
            return Optional.of(label + " has left the cluster");
        }
        var target = found.get();
        if (target.silence().compareTo(TARGET_SILENCE_MAX) > 0) {
            return Optional.of(Phrases.silenceOf(target));
        }
        if (target.isDraining()) {
            return Optional.of(label + " is being drained");
        }
        return target.isOutOfDisk() ? Optional.of(label + " is out of disk space") : Optional.empty();
    }

    private Optional<String> unsafeRemoval(ShardView shard, String label) {
        for (var replica : shard.replicas()) {
            if (replica.node().label().equals(label) && !cluster.canSpare(shard, replica)) {
                return Optional.of("too few copies would remain without the replica on " + label);
            }
        }
        return Optional.empty();
    }
}
