/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.backup;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.LayoutFormat;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.backup.BackedUpShard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** Finds a shard in an older backup, provided that it can stand in for the shard as it is now. */
public final class OlderShard {
    private OlderShard() {}

    /**
     * Returns the shard.
     *
     * @throws IOException if the backup lacks it, or names have left it since, which would then have two owners
     */
    public static BackedUpShard in(Path backup, UUID cluster, int shard, Layout now) throws IOException {
        var found = BackedUpShard.of(backup, cluster, shard);
        var then = BackedUpShard.of(backup, cluster, 0)
                .text(ClusterFiles.LAYOUT)
                .map(LayoutFormat::parse)
                .orElse(Layout.SINGLE_SHARD);
        for (var tenant : then.tenantsOn(shard)) {
            var isSplitSince = now.shardsOf(tenant).stream()
                    .anyMatch(owner -> owner >= then.shardCount()
                            && now.dataShard(owner).initialHash().isPresent());
            if (isSplitSince && !namesOn(shard, tenant, then).equals(namesOn(shard, tenant, now))) {
                throw new IOException("shard " + shard + " was split after the backup in " + backup
                        + " was taken, which moved names of tenant " + tenant + "; use a newer backup");
            }
        }
        return found;
    }

    private static List<NameRange> namesOn(int shard, TenantName tenant, Layout layout) {
        return layout.rangesOf(tenant).of(shard, layout.shardOf(tenant));
    }
}
