/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.quorummq.replication.leadership.ReplicaLag;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs once when a peer stops responding to this leader and once when it responds again. Ratis would log the outage
 * continuously.
 */
public final class PeerLivenessLog {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLivenessLog.class);
    private static final long SILENCE_MILLIS_MAX = 5_000;

    private final Supplier<List<ReplicaLag>> lags;
    private final String inShard;
    private final Set<String> absent = new HashSet<>();

    public PeerLivenessLog(int shard, Supplier<List<ReplicaLag>> lags) {
        inShard = shard == 0 ? "" : " in shard " + shard;
        this.lags = lags;
    }

    /** Returns the nodes that were unresponsive at the last check. */
    synchronized Set<String> unresponsiveNodes() {
        return Set.copyOf(absent);
    }

    /** Checks for unresponsive peers. Must be called periodically; it has no effect on a follower. */
    public synchronized void check() {
        var now = lags.get();
        absent.removeIf(label -> now.stream().noneMatch(lag -> lag.label().equals(label)));
        for (var lag : now) {
            if (lag.silenceMillis() > SILENCE_MILLIS_MAX) {
                if (absent.add(lag.label())) {
                    LOG.warn(
                            "Node {} has not responded{} for {} s;"
                                    + " check that it is running and reachable from this node",
                            lag.label(),
                            inShard,
                            SILENCE_MILLIS_MAX / 1000);
                }
            } else if (absent.remove(lag.label())) {
                LOG.info(
                        "Node {} is responding again{} and is {} log entries behind",
                        lag.label(),
                        inShard,
                        lag.entries());
            }
        }
    }
}
