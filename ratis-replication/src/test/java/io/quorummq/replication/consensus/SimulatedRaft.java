/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a Raft group without sockets or threads. Terms, votes, logs and commits follow the Raft paper, and a
 * message arrives either immediately or never. As in Ratis, an entry is flushed on a member before it is committed
 * there, and a leader starts its term with an entry of its own.
 */
final class SimulatedRaft {
    private final RandomGenerator random;
    private final Events events;
    private final List<Member> members = new ArrayList<>();
    private final List<SimulatedEntry> committed = new ArrayList<>();

    /** Receives the events that the members' processes need to know about. */
    interface Events {
        /** Called when a member loses leadership, while its term is still the one that is ending. */
        void lost(int member);

        /** Called when an entry is committed for the first time. */
        void committed(long index, SimulatedEntry entry);
    }

    /** A log entry. An entry without bytes is the one that starts a term. */
    record SimulatedEntry(long term, @Nullable ByteBuffer bytes) {}

    /** The persistent and in-memory Raft state of one member. */
    static final class Member {
        private final List<SimulatedEntry> entries = new ArrayList<>();
        private long first;
        private long termBefore;
        private long flushed = -1;
        private long commit = -1;
        private long term;
        private boolean leads;
        private boolean alive = true;
        private boolean cutOff;
        private long neededFrom = -1;

        long first() {
            return first;
        }

        long last() {
            return first + entries.size() - 1;
        }

        long term() {
            return term;
        }

        long commit() {
            return commit;
        }

        boolean leads() {
            return leads;
        }

        /** Returns the first index in the leader's log if this member needs an earlier entry, or -1 otherwise. */
        long neededFrom() {
            return neededFrom;
        }

        SimulatedEntry at(long index) {
            return entries.get((int) (index - first));
        }

        NavigableMap<Long, Long> terms() {
            var terms = new TreeMap<Long, Long>();
            for (long index = first; index <= last(); index++) {
                if (terms.isEmpty() || terms.lastEntry().getValue() != at(index).term()) {
                    terms.put(index, at(index).term());
                }
            }
            return terms;
        }

        private long termAt(long index) {
            return index == first - 1 ? termBefore : at(index).term();
        }

        private void cutAfter(long index) {
            entries.subList((int) (index + 1 - first), entries.size()).clear();
            flushed = Math.min(flushed, index);
        }
    }

    SimulatedRaft(int size, RandomGenerator random, Events events) {
        this.random = random;
        this.events = events;
        for (int i = 0; i < size; i++) {
            members.add(new Member());
        }
    }

    Member member(int number) {
        return members.get(number);
    }

    List<SimulatedEntry> committed() {
        return committed;
    }

    @Override
    public String toString() {
        return members.stream()
                .map(member -> "[" + member.first + " to " + member.last() + ", flushed " + member.flushed
                        + ", committed "
                        + member.commit + ", term " + member.term + (member.leads ? ", leads" : "") + ", terms "
                        + member.entries.stream().map(SimulatedEntry::term).toList() + "]")
                .toList()
                .toString();
    }

    /** Holds an election and returns whether the candidate won. Each of the other members may or may not be reached. */
    boolean elect(int number, boolean allReachable) {
        var candidate = members.get(number);
        if (!candidate.alive || candidate.leads || candidate.cutOff) {
            return false;
        }
        var reached = members.stream()
                .filter(other ->
                        other != candidate && other.alive && !other.cutOff && (allReachable || random.nextInt(3) > 0))
                .toList();
        long term = Math.max(
                        candidate.term,
                        reached.stream().mapToLong(other -> other.term).max().orElse(0))
                + 1;
        var voters = reached.stream()
                .filter(other -> other.termAt(other.last()) < candidate.termAt(candidate.last())
                        || (other.termAt(other.last()) == candidate.termAt(candidate.last())
                                && other.last() <= candidate.last()))
                .toList();
        if (1 + voters.size() <= members.size() / 2) {
            return false;
        }
        voters.forEach(voter -> enter(voter, term));
        candidate.term = term;
        candidate.leads = true;
        candidate.entries.add(new SimulatedEntry(term, null));
        return true;
    }

