/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import io.quorummq.core.CmqError;
import io.quorummq.core.tenant.TenantName;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the heap used by half messages (transactional messages that await a commit or rollback), both in total and per
 * tenant, so that one tenant cannot starve the others.
 */
final class HalfMessageMemory {
    private static final int TENANTS_TO_FILL = 4;

    private final long bytesMax;
    private final Map<TenantName, Long> byTenant = new HashMap<>();
    private long bytes;

    HalfMessageMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Rejects the request with error 6070/10690 if the total or the tenant's limit is reached. */
    synchronized void requireCapacity(TenantName tenant) {
        var own = byTenant.getOrDefault(tenant, 0L);
        if (bytes >= bytesMax || own >= bytesMax / TENANTS_TO_FILL) {
            throw CmqError.TOO_MANY_INACTIVE.because(
                    "bytes of half messages",
                    own,
                    bytesMax / TENANTS_TO_FILL + " per tenant and " + bytesMax + " in total");
        }
    }

    synchronized void add(TenantName tenant, long more) {
        bytes += more;
        byTenant.merge(tenant, more, Long::sum);
    }
}
