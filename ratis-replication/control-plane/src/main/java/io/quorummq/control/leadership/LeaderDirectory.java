/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.leadership;

import io.quorummq.control.layout.MemberListFormat;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.ReportedLeader;
import io.quorummq.control.shard.Shard;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Scheduler;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.peer.PeerClient;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leaders of the data shards for a node that has no replica of them. Each node keeps a call open to every other
 * node, which responds as soon as one of its replicas knows another leader. The highest term wins.
 */
public final class LeaderDirectory implements NodeService {

    private static final String NO_LEADER = "-";

    /** Raft does not announce the loss of a leader, so a response is also sent after this time. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(2);

    private static final CommandType<LeadersRequest, String> LEADERS = CommandType.reading(
            "shard-leaders", Target.NODE, LeadersRequest.class, String.class, Duration.ofSeconds(5));

    private final String self;
    private final Shards shards;
    private final BooleanSupplier isActive;
    private final PeerClient peers;
    private final Scheduler scheduler;
    private final Set<Runnable> waiting = new CopyOnWriteArraySet<>();
    private final Map<Member, Source> sources = new LinkedHashMap<>();
    private volatile boolean isClosed;

    /** Holds the node's last response, which it does not repeat until the wait is over. */
    record LeadersRequest(String known) {}

    /** Another node and its last response. */
    private static final class Source {
        private String text = "";
        private Map<Integer, ReportedLeader> leaders = Map.of();
        private boolean isQueryPending;
        private boolean hasFailed;
        private long respondedAt;
    }

    /**
     * Creates the directory.
     *
     * @param isActive tells whether this node takes part in its cluster
     */
    public LeaderDirectory(
            String self, Shards shards, BooleanSupplier isActive, PeerClient peers, Scheduler scheduler) {
        this.self = self;
        this.shards = shards;
        this.isActive = isActive;
        this.peers = peers;
        this.scheduler = scheduler;
    }

    @Override
    public List<CommandHandler<?, ?>> commands() {
        return List.of(CommandHandler.of(LEADERS, (request, context) -> respond(request.known())));
    }

    @Override
    public void attach(Shard shard) {
        if (shard.number() > 0) {
            wakeAtNextChange(shard);
            publish(shard);
        }
    }

    private void wakeAtNextChange(Shard shard) {
        BackgroundTasks.whenDone(shard.nextChange(), (changed, failure) -> {
            wakeAtNextChange(shard);
            waiting.forEach(Runnable::run);
        });
    }

    private CompletableFuture<String> respond(String known) {
        var changed = new CompletableFuture<Boolean>();
        Runnable wake = () -> changed.complete(true);
        waiting.add(wake);
        BackgroundTasks.whenDone(changed, (isChanged, failure) -> waiting.remove(wake));
        if (!ownLeaders().equals(known)) {
            changed.complete(true);
        }
        scheduler.delayed(WAIT_MAX, Runnable::run).execute(wake);
        return changed.thenApply(isChanged -> ownLeaders());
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

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("find the leaders of data shards", this::check));
    }

    /** Calls the nodes that are new or did not respond. */
    public synchronized void check() {
        var nodes = shards.metadata().members();
        if (isClosed || !isActive.getAsBoolean() || shards.dataShards().isEmpty()) {
            sources.clear();
        } else if (!nodes.isEmpty()) {
            // The nodes stay as they are while the replica of shard 0 is closed for a snapshot transfer.
            sources.keySet().retainAll(nodes);
            nodes.stream()
                    .filter(node -> !node.label().equals(self) && !sources.containsKey(node))
                    .forEach(node -> {
                        var source = new Source();
                        source.respondedAt = scheduler.nanoTime();
                        sources.put(node, source);
                    });
        }
        new LinkedHashMap<>(sources).forEach(this::ask);
        shards.dataShards().forEach(this::publish);
    }

    private void ask(Member node, Source source) {
        if (!source.isQueryPending && !isClosed && isActive.getAsBoolean()) {
            source.isQueryPending = true;

            BackgroundTasks.whenDone(
                    Call.of(LEADERS, new LeadersRequest(source.text)).sendTo(peers, node.peerAddress()),
                    (response, failure) -> onResponse(node, source, failure == null ? response : null));
        }
    }

    private synchronized void onResponse(Member node, Source source, @Nullable String response) {
        source.isQueryPending = false;
        source.hasFailed = response == null;
        source.text = response == null ? "" : response;
        source.leaders = parse(source.text);
        shards.dataShards().forEach(this::publish);
        if (response != null && sources.get(node) == source) {
            source.respondedAt = scheduler.nanoTime();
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
        var now = scheduler.nanoTime();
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

    @Override
    public void close() {
        isClosed = true;
    }
}
