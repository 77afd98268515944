/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.credential;

import io.quorummq.control.metadata.ClusterCredentials;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.Shards;
import java.util.List;

/** Closes the connections of a credential that was removed, or has lost a key or a role. */
public final class CredentialMonitor implements NodeService {
    private final ClusterCredentials credentials;

    public CredentialMonitor(ClusterCredentials credentials, Shards shards) {
        this.credentials = credentials;
        credentials.onRemoved(secretId -> shards.all().stream()
                .flatMap(shard -> shard.serving().stream())
                .forEach(leader -> leader.broker().closeConnectionsOf(secretId)));
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("check for removed credentials", credentials::poll));
    }
}
