/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.tenant;

import io.quorummq.control.protocol.TenantListing;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.TenantDirectory.PartialStatistics;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants.TenantStatistics;
import io.quorummq.core.thread.Futures;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Collects the statistics of tenants from their shards, and adds up the parts of those that are on several. */
record StatisticsCollector(OwnerCommands owners) {
    /** Returns the statistics of all tenants, ordered by name, given the listing of shard 0. */
    CompletableFuture<List<TenantStatistics>> ofAll(TenantListing first, int shardCount) {
        var others = IntStream.range(1, shardCount).mapToObj(owners::statistics).toList();
        return Futures.allOf(others).thenApply(rest -> {
            var listings = new TreeMap<>(Map.of(0, first));
            rest.forEach(listing -> listings.put(listings.size(), listing));
            listings.values().stream()
                    .flatMap(listing -> listing.records().stream())
                    .flatMap(tenant -> tenant.shards().stream())
                    .filter(shard -> shard >= shardCount)
                    .findAny()
                    .ifPresent(shard -> {
                        throw new ShardUnavailableException(shard, "it is being created");
                    });
            return merge(listings);
        });
    }

    /** Works like {@link #ofAll}, but takes the tenants of an unavailable shard from the records of shard 0. */
    CompletableFuture<PartialStatistics> ofAvailable(TenantListing first, int shardCount) {
        var others = IntStream.range(1, shardCount)
                .mapToObj(shard -> owners.statistics(shard).handle((listing, failure) -> Optional.ofNullable(listing)))
                .toList();
        return Futures.allOf(others).thenApply(rest -> {
            var listings = new TreeMap<>(Map.of(0, first));
            var unavailable = new ArrayList<Integer>();
            IntStream.range(1, shardCount)
                    .forEach(shard -> rest.get(shard - 1)
                            .ifPresentOrElse(listing -> listings.put(shard, listing), () -> unavailable.add(shard)));
            var byName = new TreeMap<String, TenantStatistics>();
            merge(listings).forEach(one -> byName.put(one.tenant().name().value(), one));
            first.records().stream()
                    .filter(tenant -> unavailable.contains(tenant.shard()))
                    .forEach(tenant ->
                            byName.putIfAbsent(tenant.name().value(), new TenantStatistics(tenant, Map.of(), 0, 0)));
            return new PartialStatistics(List.copyOf(byName.values()), List.copyOf(unavailable));
        });
    }

    /** Returns at most the statistics of one tenant. Follows the names that have left the given shard. */
    CompletableFuture<List<TenantStatistics>> of(TenantName name, int home) {
        return collect(name, home, new TreeSet<>(), new TreeMap<>())
                .thenApply(listings -> merge(listings).stream()
                        .filter(one -> one.tenant().name().equals(name))
                        .toList());
    }

    /** Asks the shards in ascending order, which finds all of them because names only ever move to a new shard. */
    private CompletableFuture<NavigableMap<Integer, TenantListing>> collect(
            TenantName name, int shard, NavigableSet<Integer> found, NavigableMap<Integer, TenantListing> listings) {
        return owners.statistics(shard).thenCompose(listing -> {
            listings.put(shard, listing);
            listing.records().stream()
                    .filter(tenant -> tenant.name().equals(name))
                    .forEach(tenant -> found.addAll(tenant.shards()));
            var next = found.higher(shard);
            return next == null ? CompletableFuture.completedFuture(listings) : collect(name, next, found, listings);
        });
    }

    /** A home precedes the tenant's other shards. A tenant that has moved meanwhile may have two, and the later counts. */
    private static List<TenantStatistics> merge(NavigableMap<Integer, TenantListing> listings) {
        var byName = new TreeMap<String, TenantStatistics>();
        listings.forEach((shard, listing) -> {
            for (var part : listing.statistics()) {
                var name = part.tenant().name().value();
                if (part.tenant().shard() == shard) {
                    byName.put(name, part);
                } else {
                    byName.computeIfPresent(name, (same, total) -> add(total, part));
                }
            }
        });
        return List.copyOf(byName.values());
    }

    private static TenantStatistics add(TenantStatistics total, TenantStatistics part) {
        var tenant = total.tenant();
        if (part.tenant().createdMillis() != tenant.createdMillis()) {
            return total; // The part is left from a deleted tenant of the same name.
        }
        var used = new EnumMap<Quota, Long>(Quota.class);
        used.putAll(total.used());
        part.used().forEach((quota, amount) -> used.merge(quota, amount, Long::sum));
        return new TenantStatistics(
                tenant.withRanges(tenant.ranges().merge(part.tenant().ranges())),
                used,
                total.messages() + part.messages(),
                total.throttled() + part.throttled());
    }
}
