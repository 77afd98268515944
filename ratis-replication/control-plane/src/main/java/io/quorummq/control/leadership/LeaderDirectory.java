/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.leadership;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.layout.MemberListFormat;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.shard.ReportedLeader;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leaders of the data shards for a node that has no replica of them. Each node keeps a call open to every other
 * node, which responds as soon as one of its replicas knows another leader. The highest term wins.
 */
public final class LeaderDirectory {
    private static final String COMMAND = "shard-leaders";
    private static final String KNOWN = "known";
    private static final String NO_LEADER = "-";

    /** Raft does not announce the loss of a leader, so a response is also sent after this time. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(2);

    private static final Duration RESPONSE_MAX = Duration.ofSeconds(5);

    private final String self;
    private final Shards shards;
    private final BooleanSupplier isActive;
    private final PeerClient peers;
    private final LongSupplier nanoTicker;
    private final Set<Runnable> waiting = ConcurrentHashMap.newKeySet();
    private final Map<Member, Source> sources = new HashMap<>();

    /** Another node and its last response. */
    private static final class Source {
        private String text = "";
        private Map<Integer, ReportedLeader> leaders = Map.of();
        private boolean isAsked;
        private boolean hasFailed;
        private long respondedAt;
    }

    /**
     * Creates the directory and registers its command on shard 0.
     *
     * @param isActive tells whether this node takes part in its cluster
     */
    public LeaderDirectory(
            String self, Shards shards, BooleanSupplier isActive, PeerClient peers, LongSupplier nanoTicker) {
        this.self = self;
        this.shards = shards;
        this.isActive = isActive;
        this.peers = peers;
        this.nanoTicker = nanoTicker;
        shards.metadata().commands().onReplica(COMMAND, request -> respond(request.argument(KNOWN)));
        shards.forEachCurrentAndFuture(shard -> {
            if (shard.number() > 0) {
                wakeAtNextChange(shard);
                publish(shard);
            }
        });
    }

    private void wakeAtNextChange(Shard shard) {
        BackgroundTasks.whenDone(shard.nextChange(), (changed, failure) -> {
            wakeAtNextChange(shard);
            waiting.forEach(Runnable::run);
        });
    }

    private CompletableFuture<byte[]> respond(String known) {
        var changed = new CompletableFuture<Boolean>();
        Runnable wake = () -> changed.complete(true);
        waiting.add(wake);
        BackgroundTasks.whenDone(changed, (isChanged, failure) -> waiting.remove(wake));
        if (!ownLeaders().equals(known)) {
            changed.complete(true);
        }
        return changed.completeOnTimeout(false, WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(isChanged -> ownLeaders().getBytes(UTF_8));
    }

    /** Returns a line with the shard, the term and the leader for each voting replica on this node. */
    private String ownLeaders() {
        var text = new StringBuilder();
        for (var shard : shards.dataShards()) {
            shard.voterView().ifPresent(view -> {
                var leader = view.leads()
                        ? shard.members().stream()
                                .filter(member -> member.label().equals(self))
                                .findAny()
                        : view.otherLeader();
                text.append(shard.name() + " " + view.term() + " ")
                        .append(leader.map(List::of).map(MemberListFormat::text).orElse(NO_LEADER))
                        .append('\n');
            });
        }
        return text.toString();
    }

    private static Map<Integer, ReportedLeader> parse(String text) {
        return text.lines()
                .map(line -> line.split(" ", 3))
                .collect(Collectors.toMap(
                        words -> Integer.valueOf(words[0]),
                        words -> new ReportedLeader(
                                Long.parseLong(words[1]),
                                Optional.of(words[2])
                                        .filter(word -> !word.equals(NO_LEADER))
                                        .map(word ->
                                                MemberListFormat.parse(word).get(0)))));
    }

    /** Calls the nodes that are new or did not respond. Must be called periodically. */
    public synchronized void check() {
        var nodes = shards.metadata().members();
        if (!isActive.getAsBoolean() || shards.dataShards().isEmpty()) {
            sources.clear();
        } else if (!nodes.isEmpty()) {
            // The nodes stay as they are while the replica of shard 0 is closed for a snapshot transfer.
            sources.keySet().retainAll(nodes);
            nodes.stream()
                    .filter(node -> !node.label().equals(self) && !sources.containsKey(node))
                    .forEach(node -> {
                        var source = new Source();
                        source.respondedAt = nanoTicker.getAsLong();
                        sources.put(node, source);
                    });
        }
        Map.copyOf(sources).forEach(this::ask);
        shards.dataShards().forEach(this::publish);
    }

    private void ask(Member node, Source source) {
        if (!source.isAsked && isActive.getAsBoolean()) {
            source.isAsked = true;
            var request = ClusterRequest.of(COMMAND).with(KNOWN, source.text);
            BackgroundTasks.whenDone(
                    peers.call(node.peerAddress(), ClusterRequest.SERVICE, request.bytes(), RESPONSE_MAX),
                    (response, failure) -> onResponse(node, source, failure == null ? response : null));
        }
    }

    private synchronized void onResponse(Member node, Source source, byte @Nullable [] response) {
        source.isAsked = false;
        source.hasFailed = response == null;
        source.text = response == null ? "" : new String(response, UTF_8);
        source.leaders = parse(source.text);
        shards.dataShards().forEach(this::publish);
        if (response != null && sources.get(node) == source) {
            source.respondedAt = nanoTicker.getAsLong();
            ask(node, source);
        }
    }

    private synchronized void publish(Shard shard) {
        shard.report(sources.values().stream()
                .flatMap(source -> Stream.ofNullable(source.leaders.get(shard.number())))
                .map(report -> new ReportedLeader(
                        report.term(),
                        report.leader().filter(leader -> !leader.label().equals(self))))
                .max(Comparator.comparingLong(ReportedLeader::term)
                        .thenComparing(report -> report.leader().isPresent()))
                .orElse(ReportedLeader.UNKNOWN));
    }

    /** Returns the nodes whose last call failed, each with the time since its last response. */
    public synchronized List<ReplicaLag> unreachableNodes() {
        var now = nanoTicker.getAsLong();
        return sources.entrySet().stream()
                .filter(entry -> entry.getValue().hasFailed)
                .map(entry -> new ReplicaLag(
                        entry.getKey().id(),
                        entry.getKey().label(),
                        0,
                        0,
                        TimeUnit.NANOSECONDS.toMillis(now - entry.getValue().respondedAt)))
                .toList();
    }
}
