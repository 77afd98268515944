/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.Tenants;

/** Gives the tenants of an embedded engine ranges without a split. */
public final class TestRanges {
    private TestRanges() {}

    /** Returns a copy of the tenant in which the shard has the names with the prefix. */
    public static Tenant withPrefix(Tenant tenant, String prefix, int shard) {
        return tenant.withRanges(tenant.ranges().with(NameRange.ofPrefix(prefix), shard));
    }

    /**
     * Stores the record as a split would, and creates the tenant if the engine does not know it. Unlike a split, this
     * deletes no queues, and deploys the declarations in {@code broker.xml} only at the next start.
     */
    public static void store(Tenants tenants, Tenant record) {
        if (!tenants.exists(record.name())) {
            tenants.create(record).toCompletableFuture().join();
            return;
        }
        try {
            ((ArtemisTenants) tenants).engine().store(record);
        } catch (Exception e) {
            throw new IllegalStateException("failed to store " + record, e);
        }
    }
}
