/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.layout.Layout;
import io.quorummq.control.layout.LayoutFormat;
import io.quorummq.control.layout.PlacementPolicy;
import io.quorummq.control.layout.ReplicaMove;
import io.quorummq.control.layout.ShardRecovery;
import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.placement.MoveExecutor;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.Store;
import io.quorummq.replication.store.StoreSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks the {@link Invariant}s that must hold at every moment, whenever something happens that could break one. */
final class SafetyChecker {
    /** The names to which clients send. Splits choose their ranges among them. */
    static final List<String> NAMES = List.of("a", "b", "c", "d");

    /** The planner may still count a node that was lost more recently than this. */
    private static final Duration LOSS_NOTICED = Duration.ofSeconds(10);

    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private final Set<Message> confirmed = new LinkedHashSet<>();
    private final Map<Integer, List<Message>> committedMessages = new TreeMap<>();
    private final Map<Integer, SimulatedEngine> engines = new TreeMap<>();
    private final Map<Long, String> revisions = new TreeMap<>();
    private final Map<Integer, Long> shardRevisions = new TreeMap<>();
    private final Map<Integer, Optional<FileId>> messageVersions = new TreeMap<>();
    private Optional<FileId> layoutVersion = Optional.empty();
    private Layout layout = Layout.SINGLE_SHARD;

    SafetyChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
        loop = cluster.loop;
    }

    /** Returns the committed layout. */
    Layout layout() {
        return layout;
    }

    Set<Message> confirmedMessages() {
        return confirmed;
    }

    void confirmed(Message message) {
        confirmed.add(message);
    }

    void consumed(Message message) {
        confirmed.remove(message);
    }

    /** Examines a shard's files after an entry was committed. */
    void committed(int shard, ClusterFiles files) {
        var version = files.version(Message.FILE);
        if (!version.equals(messageVersions.put(shard, version))) {
            committedMessages.put(shard, Message.parse(files.text(Message.FILE).orElse("")));
            checkMessages();
        }
        if (shard == 0 && !files.version(ClusterFiles.LAYOUT).equals(layoutVersion)) {
            layoutVersion = files.version(ClusterFiles.LAYOUT);
            var before = layout;
            layout = LayoutFormat.parse(files.text(ClusterFiles.LAYOUT).orElseThrow());
            checkSplit(before);
            IntStream.range(1, before.shardCount())
                    .filter(number -> !before.dataShard(number)
                            .recovery()
                            .equals(layout.dataShard(number).recovery()))
                    .forEach(this::acceptStatedLoss);
            layout.moves().stream()
                    .filter(move -> !before.moves().contains(move))
                    .forEach(move -> checkMove(move, before));
        }
    }

    private void checkSplit(Layout before) {
        layout.lastSplit()
                .filter(split -> !before.lastSplit().equals(Optional.of(split)))
                .ifPresent(split -> {
                    loop.trace("split " + split.number() + " of " + split.subject() + " from " + split.source() + " to "
                            + split.target() + ": " + split.step() + " " + split.reason());
                    loop.reached((split.range().isPresent() ? "range split " : "tenant split ") + split.step());
                    before.runningSplit()
                            .ifPresent(running -> loop.require(
                                    running.number() == split.number()
                                            && running.subject().equals(split.subject()),
                                    Invariant.CHANGES_EXCLUDE_EACH_OTHER,
                                    () -> "a split has replaced the running one of " + running.subject()));
                });
    }

    /** One entry may hold several changes of the layout, so only what holds before and after it counts. */
    private void checkMove(ReplicaMove move, Layout before) {
        loop.trace(move.description() + ", because " + move.reason());
        loop.reached(move.reason().contains("silent") ? "healing" : "move");
        var members = cluster.group(move.shard()).configuration().members();
        // Of two silent replicas, the planner cannot tell which will return.
        Predicate<Member> isLive = member -> !cluster.node(member.label()).hasBeenLostFor(LOSS_NOTICED)
                && !(move.isFrom(member.label()) && cluster.node(member.label()).wasMissedWithin(LOSS_NOTICED));
        layout.dataShard(move.shard())
                .moveFor(members)
                .flatMap(valid -> valid.applyTo(members))
                .ifPresent(next -> requireKept(move.shard(), members, next, isLive));
        Predicate<Layout> excludes =
                one -> one.policy().isPausedAt(loop.instant().toEpochMilli())
                        || one.runningSplit()
                                .filter(split -> split.source() == move.shard())
                                .isPresent();
        loop.require(
                !excludes.test(before) || !excludes.test(layout),
                Invariant.CHANGES_EXCLUDE_EACH_OTHER,
                () -> "during maintenance or a split, " + move.description());
    }

    void checkMessages() {
        var missing = new LinkedHashSet<>(confirmed);
        committedMessages.values().forEach(held -> held.forEach(missing::remove));
        if (!missing.isEmpty()) {
            var copies = cluster.nodes.stream().map(this::messagesForNewShard).toList();
            var majority = layout.lastSplit().map(ShardSplit::majority).orElse(Integer.MAX_VALUE);
            missing.removeIf(message ->
                    copies.stream().filter(copy -> copy.contains(message)).count() >= majority);
        }
        loop.require(missing.isEmpty(), Invariant.NO_DATA_LOST, () -> "no shard has " + missing);
    }

    /** Returns the messages in a node's sealed copy for the last split, unless the new shard has taken over. */
    private List<Message> messagesForNewShard(SimulatedNode node) {
        return layout.lastSplit().filter(split -> !committedMessages.containsKey(split.target())).stream()
                .flatMap(split -> Stream.of("split-" + split.number(), "shard-" + split.target() + "/files"))
                .flatMap(name -> Stream.ofNullable(node.directories.get(SimulatedNode.DATA.resolve(name))))
                .flatMap(disk -> messagesIn(disk).stream())
                .toList();
    }

    private static List<Message> messagesIn(MemoryDisk disk) {
        try (var store = Store.open(new MemoryDisk().copyFrom(disk), StoreSettings.DEFAULT)) {
            store.recover(-1);
            return Message.parse(
                    new ClusterFiles(() -> store).text(Message.FILE).orElse(""));
        }
    }

    List<Message> messagesOf(int shard) {
        return committedMessages.getOrDefault(shard, List.of());
    }

    /** A recovery may lose what no intact replica on a remaining node has, or with {@code --empty} everything. */
    private void acceptStatedLoss(int shard) {
        var origin = layout.dataShard(shard).recovery().orElseThrow().origin();
        var lost = new HashSet<>(messagesOf(shard));
        for (var node : cluster.group(0).configuration().members()) {
            var replica = cluster.node(node.label()).raftLogs.get(shard);
            if (origin.equals(ShardRecovery.REPLICA) && replica != null && replica.length > 0 && !replica.isDamaged) {
                var disk = new MemoryDisk();
                replica.copyTo(disk);
                messagesIn(disk).forEach(lost::remove);
            }
        }
        loop.reached("recovery from " + origin + (lost.isEmpty() ? "" : " with a loss"));
        confirmed.removeAll(lost);
        messageVersions.remove(shard);
    }

    void started(SimulatedEngine engine) {
        if (isCurrent(engine)) {
            engines.put(engine.shard(), engine);
            checkOwners();
        }
    }

    private boolean isCurrent(SimulatedEngine engine) {
        return engine.isActive()
                && !engine.leader.isFenced()
                && engine.leader.appliedIndex() >= cluster.group(engine.shard()).firstIndex
                && cluster.group(engine.shard()).term() == engine.leader.term();
    }

    /** Returns the running engines that can commit, in the order of their shards. */
    List<SimulatedEngine> currentEngines() {
        return engines.values().stream().filter(this::isCurrent).toList();
    }

    void checkOwners() {
        var owners = new HashMap<List<Object>, Integer>();
        for (var engine : currentEngines()) {
            for (var tenant : engine.ownership().records()) {
                NAMES.stream()
                        .filter(name -> tenant.shardOf(name) == engine.shard())
                        .forEach(name -> {
                            var other =
                                    owners.put(List.of(tenant.name(), tenant.createdMillis(), name), engine.shard());
                            loop.require(
                                    other == null,
                                    Invariant.ONE_OWNER,
                                    () -> "shards " + other + " and " + engine.shard() + " both serve " + name + " of "
                                            + tenant);
                        });
            }
        }
    }

    void runsWith(SimulatedEngine engine, Optional<ConfigRevision> revision) {
        revision.ifPresent(used -> loop.require(
                used.xml().equals(revisions.computeIfAbsent(used.number(), number -> used.xml())),
                Invariant.ONE_CONFIGURATION,
                () -> "there are two versions of " + used));
        if (isCurrent(engine)) {
            var before = shardRevisions.put(engine.shard(), engine.revision());
            loop.require(
                    before == null || before <= engine.revision(),
                    Invariant.ONE_CONFIGURATION,
                    () -> "shard " + engine.shard() + " returns from revision " + before + " to " + engine.revision());
        }
    }

    void replicaDeleted(SimulatedNode node, int shard, RaftStorage replica) {
        loop.trace(node + " deletes its replica of shard " + shard);
        loop.reached("replica deleted");
        loop.require(
                !replica.group.configuration().includes(replica.id),
                Invariant.REPLICAS_KEPT,
                () -> node + " has deleted a member of shard " + shard);
    }

    /** Asks the deposed leaders what a node with outdated information would, which happens too rarely by itself. */
    void askDeposedLeaders() {
        for (var node : cluster.nodes) {
            node.process().stream()
                    .flatMap(process -> process.shards.dataShards().stream())
                    .filter(shard -> shard.serving()
                            .filter(leader -> !isCurrent(SimulatedEngine.of(leader)))
                            .isPresent())
                    .forEach(shard -> cluster.group(shard.number())
                            .configuration()
                            .members()
                            .forEach(member -> askWhetherLeft(shard, node, member)));
        }
    }

    private void askWhetherLeft(Shard shard, SimulatedNode leader, Member member) {
        cluster.node(member.label())
                .process()
                .ifPresent(asker -> BackgroundTasks.whenDone(
                        MoveExecutor.askWhetherLeft(
                                asker.peers,
                                shard.replicaOn(leader.self()),
                                member.id(),
                                layout.dataShard(shard.number()).generation()),
                        (hasLeft, failure) -> loop.require(
                                failure != null
                                        || !hasLeft
                                        || !cluster.group(shard.number())
                                                .configuration()
                                                .includes(member.id()),
                                Invariant.REPLICAS_KEPT,
                                () -> leader + " lets " + member.label() + " delete a member of shard "
                                        + shard.name())));
    }

    void membersChange(int shard, List<Member> before, List<Member> after) {
        loop.trace("shard " + shard + " changes to "
                + after.stream().map(Member::label).toList());
        requireKept(
                shard,
                before,
                after,
                member -> Optional.ofNullable(
                                cluster.node(member.label()).raftLogs.get(shard))
                        .map(log -> log.id.equals(member.id()))
                        .orElse(before.contains(member)));
    }

    private void requireKept(int shard, List<Member> before, List<Member> after, Predicate<Member> isLive) {
        var needed = Math.min(before.stream().filter(isLive).count(), PlacementPolicy.COPIES_MIN);
        loop.require(
                after.stream().filter(isLive).count() >= needed,
                Invariant.REPLICAS_KEPT,
                () -> "shard " + shard + " is left with "
                        + after.stream().filter(isLive).map(Member::label).toList());
    }
}
