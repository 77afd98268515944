/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.tenant;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.Generation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Tells every node when each tenant of a data shard was created. A shard that continues from an earlier state than shard 0 can
 * hold a deleted tenant, and must know before it serves whether that name now belongs to another.
 */
public final class TenantCreationTimes {
    private static final FileName FILE = new FileName("cluster/tenants");

    private TenantCreationTimes() {}

    /** Stores the name, the home and the creation time from the records of shard 0, if they have changed. */
    static void update(LeaderFiles metadata, List<Tenant> tenants) throws IOException {
        var bytes = UTF_8.encode(tenants.stream()
                .filter(tenant -> tenant.shard() != 0 && !tenant.name().isDefault())
                .map(tenant -> tenant.name() + " " + tenant.shard() + " " + tenant.createdMillis() + "\n")
                .sorted()
                .collect(Collectors.joining()));
        if (!bytes.equals(metadata.readAll(FILE).orElse(ByteBuffer.allocate(0)))) {
            BackgroundTasks.logFailure(metadata.replace(FILE, bytes), "recording the creation times of tenants");
        }
    }

    /** Returns the times of the tenants whose home is the shard, or none if it has never been restored or recovered. */
    public static Map<TenantName, Long> expectedOn(int shard, LeaderFiles files, Shards shards) {
        if (shard == 0 || Generation.ofIndex(files.appliedIndex()).equals(Generation.FIRST)) {
            return Map.of();
        }
        return new ClusterFiles(() -> shards.metadata().state().store())
                .text(FILE)
                .orElse("")
                .lines()
                .map(line -> line.split(" ", 3))
                .filter(words -> Integer.parseInt(words[1]) == shard)
                .collect(Collectors.toMap(words -> new TenantName(words[0]), words -> Long.valueOf(words[2])));
    }
}
