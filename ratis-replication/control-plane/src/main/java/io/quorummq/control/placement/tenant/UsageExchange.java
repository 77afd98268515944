/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.tenant;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.Json;
import io.quorummq.control.protocol.UsageListing;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.tenant.UsageReport;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the {@link UsageReport}s of the shards that this node leads to the other shards of the same tenants. A report
 * that is lost is not repeated, because the next one replaces it.
 */
public final class UsageExchange {
    private static final Logger LOG = LoggerFactory.getLogger(UsageExchange.class);
    private static final String COMMAND = "tenant-usage";
    private static final String REPORTS = "reports";
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(3);

    private final Shards shards;
    private final ReplicatedLayout layout;

    /** The pairs of source and target shard with a call in progress. Reports must not pile up for a slow shard. */
    private final Set<List<Integer>> sending = ConcurrentHashMap.newKeySet();

    /** Creates the exchange and registers its command. Must be called before the node starts. */
    public UsageExchange(Shards shards, ReplicatedLayout layout) {
        this.shards = shards;
        this.layout = layout;
        shards.forEachCurrentAndFuture(shard -> shard.commands().onLeader(COMMAND, UsageExchange::receive));
    }

    private static CompletableFuture<byte[]> receive(ClusterRequest request, LeaderContext leader) {
        var limits = OwnerCommands.tenants(leader).sharedLimits();
        return CompletableFuture.allOf(
                        UsageListing.parse(request.argument(REPORTS).getBytes(UTF_8)).reports().stream()
                                .map(report -> limits.accept(report).toCompletableFuture())
                                .toArray(CompletableFuture[]::new))
                .thenApply(done -> Json.bytes(Map.of()));
    }

    /** Sends the current reports. Must be called once a second. */
    public void send() {
        for (var shard : shards.all()) {
            shard.broker().flatMap(Broker::tenants).ifPresent(tenants -> send(shard.number(), tenants));
        }
    }

    private void send(int source, Tenants tenants) {
        var byTarget = new HashMap<Integer, List<UsageReport>>();
        for (var report : tenants.sharedLimits().sample()) {
            // The layout may lack the newest shard, and the source's record lacks the later splits of other shards.
            var targets = new HashSet<>(layout.current().shardsOf(report.tenant()));
            tenants.ownership().find(report.tenant()).ifPresent(tenant -> targets.addAll(tenant.shards()));
            targets.remove(source);
            targets.forEach(target ->
                    byTarget.computeIfAbsent(target, first -> new ArrayList<>()).add(report));
        }
        byTarget.forEach((target, reports) -> send(source, target, new UsageListing(reports)));
    }

    private void send(int source, int target, UsageListing listing) {
        var pair = List.of(source, target);
        if (!sending.add(pair)) {
            return;
        }
        var call = shards.execute(target, ClusterRequest.of(COMMAND).with(REPORTS, new String(listing.bytes(), UTF_8)))
                .orTimeout(ATTEMPT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        BackgroundTasks.whenDone(call, (response, failure) -> {
            sending.remove(pair);
            if (failure != null) {
                LOG.debug("Failed to send the tenants' usage from shard {} to shard {}", source, target, failure);
            }
        });
    }
}