    /** Appends an entry to the leader's log and returns its index. */
    long append(int leader, ByteBuffer bytes) {
        var member = members.get(leader);
        if (!member.leads) {
            throw new IllegalStateException("member " + leader + " does not lead");
        }
        member.entries.add(new SimulatedEntry(member.term, bytes));
        return member.last();
    }

    /** Sets whether the member is partitioned, so that it neither sends nor receives messages. */
    void setCutOff(int number, boolean cutOff) {
        members.get(number).cutOff = cutOff;
    }

    void stepDown(int number) {
        var member = members.get(number);
        if (member.leads) {
            events.lost(number);
            member.leads = false;
        }
    }

    private void enter(Member member, long term) {
        stepDown(members.indexOf(member));
        member.term = term;
    }

    /** Delivers one append request with at most the given number of entries. */
    void replicate(int from, int to, int entriesMax) {
        var leader = members.get(from);
        var follower = members.get(to);
        if (!leader.leads || !leader.alive || !follower.alive || leader.cutOff || follower.cutOff) {
            return;
        }
        if (follower.term > leader.term) {
            enter(leader, follower.term);
            return;
        }
        if (follower.term < leader.term) {
            enter(follower, leader.term);
        }
        long same = Math.min(leader.last(), follower.last());
        while (same >= leader.first - 1 && same >= follower.first && leader.termAt(same) != follower.termAt(same)) {
            same--;
        }
        if (same < leader.first - 1) {
            follower.neededFrom = leader.first;
            return;
        }
        follower.neededFrom = -1;
        long last = Math.min(leader.last(), same + entriesMax);
        if (last > same && follower.last() > same) {
            if (same < follower.commit) {
                throw new AssertionError("member " + to + " would drop committed entries behind " + same + ": " + this);
            }
            follower.cutAfter(same);
        }
        for (long index = same + 1; index <= last; index++) {
            follower.entries.add(leader.at(index));
        }
        follower.commit = Math.max(follower.commit, Math.min(leader.commit, Math.min(follower.flushed, last)));
    }

    void flush(int number) {
        var member = members.get(number);
        if (member.alive) {
            member.flushed = member.last();
        }
    }

    /** Advances the leader's commit index to what a majority has flushed. */
    void commit(int number) {
        var leader = members.get(number);
        if (!leader.leads || !leader.alive) {
            return;
        }
        for (long index = leader.flushed; index > leader.commit && leader.termAt(index) == leader.term; index--) {
            if (hasMajority(leader, index)) {
                for (long each = leader.commit + 1; each <= index; each++) {
                    commit(each, leader.at(each));
                }
                leader.commit = index;
                return;
            }
        }
    }

    private boolean hasMajority(Member leader, long index) {
        long having = members.stream()
                .filter(member -> member.alive
                        && member.term == leader.term
                        && member.flushed >= index
                        && member.first <= index
                        && member.termAt(index) == leader.termAt(index))
                .count();
        return having > members.size() / 2;
    }

    private void commit(long index, SimulatedEntry entry) {
        if (index < committed.size()) {
            if (committed.get((int) index).term() != entry.term()) {
                throw new AssertionError("entry " + index + " was committed twice, differently");
            }
        } else {
            committed.add(entry);
            events.committed(index, entry);
        }
    }

    /** Crashes the member's process. A power failure also loses part of what was not flushed. */
    void crash(int number, boolean powerCut) {
        var member = members.get(number);
        member.alive = false;
        member.leads = false;
        member.neededFrom = -1;
        if (powerCut) {
            member.cutAfter(member.flushed + random.nextInt((int) (member.last() - member.flushed) + 1));
        }
    }

    /**
     * Restarts the member with its files at the given entry. Its log is discarded if it does not continue from there.
     */
    void start(int number, long applied, long appliedTerm, boolean logIsOver) {
        var member = members.get(number);
        member.alive = true;
        member.commit = applied;
        if (logIsOver || member.last() < applied) {
            member.entries.clear();
            member.first = applied + 1;
            member.termBefore = appliedTerm;
        }
        member.flushed = member.last();
    }

    /** Purges the entries up to the given index. */
    void purge(int number, long index) {
        var member = members.get(number);
        long until = Math.min(index, member.last());
        if (until >= member.first) {
            member.termBefore = member.termAt(until);
            member.entries.subList(0, (int) (until + 1 - member.first)).clear();
            member.first = until + 1;
        }
    }
}
