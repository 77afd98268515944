/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.LoadReport;
import io.quorummq.control.protocol.SplitProposal;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.ActiveBroker;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.control.split.automatic.SplitProposer.Measure;
import io.quorummq.core.artemis.split.NameLoad;
import io.quorummq.core.limit.LimitUsage;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.tenant.ConsumerLogins;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Responds to the requests of shard 0's leader for this node's load, and for proposals how to split a shard. */
public final class LoadReporter implements NodeService {
    static final CommandType<Empty, LoadReport> REPORT =
            CommandType.reading("load-report", Target.NODE, Empty.class, LoadReport.class, Duration.ofSeconds(15));

    static final CommandType<ProposalRequest, SplitProposal> PROPOSAL = CommandType.reading(
            "split-proposal", Target.SHARD_LEADER, ProposalRequest.class, SplitProposal.class, Duration.ofSeconds(15));

    private final Shards shards;
    private final long heapBytes;
    private final BooleanSupplier isBackingUp;
    private final ProcessorUsage processors;

    /** Says what to divide instead of the queues. */
    record ProposalRequest(boolean isByRate, boolean isBySize) {
        Measure measure() {
            if (isByRate) {
                return Measure.RATE;
            }
            return isBySize ? Measure.SIZE : Measure.QUEUES;
        }
    }

    public LoadReporter(Shards shards, long heapBytes, BooleanSupplier isBackingUp, LongSupplier nanoTicker) {
        this.shards = shards;
        this.heapBytes = heapBytes;
        this.isBackingUp = isBackingUp;
        processors = ProcessorUsage.ofThisProcess(nanoTicker);
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.immediate(REPORT, (request, context) -> report()),
                CommandHandler.immediate(
                        PROPOSAL, (request, context) -> propose(context.shard(), context.broker(), request)));
    }

    private LoadReport report() {
        var usage = processors.sample();
        var led = shards.all().stream()
                .flatMap(shard -> shard.serving().map(serving -> loadOf(shard, serving.broker())).stream())
                .toList();
        return new LoadReport(heapBytes, usage.busy(), usage.spare(), isBackingUp.getAsBoolean(), led);
    }

    private static LoadReport.ShardLoad loadOf(Shard shard, ActiveBroker broker) {
        var limits = broker.broker().limits();
        var queues = usageOf(ResourceLimit.QUEUES, limits);
        return new LoadReport.ShardLoad(
                shard.number(),
                queues.used(),
                queues.max(),
                usageOf(ResourceLimit.CONNECTIONS, limits).used(),
                Math.round(broker.loadSampler().sampleRate()),
                broker.loadSampler().bytes());
    }

    private static LimitUsage usageOf(ResourceLimit limit, List<LimitUsage> usages) {
        return usages.stream().filter(usage -> usage.limit() == limit).findAny().orElseThrow();
    }

    private static SplitProposal propose(Shard shard, ActiveBroker broker, ProposalRequest request) {
        var tenants = broker.broker().tenants().orElseThrow();
        var logins = tenants.consumerLogins();
        var names = broker.loadSampler().names().stream().collect(Collectors.groupingBy(NameLoad::tenant));
        var parts = names.entrySet().stream()
                .sorted(Comparator.comparing(part -> part.getKey().value()))
                .map(part -> new SplitProposer.TenantPart(
                        tenants.get(part.getKey()),
                        part.getValue(),
                        logins.groups(part.getKey()),
                        broker.loadSampler().busyLogins(part.getKey())))
                .toList();
        var operators = broker.splitCheck().operators();
        return new SplitProposer(
                        shard.number(),
                        parts,
                        request.measure(),
                        part -> operators.isReducedBy(part.tenant(), part.range()))
                .propose(part -> rejection(broker, logins, part));
    }

    private static Optional<String> rejection(ActiveBroker broker, ConsumerLogins logins, SplitProposal part) {
        var check = broker.splitCheck();
        var tenant = part.tenant();
        var range = part.range();
        if (range != null) {
            return check.obstacleOnceSpread(tenant, range).or(() -> check.crossingRoute(tenant, range));
        }
        var withSessions = logins.separatedFromSessionsBy(tenant);
        return withSessions.isEmpty()
                ? check.obstacle(tenant).or(() -> check.crossingRoute(tenant)).or(() -> check.leadingWildcard(tenant))
                : Optional.of(
                        "the logins " + SplitProposer.listed(withSessions.stream())
                                + " would lose their persistent MQTT sessions; end those sessions, or use 'quorummq shard split'");
    }
}
