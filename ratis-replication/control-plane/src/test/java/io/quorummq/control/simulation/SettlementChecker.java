/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.LayoutFormat;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.replication.identity.Member;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds what is still unfinished after the faults have ended. */
record SettlementChecker(SimulatedCluster cluster) {
    /** Returns a description of the first thing that has not settled. */
    Optional<String> unsettled() {
        var layout = cluster.checker.layout();
        var engines = cluster.checker.currentEngines();
        if (engines.size() < layout.shardCount()
                || layout.runningSplit().isPresent()
                || !layout.moves().isEmpty()) {
            return Optional.of(engines.size() + " shards are serving in the layout\n" + LayoutFormat.text(layout));
        }
        return Stream.of(
                        cluster.nodes.stream()
                                .filter(node -> !node.isLost())
                                .flatMap(node -> ofNode(node, layout).stream()),
                        IntStream.range(1, layout.shardCount())
                                .boxed()
                                .flatMap(shard -> ofShard(shard, layout).stream()),
                        engines.get(0).ownership().records().stream()
                                .flatMap(tenant -> ofTenant(tenant, layout, engines)),
                        engines.stream().flatMap(engine -> ofParts(engine, engines.get(0))),
                        engines.stream()
                                .filter(engine ->
                                        engine.revision() != engines.get(0).revision())
                                .map(engine -> "shard " + engine.shard() + " has revision " + engine.revision()))
                .flatMap(problems -> problems)
                .findFirst();
    }

    private Optional<String> ofNode(SimulatedNode node, Layout layout) {
        if (node.process()
                .filter(process -> process.layout.current().equals(layout))
                .isEmpty()) {
            return Optional.of(node + " does not have the layout");
        }
        var expected = IntStream.range(0, layout.shardCount())
                .filter(shard -> shard == 0 || layout.dataShard(shard).holders().contains(node.label()))
                .mapToObj(shard -> SimulatedNode.DATA.resolve("shard-" + shard + "/files"))
                .collect(Collectors.toSet());
        node.directories.keySet().stream()
                .filter(path -> path.toString().contains("abandoned-"))
                .forEach(expected::add);
        return expected.equals(node.directories.keySet())
                ? Optional.empty()
                : Optional.of(node + " has the directories " + node.directories.keySet() + " in the layout\n"
                        + LayoutFormat.text(layout));
    }

    private Optional<String> ofShard(int shard, Layout layout) {
        var members = cluster.group(shard).configuration().members().stream()
                .map(Member::label)
                .toList();
        var live = members.stream()
                .map(cluster::node)
                .filter(node -> !node.isLost())
                .toList();
        var wanted = layout.policy().copiesOn(cluster.nodes.size());
        // A node that has announced its shutdown is waited for much longer than a history lasts.
        var isHealed = live.size() >= Math.min(wanted, cluster.processes().size())
                || layout.policy().stopped().keySet().stream()
                        .anyMatch(node -> cluster.node(node).isLost());
        if (!members.equals(layout.dataShard(shard).holders()) || members.size() > wanted || !isHealed) {
            return Optional.of(
                    "shard " + shard + " has the members " + members + " in the layout\n" + LayoutFormat.text(layout));
        }
        var leaders = IntStream.range(0, layout.shardCount())
                .mapToObj(number -> cluster.group(number).leader().orElseThrow().node)
                .toList();
        return live.stream()
                .filter(node ->
                        Collections.frequency(leaders, leaders.get(shard)) - Collections.frequency(leaders, node) >= 2)
                .findAny()
                .map(node -> node + " could lead shard " + shard + "; the leaders are " + leaders);
    }

    /** Finds the tenants that are still closed, and the messages of deleted tenants. */
    private static Stream<String> ofParts(SimulatedEngine engine, SimulatedEngine first) {
        return Stream.concat(
                engine.ownership().deletionStages().entrySet().stream()
                        .filter(stage -> stage.getValue().isClosed())
                        .map(stage -> "shard " + engine.shard() + " keeps tenant " + stage.getKey() + " closed"),
                engine.messages().stream()
                        .filter(message -> first.ownership()
                                .find(message.tenant())
                                .filter(known -> known.createdMillis() == message.createdMillis())
                                .isEmpty())
                        .map(message -> "shard " + engine.shard() + " has " + message + " of a deleted tenant"));
    }

    private Stream<String> ofTenant(Tenant tenant, Layout layout, List<SimulatedEngine> engines) {
        return SafetyChecker.NAMES.stream().flatMap(name -> {
            var owner = engines.get(layout.shardOf(tenant.name(), name));
            if (owner.serving(tenant.name(), name)
                    .filter(known -> known.createdMillis() == tenant.createdMillis())
                    .isEmpty()) {
                return Stream.of(Invariant.ONE_OWNER + ": shard " + owner.shard() + " does not serve " + name + " of "
                        + tenant + "; it has " + owner.ownership().find(tenant.name()));
            }
            return cluster.checker.confirmedMessages().stream()
                    .filter(message -> message.tenant().equals(tenant.name())
                            && message.createdMillis() == tenant.createdMillis()
                            && message.name().equals(name))
                    .filter(message -> engines.stream()
                            .anyMatch(engine -> engine.messages().contains(message) != (engine == owner)))
                    .map(message -> message + " is not only on shard " + owner.shard());
        });
    }
}
