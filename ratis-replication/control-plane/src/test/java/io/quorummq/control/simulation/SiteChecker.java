/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.site.Promotion;
import io.quorummq.control.site.SiteState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** Checks {@link Invariant#COPY_KEPT} and {@link Invariant#ONE_PRIMARY}. */
final class SiteChecker {
    private final SimulatedSites sites;
    private final EventLoop loop;
    private final List<Confirmed> confirmed = new ArrayList<>();
    private final Set<Promotion> forced = new HashSet<>();

    private record Confirmed(String body, int generation, long millis) {}

    SiteChecker(SimulatedSites sites) {
        this.sites = sites;
        loop = sites.loop;
    }

    /** Sends a message to each site that serves, as clients with a failover URL do. */
    void send() {
        var newest = new TreeMap<UUID, SimulatedSiteNode>();
        sites.serving()
                .forEach(node -> newest.merge(
                        node.site.cluster(),
                        node,
                        (one, other) -> one.state.generation() > other.state.generation() ? one : other));
        var oldest = newest.values().stream()
                .mapToInt(node -> node.state.generation())
                .min()
                .orElse(0);
        loop.require(
                newest.size() < 2 || forced.stream().anyMatch(promotion -> promotion.generation() >= oldest),
                Invariant.ONE_PRIMARY,
                () -> newest.values() + " both serve");
        for (var node : newest.values()) {
            var generation = node.state.generation();
            var held = new HashSet<>(node.member.log);
            confirmed.forEach(message -> loop.require(
                    message.generation() >= generation || held.contains(message.body()) || isStatedLost(message),
                    Invariant.COPY_KEPT,
                    () -> node + " serves without " + message));
            var message = new Confirmed(
                    "m" + confirmed.size(), generation, loop.instant().toEpochMilli());
            sites.append(node, message.body());
            confirmed.add(message);
        }
    }

    private boolean isStatedLost(Confirmed message) {
        return forced.stream()
                .anyMatch(promotion ->
                        promotion.generation() >= message.generation() && message.millis() >= promotion.untilMillis());
    }

    /** Is called after each change of a node's files. Even a stated loss stays on a disk until the operator deletes it. */
    void changed(SiteState state) {
        if (state.role().isPromoted()
                && state.promotion() != null
                && state.promotion().seal() == null) {
            forced.add(state.promotion());
        }
        loop.require(hasEverything(), Invariant.COPY_KEPT, () -> "a confirmed message has no intact copy");
    }

    boolean hasEverything() {
        var held = new HashSet<String>();
        sites.nodes.stream()
                .flatMap(SimulatedSiteNode::data)
                .filter(data -> !data.isDamaged)
                .forEach(data -> held.addAll(data.log));
        return confirmed.stream().allMatch(message -> held.contains(message.body()));
    }
}
