/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import java.util.Map;

/**
 * One shard's use of a tenant that has names on several shards.
 *
 * @param createdMillis the {@link Tenant#createdMillis() creation time} of the tenant
 * @param shard the shard that reports
 * @param limits the limits in that shard's record, which are authoritative if it is the tenant's home
 * @param used the counts of that shard alone
 */
public record UsageReport(
        TenantName tenant, long createdMillis, int shard, Map<Quota, Long> limits, Map<Quota, Long> used, Rates rates) {
    /** Makes defensive copies of the maps. */
    public UsageReport {
        limits = Map.copyOf(limits);
        used = Map.copyOf(used);
    }

    /** The requests and the bytes per second that count against the rate limits. */
    public record Rates(Map<TrafficClass, Double> requests, double bytes) {
        /** Makes a defensive copy of the map. */
        public Rates {
            requests = Map.copyOf(requests);
        }

        public double of(TrafficClass traffic) {
            return requests.getOrDefault(traffic, 0.0);
        }
    }
}
