/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.tenant;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.protocol.UsageListing;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.CommandHandler;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the {@link UsageReport}s of the shards that this node leads to the other shards of the same tenants. A report
 * that is lost is not repeated, because the next one replaces it.
 */
public final class UsageExchange implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(UsageExchange.class);

    private static final CommandType<UsageRequest, Empty> USAGE = CommandType.writing(
            "tenant-usage", Target.SHARD_LEADER, UsageRequest.class, Empty.class, Duration.ofSeconds(3));

    private final Shards shards;
    private final ReplicatedLayout layout;

    /** The pairs of source and target shard with a call in progress. Reports must not pile up for a slow shard. */
    private final Set<List<Integer>> sending = ConcurrentHashMap.newKeySet();

    /** Holds a {@link UsageListing} as JSON. */
    record UsageRequest(String reports) {}

    public UsageExchange(Shards shards, ReplicatedLayout layout) {
        this.shards = shards;
        this.layout = layout;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.of(USAGE, UsageExchange::receive));
    }

    private static CompletableFuture<Empty> receive(UsageRequest request, CommandContext context) {
        var limits = OwnerCommands.tenants(context.leader()).sharedLimits();
        return CompletableFuture.allOf(JsonCodec.parse(request.reports(), UsageListing.class).reports().stream()
                        .map(report -> limits.accept(report).toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .thenApply(done -> Empty.INSTANCE);
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("exchange tenant usage", this::send));
    }

    /** Sends the current reports. */
    private void send() {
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
        var call = shards.execute(target, Call.of(USAGE, new UsageRequest(JsonCodec.text(listing))));
        BackgroundTasks.whenDone(call, (response, failure) -> {
            sending.remove(pair);
            if (failure != null) {
                LOG.debug("Failed to send the tenants' usage from shard {} to shard {}", source, target, failure);
            }
        });
    }
}
