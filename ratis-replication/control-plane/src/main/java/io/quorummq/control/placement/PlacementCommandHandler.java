/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.PlacementPolicy;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.CopiesRequest;
import io.quorummq.control.protocol.AdminRequests.DrainRequest;
import io.quorummq.control.protocol.AdminRequests.MaintenanceRequest;
import io.quorummq.control.protocol.AdminRequests.ZoneRequest;
import io.quorummq.control.protocol.AutoSplitStatus;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Empty;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.CommandContext;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.LineSanitizer;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the commands with which operators and stopping nodes instruct the planner. */
public record PlacementCommandHandler(
        Shard metadata,
        ReplicatedLayout layout,
        PlacementCoordinator coordinator,
        Function<Layout, AutoSplitStatus> autoSplit)
        implements NodeService {
    static final CommandType<StopRequest, Empty> STOPPING = CommandType.writing(
            "node-stopping", Target.METADATA_LEADER, StopRequest.class, Empty.class, Duration.ofSeconds(2));

    private static final Logger LOG = LoggerFactory.getLogger(PlacementCommandHandler.class);

    private static final Duration MAINTENANCE_MAX = Duration.ofDays(7);
    private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final int SHOWN_CHARACTERS_MAX = 80;

    /** Names a node that is stopping, and the ID of its process. */
    record StopRequest(String node, UUID process) {}

    /** Turns a request into a change of the policy, or rejects it. */
    private interface PolicyChange<Q> {
        UnaryOperator<PlacementPolicy> of(Q request) throws PeerRejectedException;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(
                CommandHandler.of(AdminCommands.PLAN, (request, context) -> status()),
                changing(AdminCommands.COPIES, PlacementCommandHandler::copies),
                changing(AdminCommands.ZONE, this::zone),
                changing(AdminCommands.DRAIN, this::drain),
                changing(AdminCommands.MAINTENANCE, this::maintenance),
                changing(
                        AdminCommands.AUTO_SPLIT,
                        request -> policy ->
                                policy.withAutoSplit(policy.autoSplit().turned(!request.cancel()))),
                CommandHandler.of(STOPPING, this::recordStop));
    }

    private CompletableFuture<Empty> recordStop(StopRequest request, CommandContext context)
            throws PeerRejectedException {
        var node = metadata.requireMember(request.node()).label();
        return layout.update(
                        context.files(),
                        now -> now.withPolicy(policy -> policy.withStopped(node, Optional.of(request.process()))))
                .thenApply(stored -> Empty.INSTANCE);
    }

    private <Q extends Record> CommandHandler<Q, PlacementStatus> changing(
            CommandType<Q, PlacementStatus> type, PolicyChange<Q> handler) {
        return CommandHandler.of(type, (request, context) -> {
            var change = handler.of(request);
            return layout.update(context.files(), now -> now.withPolicy(change)).thenCompose(stored -> {
                LOG.info(
                        "Executed 'cluster {}' with {}",
                        type.name(),
                        LineSanitizer.of(
                                new TreeMap<>(context.request().arguments()).toString(), 3 * SHOWN_CHARACTERS_MAX));
                return status();
            });
        });
    }

    private CompletableFuture<PlacementStatus> status() {
        return coordinator
                .assess()
                .thenApply(assessed -> assessed.status()
                        .withAutoSplit(autoSplit.apply(assessed.survey().layout())));
    }

    private static UnaryOperator<PlacementPolicy> copies(CopiesRequest request) throws PeerRejectedException {
        var text = request.count();
        if (text.equals(CopiesRequest.ALL)) {
            return policy -> policy.withCopies(PlacementStatus.ALL_NODES);
        }
        var count = text.matches("[0-9]{1,2}") ? Integer.parseInt(text) : 0;
        if (count < PlacementPolicy.COPIES_MIN || count > ClusterConfiguration.NODES_MAX) {
            throw invalid(
                    "copies", text, PlacementPolicy.COPIES_MIN + " to " + ClusterConfiguration.NODES_MAX + ", or all");
        }
        return policy -> policy.withCopies(count);
    }

    private UnaryOperator<PlacementPolicy> zone(ZoneRequest request) throws PeerRejectedException {
        var node = metadata.requireMember(request.node()).label();
        var zone = checkedZone(request.name());
        return policy -> policy.withZone(node, zone);
    }

    static Optional<String> checkedZone(@Nullable String zone) throws PeerRejectedException {
        if (zone != null && !ZONE.matcher(zone).matches()) {
            throw invalid("zone", zone, "1 to 63 letters, digits, '.', '_' and '-', starting with a letter or digit");
        }
        return Optional.ofNullable(zone);
    }

    private UnaryOperator<PlacementPolicy> drain(DrainRequest request) throws PeerRejectedException {
        var node = metadata.requireMember(request.node()).label();
        if (request.cancel()) {
            return policy -> policy.withDraining(node, false);
        }
        var nodes = metadata.members();
        var hasDataShards = layout.current().shardCount() > 1;
        return policy -> {
            var changed = policy.withDraining(node, true);
            var left = nodes.stream()
                    .filter(member -> !changed.draining().contains(member.label()))
                    .count();
            var needed = hasDataShards ? Math.max(PlacementPolicy.COPIES_MIN, policy.copies()) : 1;
            if (left < needed) {
                throw new CompletionException(new PeerRejectedException("cannot drain node " + node
                        + ": the number of nodes left for its replicas would be " + left + "; allowed: at least "
                        + needed + ". Add a node first"));
            }
            return changed;
        };
    }

    private UnaryOperator<PlacementPolicy> maintenance(MaintenanceRequest request) throws PeerRejectedException {
        var seconds = request.seconds();
        if (seconds < 0 || seconds > MAINTENANCE_MAX.toSeconds()) {
            throw invalid(
                    "the duration of the maintenance", seconds + " s", "at most " + MAINTENANCE_MAX.toDays() + " days");
        }
        var end = seconds == 0 ? 0 : metadata.clock().millis() + TimeUnit.SECONDS.toMillis(seconds);
        return policy -> policy.withMaintenanceEnd(end);
    }

    private static PeerRejectedException invalid(String parameter, String value, String allowed) {
        return new PeerRejectedException(
                parameter + " is '" + LineSanitizer.of(value, SHOWN_CHARACTERS_MAX) + "'; allowed: " + allowed);
    }
}
