/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.protocol.AdminRequests.ConfigDiffRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ConfigReport;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Futures;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Sends the requests of a configuration change from shard 0's leader to all nodes and to the leaders of all shards. */
record ConfigBroadcast(String self, Shards shards, ReplicatedLayout layout, PeerClient peers, Scheduler scheduler) {

    /** A request to a shard is repeated for about as long as a failover takes. */
    private static final int SHARD_ATTEMPTS_MAX = 20;

    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    /** Matches the settings that can delete messages. */
    private static final Pattern DESTRUCTIVE =
            Pattern.compile("config-delete-(queues|addresses)|purge-on-no-consumers|ring-size");

    /**
     * Validates a whole document on every node. A node that does not respond causes only a warning, because permissions
     * must be revocable while a node is down.
     *
     * @param origin the node on which the command runs
     */
    CompletableFuture<List<ConfigReport>> checkOnNodes(String text, String origin) {
        var request = Call.of(NodeValidator.CHECK, new ConfigDiffRequest(text, origin));
        var nodes = shards.metadata().members();
        var responses = nodes.stream()
                .map(node -> call(node, request).exceptionally(failure -> unchecked(node, failure)))
                .toList();
        return Futures.allOf(responses).thenApply(reports -> {
            var byNode = new LinkedHashMap<String, ConfigReport>();
            IntStream.range(0, nodes.size())
                    .forEach(i -> byNode.put(nodes.get(i).label(), reports.get(i)));
            return byNode.containsKey(self)
                    ? reports.stream().map(report -> naming(report, byNode)).toList()
                    : List.of(ConfigReport.ofFaults(List.of("node " + self + " is no longer the leader; try again")));
        });
    }

    private ConfigReport unchecked(Member node, Throwable failure) {
        return node.label().equals(self)
                ? ConfigReport.ofFaults(List.of("failed to validate the settings: " + reason(failure)))
                : ConfigReport.ofWarning("node " + node.label() + " did not validate the settings: " + reason(failure));
    }

    /** Adds the names of the nodes to each fault that only some of them report. */
    private static ConfigReport naming(ConfigReport report, Map<String, ConfigReport> byNode) {
        var faults = report.faults().stream()
                .map(fault -> {
                    var labels = byNode.entrySet().stream()
                            .filter(node -> node.getValue().faults().contains(fault))
                            .map(Map.Entry::getKey)
                            .toList();
                    return labels.size() == byNode.size() ? fault : fault + " (on " + String.join(", ", labels) + ")";
                })
                .toList();
        return new ConfigReport(report.revision(), List.of(), faults, report.risks(), report.warnings());
    }

    /** Asks every shard what the live settings would do to its queues. */
    CompletableFuture<List<ConfigReport>> previewOnShards(String xml) {
        var request = Call.of(ShardDeployer.PREVIEW, new ShardDeployer.SettingsRequest(xml));
        return onShards(request, (shard, reason) -> {
            var unknown = "shard " + shard + " did not check its queues (" + reason + ")";
            return DESTRUCTIVE.matcher(xml).find()
                    ? new ConfigReport(
                            0, List.of(), List.of(), List.of(unknown + ", and may delete messages"), List.of())
                    : ConfigReport.ofWarning(unknown);
        });
    }

    /** Deploys a committed revision on every shard, and waits until the nodes know it. The future never fails. */
    CompletableFuture<List<ConfigReport>> deploy(ConfigRevision revision) {
        var await = Call.of(NodeValidator.AWAIT, new NodeValidator.AwaitRequest(revision.number()));
        var known = CompletableFuture.allOf(shards.metadata().members().stream()
                        .map(node -> call(node, await))
                        .toArray(CompletableFuture[]::new))
                .exceptionally(unreachable -> null);
        var request = Call.of(ShardDeployer.DEPLOY, new ShardDeployer.SettingsRequest(revision.text()));
        var deployed = onShards(
                request,
                (shard, reason) -> ConfigReport.ofFaults(List.of("shard " + shard + " has not confirmed the change ("
                        + reason + "); it uses the revision as soon as it has a leader")));
        return known.thenCompose(done -> deployed);
    }

    private CompletableFuture<ConfigReport> call(Member node, Call<ConfigReport> request) {
        return node.label().equals(self) ? shards.execute(0, request) : request.sendTo(peers, node.peerAddress());
    }

    private CompletableFuture<List<ConfigReport>> onShards(
            Call<ConfigReport> request, BiFunction<Integer, String, ConfigReport> unavailable) {
        return Futures.allOf(IntStream.range(0, layout.current().shardCount())
                .mapToObj(shard -> scheduler
                        .orTimeout(onShard(shard, request), request.timeout())
                        .exceptionally(failure -> unavailable.apply(shard, reason(failure))))
                .toList());
    }

    /** Counts attempts instead of time, because a call to a leader that hangs fails only after its successor's election. */
    private CompletableFuture<ConfigReport> onShard(int shard, Call<ConfigReport> request) {
        var failures = new AtomicInteger();
        return scheduler.retry(
                () -> shards.execute(shard, request),
                RETRY_DELAY,
                failure -> !(failure instanceof TimeoutException) && failures.incrementAndGet() < SHARD_ATTEMPTS_MAX);
    }

    private static String reason(Throwable failure) {
        return Objects.requireNonNullElse(FutureFailure.cause(failure).getMessage(), "no response in time");
    }
}
