/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.PlacementPolicy;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.AutoSplitStatus;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.Json;
import io.quorummq.control.protocol.PlacementStatus;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.LineSanitizer;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the commands with which operators and stopping nodes instruct the planner. */
public record PlacementCommandHandler(
        Shard metadata,
        ReplicatedLayout layout,
        FeatureLevel level,
        PlacementCoordinator coordinator,
        Function<Layout, AutoSplitStatus> autoSplit) {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementCommandHandler.class);
    private static final String STOPPING = "node-stopping";
    private static final String PROCESS = "process";
    private static final Duration STOPPING_MAX = Duration.ofSeconds(2);
    private static final Duration MAINTENANCE_MAX = Duration.ofDays(7);
    private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final int SHOWN_CHARACTERS_MAX = 80;

    /** Turns a request into a change of the policy, or rejects it. */
    private interface PolicyChange {
        UnaryOperator<PlacementPolicy> of(ClusterRequest request) throws PeerRejectedException;
    }

    /** Registers the commands on shard 0. */
    public void register() {
        metadata.commands().onLeader(ClusterRequest.PLAN, (request, serving) -> {
            requireLevel(level);
            return status();
        });
        register(ClusterRequest.COPIES, PlacementCommandHandler::copies);
        register(ClusterRequest.ZONE, this::zone);
        register(ClusterRequest.DRAIN, this::drain);
        register(ClusterRequest.MAINTENANCE, this::maintenance);
        register(ClusterRequest.AUTO_SPLIT, request -> {
            var isOn = !request.arguments().containsKey(ClusterRequest.CANCEL);
            return policy -> policy.withAutoSplit(policy.autoSplit().turned(isOn));
        });
        metadata.commands().onLeader(STOPPING, (request, serving) -> {
            var node = nodeIn(request);
            var process = Optional.of(UUID.fromString(request.argument(PROCESS)));
            return layout.update(serving.files(), now -> now.withPolicy(policy -> policy.withStopped(node, process)))
                    .thenApply(stored -> Json.bytes(Map.of()));
        });
    }

    private void register(String command, PolicyChange handler) {
        metadata.commands().onLeader(command, (request, serving) -> {
            requireLevel(level);
            var change = handler.of(request);
            return layout.update(serving.files(), now -> now.withPolicy(change)).thenCompose(stored -> {
                LOG.info(
                        "Executed 'cluster {}' with {}",
                        command,
                        LineSanitizer.of(new TreeMap<>(request.arguments()).toString(), 3 * SHOWN_CHARACTERS_MAX));
                return status();
            });
        });
    }

    private CompletableFuture<byte[]> status() {
        return coordinator
                .assess()
                .thenApply(assessed -> assessed.status()
                        .withAutoSplit(autoSplit.apply(assessed.survey().layout()))
                        .bytes());
    }

    static void requireLevel(FeatureLevel level) throws PeerRejectedException {
        if (!level.allows(FeatureLevel.PLACEMENT)) {
            throw new PeerRejectedException("the placement of replicas needs feature level " + FeatureLevel.PLACEMENT
                    + ": upgrade all nodes first, and see 'quorummq cluster status'");
        }
    }

    private String nodeIn(ClusterRequest request) throws PeerRejectedException {
        return metadata.requireMember(request.argument(ClusterRequest.NODE)).label();
    }

    private static UnaryOperator<PlacementPolicy> copies(ClusterRequest request) throws PeerRejectedException {
        var text = request.argument(ClusterRequest.COUNT);
        if (text.equals(ClusterRequest.ALL)) {
            return policy -> policy.withCopies(PlacementStatus.ALL_NODES);
        }
        var count = text.matches("[0-9]{1,2}") ? Integer.parseInt(text) : 0;
        if (count < PlacementPolicy.COPIES_MIN || count > ClusterConfiguration.NODES_MAX) {
            throw invalid(
                    "copies", text, PlacementPolicy.COPIES_MIN + " to " + ClusterConfiguration.NODES_MAX + ", or all");
        }
        return policy -> policy.withCopies(count);
    }

    private UnaryOperator<PlacementPolicy> zone(ClusterRequest request) throws PeerRejectedException {
        var node = nodeIn(request);
        var zone = zoneIn(request, ClusterRequest.NAME);
        return policy -> policy.withZone(node, zone);
    }

    static Optional<String> zoneIn(ClusterRequest request, String argument) throws PeerRejectedException {
        var zone = request.arguments().get(argument);
        if (zone != null && !ZONE.matcher(zone).matches()) {
            throw invalid("zone", zone, "1 to 63 letters, digits, '.', '_' and '-', starting with a letter or digit");
        }
        return Optional.ofNullable(zone);
    }

    private UnaryOperator<PlacementPolicy> drain(ClusterRequest request) throws PeerRejectedException {
        var node = nodeIn(request);
        if (request.arguments().containsKey(ClusterRequest.CANCEL)) {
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

    private UnaryOperator<PlacementPolicy> maintenance(ClusterRequest request) throws PeerRejectedException {
        var text = request.argument(ClusterRequest.SECONDS);
        var seconds = text.matches("[0-9]{1,9}") ? Long.parseLong(text) : -1;
        if (seconds < 0 || seconds > MAINTENANCE_MAX.toSeconds()) {
            throw invalid(
                    "the duration of the maintenance", text + " s", "at most " + MAINTENANCE_MAX.toDays() + " days");
        }
        var end = seconds == 0 ? 0 : metadata.clock().millis() + TimeUnit.SECONDS.toMillis(seconds);
        return policy -> policy.withMaintenanceEnd(end);
    }

    private static PeerRejectedException invalid(String parameter, String value, String allowed) {
        return new PeerRejectedException(
                parameter + " is '" + LineSanitizer.of(value, SHOWN_CHARACTERS_MAX) + "'; allowed: " + allowed);
    }

    /** Tells the planner that this node is stopping, if its replicas could otherwise be rebuilt. Blocks for a moment. */
    public void announceStop(String self, NodeReporter reporter) {
        var now = layout.current();
        var nodes = metadata.members().size();
        if (now.replicaCountOn(self) == 0 || now.policy().copiesOn(nodes) == nodes) {
            return;
        }
        var request = ClusterRequest.of(STOPPING)
                .with(ClusterRequest.NODE, self)
                .with(PROCESS, reporter.process().toString());
        try {
            metadata.commands().execute(request).get(STOPPING_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("Failed to announce this node's shutdown, so it will count as failed: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
