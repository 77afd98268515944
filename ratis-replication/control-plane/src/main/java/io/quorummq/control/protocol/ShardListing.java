/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The shards of a cluster, in the order of their numbers.
 *
 * @param split the split that is running or ended last, or null if there has never been one
 */
public record ShardListing(
        List<Entry> shards,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable SplitStatus split) {
    /**
     * One shard.
     *
     * @param leader the node that is its leader, or null if it has none
     * @param upToDate the number of replicas that vote and have caught up
     * @param tenants the tenants of which it owns a part; empty for shard 0, which has everything that no other shard has
     * @param ranges the names that it has of tenants whose home is another shard
     */
    public record Entry(
            int shard,
            @Nullable String leader,
            int replicas,
            int upToDate,
            List<String> tenants,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Range> ranges) {
        public Entry {
            tenants = List.copyOf(tenants);
            ranges = List.copyOf(ranges);
        }

        @JsonGetter("tenants")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        List<String> listedTenants() {
            return shard == 0 ? null : tenants;
        }
    }

    /** A range of a tenant's names. */
    public record Range(String tenant, String from, Optional<String> to) {
        public Range(String tenant, NameRange names) {
            this(tenant, names.from(), names.to());
        }

        public NameRange names() {
            return new NameRange(from, to);
        }
    }

    public ShardListing {
        shards = List.copyOf(shards);
    }

    /** Returns whether every shard has a leader. */
    public boolean hasLeaders() {
        return shards.stream().allMatch(shard -> shard.leader() != null);
    }

    /** Names the first tenants of a shard, each with the ranges that the shard has of it, and counts the others. */
    public String describeTenants(Entry shard, int tenantsMax) {
        if (shard.shard() == 0) {
            var isDefaultListed =
                    shards.stream().anyMatch(other -> other.tenants().contains(TenantName.DEFAULT.value()));
            return isDefaultListed ? "all not listed below" : "default, and all not listed below";
        }
        var shown = shard.tenants().stream()
                .limit(tenantsMax)
                .map(tenant -> describe(tenant, shard))
                .toList();
        var more = shard.tenants().size() - shown.size();
        return shown.isEmpty() ? "-" : String.join(", ", shown) + (more > 0 ? " and " + more + " more" : "");
    }

    private String describe(String tenant, Entry shard) {
        var here = rangesOf(tenant, shard);
        if (!here.isEmpty()) {
            return tenant + " (" + String.join("; ", here) + ")";
        }
        var isWhole = shards.stream().allMatch(other -> rangesOf(tenant, other).isEmpty());
        return isWhole ? tenant : tenant + " (other names)";
    }

    private static List<String> rangesOf(String tenant, Entry shard) {
        return shard.ranges().stream()
                .filter(range -> range.tenant().equals(tenant))
                .map(range -> range.names().toString())
                .toList();
    }
}
