/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.credential;

import io.quorummq.control.metadata.ClusterCredentials;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.credential.StoredKeys;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the plaintext keys that never sign with their verifiers, once every node can use those. */
public record KeyMigration(ClusterCredentials credentials, FeatureLevel level, Shards shards, SecureRandom random)
        implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(KeyMigration.class);

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("store keys as verifiers", this::check));
    }

    private void check() {
        var leader = shards.metadata().serving();
        if (leader.isEmpty() || !level.allows(FeatureLevel.KEY_VERIFIERS) || isDone()) {
            return;
        }
        try {
            credentials
                    .update(leader.get().files(), () -> credentials.changedAll(StoredKeys.batchOfVerifiers(random)))
                    .join();
            if (isDone()) {
                LOG.info("The keys of the credentials whose ID does not begin with AKID are now stored as verifiers");
            }
        } catch (IOException | CompletionException e) {
            LOG.debug("Failed to store keys as verifiers; will retry", e);
        }
    }

    private boolean isDone() {
        return credentials.list().stream().noneMatch(StoredKeys::needVerifiers);
    }
}
