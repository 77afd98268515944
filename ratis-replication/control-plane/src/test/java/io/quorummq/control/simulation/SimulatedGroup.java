/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.store.Generation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Raft group, reduced to what Raft guarantees. There is one committed log. A leader commits only with a majority, and
 * only a replica with the whole log is elected. Followers apply late, and a deposed leader finds out late.
 */
final class SimulatedGroup {
    private static final Duration TICK = Duration.ofMillis(200);
    private static final long PATIENCE_NANOS = Duration.ofSeconds(1).toNanos();

    final int number;

    /** The index of the first entry, which follows that of a split's or a recovery's copy. */
    final long firstIndex;

    final List<LogEntry> log = new ArrayList<>();
    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private final List<SimulatedMember> open = new ArrayList<>();
    private @Nullable MemoryDisk initialFiles;
    private @Nullable SimulatedMember leader;
    private @Nullable Change change;
    private Configuration configuration = new Configuration(List.of(), List.of());
    private long term = 1;
    private long lastQuorum;

    /** The members, and during a change also those before it. */
    record Configuration(List<Member> members, List<Member> previous) {
        boolean includes(UUID id) {
            return Stream.concat(members.stream(), previous.stream())
                    .anyMatch(member -> member.id().equals(id));
        }
    }

    /** An entry, with the configuration that is in effect from it on. Only a leader's writes have operations. */
    record LogEntry(long term, Optional<ByteBuffer> operations, Configuration configuration) {}

    private record Change(List<Member> next, long caughtUpAt, CompletableFuture<Void> result) {}

    SimulatedGroup(SimulatedCluster cluster, int number, Generation generation) {
        firstIndex = generation.start().index() + 1;
        this.cluster = cluster;
        this.number = number;
        loop = cluster.loop;
        lastQuorum = loop.now();
        loop.after(TICK, this::tick);
    }

    /** Returns the member that can commit, if it can reach a majority. */
    Optional<SimulatedMember> leader() {
        return Optional.ofNullable(leader).filter(SimulatedMember::leads);
    }

    Configuration configuration() {
        return configuration;
    }

    long term() {
        return term;
    }

    void opened(SimulatedMember member) {
        open.add(member);
    }

    void closed(SimulatedMember member) {
        open.remove(member);
        if (member == leader && member.scheduler.isAlive()) {
            endChange(new IOException("the replica was closed"));
        }
    }

    Optional<SimulatedMember> reach(SimulatedMember from, UUID id) {
        for (var member : open) {
            if (member.id().equals(id)
                    && member.isResponsive()
                    && from.isResponsive()
                    && cluster.network.isLinked(from.node, member.node)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    private boolean hasMajority(SimulatedMember from, Configuration among, Predicate<SimulatedMember> counts) {
        return hasMajority(from, among.members(), counts)
                && (among.previous().isEmpty() || hasMajority(from, among.previous(), counts));
    }

    private boolean hasMajority(SimulatedMember from, List<Member> members, Predicate<SimulatedMember> counts) {
        var reached = 0;
        for (var member : members) {
            reached += reach(from, member.id()).filter(counts).isPresent() ? 1 : 0;
        }
        return reached > members.size() / 2;
    }

    private void tick() {
        loop.after(TICK, this::tick);
        var current = leader();
        if (current.isPresent() && hasMajority(current.get(), configuration, any -> true)) {
            lastQuorum = loop.now();
            replicate(current.get());
            advanceChange(current.get());
        } else if (loop.now() - lastQuorum > PATIENCE_NANOS && !open.isEmpty()) {
            elect(loop.pick(open));
        }
        List.copyOf(open).forEach(SimulatedMember::tick);
    }

    /** Makes the candidate the leader if Raft would, and returns whether it did. */
    boolean elect(SimulatedMember candidate) {
        var among = candidate.configuration();
        if (candidate.storage().length < log.size()
                || !candidate.votes()
                || !hasMajority(candidate, among, SimulatedMember::votes)) {
            return false;
        }
        if (initialFiles == null) {
            initialFiles = candidate.storage().initialFiles;
        }
        endChange(new IOException("this node is no longer the leader"));
        term++;
        leader = candidate;
        lastQuorum = loop.now();
        loop.trace(candidate.node + " leads shard " + number + " in term " + term);
        candidate.becomeLeader(term);
        append(candidate, Optional.empty(), among);
        return true;
    }

    /** Commits an entry and applies it on the leader. */
    void commit(SimulatedMember writer, ByteBuffer operations) {
        append(writer, Optional.of(operations), configuration);
    }

    boolean canCommit(SimulatedMember writer) {
        return writer == leader && writer.leads() && hasMajority(writer, configuration, any -> true);
    }

    private void append(SimulatedMember writer, Optional<ByteBuffer> operations, Configuration next) {
        configuration = next;
        log.add(new LogEntry(term, operations, next));
        writer.storage().length = log.size();
        writer.applyUpTo(log.size());
        replicate(writer);
        if (cluster.group(number) == this) {
            cluster.checker.committed(number, writer.files());
        }
    }

    private void replicate(SimulatedMember from) {
        for (var member : List.copyOf(open)) {
            var isWanted = configuration.includes(member.id())
                    || (change != null
                            && change.next().stream().anyMatch(next -> next.id().equals(member.id())));
            if (member != from && isWanted && reach(from, member.id()).isPresent()) {
                member.follow(from, term, Objects.requireNonNull(initialFiles));
            }
        }
    }

    CompletableFuture<Void> change(SimulatedMember asker, List<Member> now, List<Member> next) {
        if (asker != leader
                || change != null
                || !configuration.equals(new Configuration(now, List.of()))
                || next.stream().noneMatch(member -> member.id().equals(asker.id()))) {
            return CompletableFuture.failedFuture(new IOException("the members were not changed"));
        }
        var sorted = next.stream().sorted(Comparator.comparing(Member::label)).toList();
        change = new Change(sorted, loop.now() + loop.millis(0, 4000).toNanos(), new CompletableFuture<>());
        return change.result();
    }

    private void advanceChange(SimulatedMember from) {
        if (!configuration.previous().isEmpty()) {
            var left = configuration.previous().stream()
                    .filter(member -> !configuration.members().contains(member))
                    .flatMap(member -> reach(from, member.id()).stream())
                    .toList();
            append(from, Optional.empty(), new Configuration(configuration.members(), List.of()));
            left.stream().filter(member -> member == from || loop.chance(0.5)).forEach(SimulatedMember::removed);
            endChange(null);
        } else if (change != null && loop.now() >= change.caughtUpAt()) {
            var joint = new Configuration(change.next(), configuration.members());
            var hasCaughtUp = change.next().stream()
                    .allMatch(member -> configuration.includes(member.id())
                            || reach(from, member.id()).isPresent());
            if (hasCaughtUp && hasMajority(from, joint, any -> true)) {
                cluster.checker.membersChange(number, configuration.members(), change.next());
                append(from, Optional.empty(), joint);
            } else {
                endChange(new IOException("the new member does not respond"));
            }
        }
    }

    private void endChange(@Nullable IOException failure) {
        var ended = change;
        change = null;
        if (ended != null && leader != null) {
            leader.scheduler.execute(() -> {
                if (failure == null) {
                    ended.result().complete(null);
                } else {
                    ended.result().completeExceptionally(failure);
                }
            });
        }
    }
}
