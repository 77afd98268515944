/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.site.Promotion;
import io.quorummq.control.site.Site;
import io.quorummq.control.site.SiteClient;
import io.quorummq.control.site.SiteRole;
import io.quorummq.control.site.SiteState;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Two paired sites and their network. A cluster is reduced to one log, which a majority with an intact replica extends. */
final class SimulatedSites {
    private static final IOException REFUSED = new IOException("connection refused");

    final EventLoop loop;
    final List<SimulatedSiteNode> nodes = new ArrayList<>();
    final SiteChecker checker;
    long cutUntil;
    double faultRate;
    private final Map<Promotion, SiteData.Cluster> clusters = new HashMap<>();

    SimulatedSites(EventLoop loop) {
        this.loop = loop;
        checker = new SiteChecker(this);
        var pairing = loop.newId();
        var first = siteOf(loop.newId(), loop.chance(0.6) ? Set.of("a1") : Set.of("a1", "a2", "a3"));
        var second = siteOf(loop.newId(), loop.chance(0.6) ? Set.of("b1") : Set.of("b1", "b2", "b3"));
        var cluster = new SiteData.Cluster(0, first.nodes().keySet(), List.of(SiteData.UNSEAL));
        first.nodes()
                .keySet()
                .forEach(label -> nodes.add(
                        new SimulatedSiteNode(this, label, first, SiteState.of(pairing, second, SiteRole.PRIMARY, 0))));
        nodes.forEach(node -> node.member = new SiteData(cluster, cluster.log));
        second.nodes()
                .keySet()
                .forEach(label -> nodes.add(
                        new SimulatedSiteNode(this, label, second, SiteState.of(pairing, first, SiteRole.STANDBY, 0))));
    }

    static Site siteOf(UUID cluster, Set<String> labels) {
        return new Site(
                cluster,
                labels.stream().collect(Collectors.toMap(label -> label, label -> new NodeAddress(label, 7000))));
    }

    SiteData.Cluster clusterOf(Promotion promotion, List<String> log) {
        var cluster = clusters.computeIfAbsent(
                promotion,
                first -> new SiteData.Cluster(
                        promotion.generation(), promotion.members().keySet(), log));
        loop.require(
                Collections.indexOfSubList(cluster.log, log) == 0,
                Invariant.COPY_KEPT,
                () -> "the nodes of " + promotion + " have different files");
        return cluster;
    }

    /** Returns whether the node's cluster has a leader, which then brings the running members up to date and repairs them. */
    private boolean replicate(SimulatedSiteNode node) {
        if (!node.runsAsPrimary()) {
            return false;
        }
        var cluster = node.member.cluster;
        var running = nodes.stream()
                .filter(other -> other.runsAsPrimary() && other.member.cluster == cluster)
                .map(other -> other.member)
                .toList();
        if (running.size() <= cluster.members.size() / 2
                || running.stream().noneMatch(member -> !member.isDamaged && member.log.size() == cluster.log.size())) {
            return false;
        }
        for (var member : running) {
            member.log = cluster.log;
            member.isDamaged = false;
        }
        return true;
    }

    boolean serves(SimulatedSiteNode node) {
        return replicate(node) && SiteData.sealOf(node.member.log) == null;
    }

    List<SimulatedSiteNode> serving() {
        return nodes.stream().filter(this::serves).toList();
    }

    void append(SimulatedSiteNode node, String entry) {
        node.member.log = SiteData.with(node.member.log, entry);
        node.member.cluster.log = node.member.log;
        replicate(node);
    }

    boolean seal(SimulatedSiteNode node, @Nullable String id) {
        if (!replicate(node) || node.isUnpaired()) {
            return false;
        }
        var isDone = Objects.equals(id, SiteData.sealOf(node.member.log));
        if (!isDone) {
            if (id != null && SiteData.sealOf(node.member.log) == null) {
                node.member.cluster.sealedMillis = loop.instant().toEpochMilli();
            }
            loop.trace(node + " writes the seal " + id);
            append(node, id == null ? SiteData.UNSEAL : SiteData.SEAL + id);
        }
        return isDone;
    }

    Optional<SiteData.Cluster> sourceOf(SimulatedSiteNode standby) {
        return nodes.stream()
                .filter(node -> !node.isAt(standby) && isLinked(node, standby) && replicate(node) && !node.isUnpaired())
                .map(node -> node.member.cluster)
                .findFirst();
    }

    private boolean isLinked(SimulatedSiteNode one, SimulatedSiteNode other) {
        return one.isAt(other) || loop.now() >= cutUntil;
    }

    SiteClient clientOf(SimulatedSiteNode from, SimulatedScheduler caller) {
        PeerClient calls = (address, service, request, limit) -> {
            if (!caller.isAlive()) {
                throw new CancellationException("the process has ended");
            }
            var response = caller.orTimeout(new CompletableFuture<byte[]>(), limit);
            var to = nodes.stream()
                    .filter(node -> node.label.equals(address.host()))
                    .findAny()
                    .orElseThrow();
            transmit(
                    from,
                    to,
                    () -> BackgroundTasks.whenDone(
                            deliver(to, service, request),
                            (bytes, failure) -> transmit(
                                    to,
                                    from,
                                    () -> caller.runWhenResumed(() -> {
                                        if (failure == null) {
                                            response.complete(bytes);
                                        } else {
                                            response.completeExceptionally(failure);
                                        }
                                    }))));
            return response;
        };
        return new SiteClient(calls, caller, () -> {});
    }

    private void transmit(SimulatedSiteNode from, SimulatedSiteNode to, Runnable arrival) {
        if (isLinked(from, to) && !loop.chance(faultRate)) {
            loop.after(loop.chance(3 * faultRate) ? loop.millis(10, 2500) : loop.millis(0.2, 60), arrival);
        }
    }

    private static CompletableFuture<byte[]> deliver(SimulatedSiteNode to, String name, byte[] request) {
        return Stream.ofNullable(to.process)
                .flatMap(process -> process.services.stream())
                .filter(service -> service.name().equals(name))
                .findAny()
                .map(service -> service.call(request))
                .orElseGet(() -> CompletableFuture.failedFuture(REFUSED));
    }
}
