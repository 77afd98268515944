/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.StatusRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.PluginListing;
import io.quorummq.control.protocol.PluginListing.NodePlugins;
import io.quorummq.control.protocol.PluginListing.PluginEntry;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.core.LogLimiter;
import io.quorummq.core.plugin.LoadedPlugin;
import io.quorummq.core.plugin.PluginStatistics;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Futures;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.replication.peer.NodeAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;

/** Reports the node's plugins in the metrics, the status and a command, and compares them with those of the other nodes. */
final class PluginService implements NodeService {
    private static final Duration COMPARISON_PERIOD = Duration.ofSeconds(5);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

    private final NodeResources node;
    private final List<LoadedPlugin> plugins;
    private final MeterRegistry registry;
    private final LogLimiter comparisons = new LogLimiter(COMPARISON_PERIOD, System::nanoTime);
    private volatile List<String> differingNodes = List.of();

    PluginService(NodeResources node, List<LoadedPlugin> plugins, MeterRegistry registry) {
        this.node = node;
        this.plugins = plugins;
        this.registry = registry;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.of(
                AdminCommands.PLUGINS,
                (request, context) -> request.isOwn()
                        ? CompletableFuture.completedFuture(new PluginListing(List.of(own())))
                        : listAll()));
    }

    private NodePlugins own() {
        return new NodePlugins(
                node.self(), plugins.stream().map(PluginService::entryOf).toList(), "");
    }

    private static PluginEntry entryOf(LoadedPlugin plugin) {
        var counts = plugin.statistics();
        var type = plugin.isPolicy() ? plugin.isListener() ? "policy+listener" : "policy" : "listener";
        return new PluginEntry(
                plugin.name(),
                plugin.className(),
                plugin.isArtemis() ? PluginEntry.ARTEMIS : type,
                plugin.origin().version(),
                plugin.origin().checksum(),
                plugin.settingsChecksum(),
                counts.calls(),
                counts.rejections(),
                counts.errors(),
                counts.droppedEvents(),
                counts.seconds(),
                plugin.ruleCalls().entrySet().stream()
                        .map(rule -> new PluginListing.RuleCalls(
                                rule.getKey(), rule.getValue().sum()))
                        .toList());
    }

    private CompletableFuture<PluginListing> listAll() {
        var nodes = new TreeMap<String, CompletableFuture<NodePlugins>>();
        nodes.put(node.self(), CompletableFuture.completedFuture(own()));
        ClusterConfiguration.read(node.home().cluster())
                .others()
                .forEach((label, address) -> nodes.put(label, ask(label, address)));
        return Futures.allOf(List.copyOf(nodes.values())).thenApply(PluginListing::new);
    }

    private CompletableFuture<NodePlugins> ask(String label, NodeAddress address) {
        return Call.of(AdminCommands.PLUGINS, new StatusRequest(true))
                .withTimeout(ANSWER_MAX)
                .sendTo(node.peers(), address)
                .thenApply(listing -> listing.nodes().get(0))
                .exceptionally(failure -> new NodePlugins(
                        label,
                        List.of(),
                        "does not answer: " + FutureFailure.cause(failure).getMessage()));
    }

    /** A node without plugins asks nobody. If another one has any, that one reports the difference. */
    @Override
    public List<PeriodicTask> periodicTasks() {
        return plugins.isEmpty() ? List.of() : List.of(new PeriodicTask("check the plugins", this::check));
    }

    private void check() {
        plugins.forEach(plugin -> plugin.statistics().sample());
        if (comparisons.allows()) {
            BackgroundTasks.logFailure(
                    listAll()
                            .thenAccept(listing -> differingNodes = listing.nodes().stream()
                                    .filter(own()::differsFrom)
                                    .map(NodePlugins::node)
                                    .toList()),
                    "comparing the plugins of the nodes");
        }
    }

    @Override
    public List<String> warnings() {
        var warnings = new ArrayList<String>();
        for (var plugin : plugins) {
            plugin.statistics()
                    .problems()
                    .forEach(problem -> warnings.add(node.self() + ": plugin " + plugin.name() + " " + problem));
        }
        var differing = differingNodes;
        if (!differing.isEmpty()) {
            warnings.add(node.self() + ": its plugins differ from those of " + String.join(", ", differing)
                    + "; see 'quorummq plugins'");
        }
        return warnings;
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        for (var plugin : plugins) {
            if (!plugin.isArtemis()) {
                count(
                        plugin,
                        "quorummq.plugin.calls",
                        "Messages that a policy has checked, and events that a listener has handled",
                        PluginStatistics::calls);
                count(
                        plugin,
                        "quorummq.plugin.rejections",
                        "Messages that a policy has rejected",
                        PluginStatistics::rejections);
                count(plugin, "quorummq.plugin.errors", "Calls of a plugin that have failed", PluginStatistics::errors);
                count(
                        plugin,
                        "quorummq.plugin.dropped.events",
                        "Events that a listener has missed",
                        PluginStatistics::droppedEvents);
                count(
                        plugin,
                        "quorummq.plugin.time.seconds",
                        "Time spent in the calls of a plugin",
                        PluginStatistics::seconds);
                Gauge.builder(
                                "quorummq.plugin.slow",
                                plugin.statistics(),
                                counts -> counts.slowness().isPresent() ? 1 : 0)
                        .description(
                                "1 if a policy blocks a send, or has taken more than 10 ms per message in the last minute")
                        .tag("plugin", plugin.name())
                        .register(meters);
            }
        }
    }

    private void count(LoadedPlugin plugin, String name, String description, ToDoubleFunction<PluginStatistics> value) {
        FunctionCounter.builder(name, plugin.statistics(), value)
                .description(description)
                .tag("plugin", plugin.name())
                .register(registry);
    }

    /** A plugin can create a counter at any time. Registering one again has no effect. */
    @Override
    public void beforeScrape() {
        for (var plugin : plugins) {
            plugin.ruleCalls()
                    .forEach(
                            (key, count) -> FunctionCounter.builder("quorummq.plugin.rule.calls", count, LongAdder::sum)
                                    .description(
                                            "Messages to which a rule of a plugin, such as a key of JsonSchemaPolicy, has been applied")
                                    .tags("plugin", plugin.name(), "rule", key)
                                    .register(registry));
            plugin.counters()
                    .forEach((name, count) -> FunctionCounter.builder("quorummq.plugin.custom", count, LongAdder::sum)
                            .description("A counter that a plugin defines")
                            .tags("plugin", plugin.name(), "name", name)
                            .register(registry));
        }
    }
}
