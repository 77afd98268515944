/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication;

import io.quorummq.core.artemis.PluginSettings;
import java.util.Map;

/** The broker plugin through which {@link ReplicationSettings} are configured in {@code broker.xml}. */
public final class ReplicationPlugin extends PluginSettings {
    @Override
    protected Map<String, String> defaults() {
        return Map.of(
                "port",
                "${quorummq.raft.port:}",
                "election-timeout-millis",
                "${quorummq.raft.election.timeout.millis:500}",
                "checkpoint-interval-seconds",
                "${quorummq.raft.checkpoint.interval.seconds:60}");
    }
}
