/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.store.LogPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks one node's messages and actions against the rules from which Raft's safety properties follow.
 *
 * <p>The requests of a round overlap, so they may be reported in any order and from any thread. Terms supply the order:
 * an append of one term must have taken effect before a vote in a later term. {@link #endRound} throws if any rule was
 * violated.
 */
final class RaftSafetyChecker {
    private static final int ACKNOWLEDGEMENTS_KEPT = 16;

    private final Map<LogPosition, ModelEntry> written = new HashMap<>();
    private final List<ModelEntry> committedEntries = new ArrayList<>();
    private final Map<Long, String> candidateByTerm = new HashMap<>();
    private final Set<Long> termsWon = new HashSet<>();
    private final Set<ModelEntry> noticedConfigurations = new HashSet<>();
    private final List<Claim> earlierAcknowledgements = new ArrayList<>();
    private final List<Claim> acknowledgements = new ArrayList<>();
    private final List<Claim> possibleAppends = new ArrayList<>();
    private final List<Claim> votes = new ArrayList<>();
    private final List<ModelEntry> preVotes = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private ModelEntry committed;
    private long termBeforeRound;
    private long highestAcceptedTerm;

    /** A log that was sent, acknowledged or voted for in a term. */
    private record Claim(long term, ModelEntry log) {}

    RaftSafetyChecker(ModelEntry emptyLog) {
        committed = emptyLog;
        written.put(emptyLog.position(), emptyLog);
    }

    /** Records that a leader has created this entry. */
    synchronized ModelEntry written(ModelEntry entry) {
        written.put(entry.position(), entry);
        return entry;
    }

    /** Returns the log that ends at a position which the node has reported. */
    synchronized ModelEntry logEndingAt(LogPosition position) {
        var entry = written.get(position);
        if (entry == null) {
            violations.add("log matching: the node has an entry at " + position + " that no leader wrote");
            return committed;
        }
        return entry;
    }

    synchronized void committed(ModelEntry log) {
        committedEntries.addAll(log.entriesAfter(committed));
        committed = log;
    }

    /** Records that the node has accepted a request in this round. */
    synchronized void accepted(long term) {
        if (term < termBeforeRound) {
            violations.add("election safety: the node accepted term " + term + " after term " + termBeforeRound);
        }
        highestAcceptedTerm = Math.max(highestAcceptedTerm, term);
    }

    synchronized void acknowledged(long term, ModelEntry log) {
        accepted(term);
        acknowledgements.add(new Claim(term, log));
        mayHaveAppended(term, log);
    }

    /** Records an append that failed without a reply, and may therefore have taken effect. */
    synchronized void mayHaveAppended(long term, ModelEntry log) {
        possibleAppends.add(new Claim(term, log));
    }

    /** Records that a snapshot notice may have given the node this configuration ahead of its log. */
    synchronized void mayHaveAdopted(ModelEntry configuration) {
        noticedConfigurations.add(configuration);
    }

    /** Records that the node has voted for another candidate or for itself. */
    synchronized void voted(long term, String candidate, ModelEntry candidateLog) {
        var first = candidateByTerm.putIfAbsent(term, candidate);
        if (first != null && !first.equals(candidate)) {
            violations.add("election safety: the node voted for " + first + " and " + candidate + " in term " + term);
        }
        votes.add(new Claim(term, candidateLog));
    }

    synchronized void preVoted(ModelEntry candidateLog) {
        preVotes.add(candidateLog);
    }

    /** Records that a majority has voted for the node. */
    synchronized void elected(long term) {
        termsWon.add(term);
    }

    /** Records that the node has sent an append as the leader. */
    synchronized void led(long term) {
        if (!termsWon.contains(term)) {
            violations.add("election safety: the node acted as the leader of term " + term + " without a majority");
        }
    }

    synchronized void applied(LogPosition position, String payload) {
        var expected = position.index() < committedEntries.size() ? committedEntries.get((int) position.index()) : null;
        if (expected == null
                || !expected.position().equals(position)
                || !expected.payload().equals(payload)) {
            violations.add("log matching: the node applied \"" + payload + "\" at " + position
                    + ", but the committed entry is " + expected);
        }
    }

    /** Checks the state of the node after all requests of a round have finished, and returns its log. */
    synchronized ModelEntry endRound(long term, LogPosition lastEntry, List<Member> members) {
        var log = logEndingAt(lastEntry);
        if (term < highestAcceptedTerm) {
            violations.add("election safety: the term went back from " + highestAcceptedTerm + " to " + term);
        }
        checkPreVotes();
        earlierAcknowledgements.addAll(acknowledgements);
        checkVotes();
        earlierAcknowledgements.replaceAll(claim -> new Claim(claim.term(), retained(claim, Long.MAX_VALUE)));
        checkLog(log);
        checkMembers(log, members);
        if (!violations.isEmpty()) {
            throw new AssertionError(String.join("\n", violations));
        }
        termBeforeRound = term;
        highestAcceptedTerm = term;
        earlierAcknowledgements
                .subList(0, Math.max(0, earlierAcknowledgements.size() - ACKNOWLEDGEMENTS_KEPT))
                .clear();
        List.of(acknowledgements, possibleAppends, votes, preVotes).forEach(List::clear);
        return log;
    }

    /**
     * Checks pre-votes against earlier rounds only. A pre-vote does not change the term, so it may precede any
     * acknowledgement of its own round.
     */
    private void checkPreVotes() {
        for (var candidateLog : preVotes) {
            for (var acknowledged : earlierAcknowledgements) {
                if (!candidateLog.isAtLeastAsUpToDateAs(retained(acknowledged, Long.MAX_VALUE))) {
                    violations.add("leader completeness: the node acknowledged " + acknowledged.log()
                            + " and granted a pre-vote to a log that ends at " + candidateLog);
                }
            }
        }
    }

    private void checkVotes() {
        for (var vote : votes) {
            for (var acknowledged : earlierAcknowledgements) {
                if (acknowledged.term() < vote.term()
                        && !vote.log().isAtLeastAsUpToDateAs(retained(acknowledged, vote.term()))) {
                    violations.add("leader completeness: the node acknowledged " + acknowledged.log() + " in term "
                            + acknowledged.term() + " and voted in term " + vote.term() + " for a log that ends at "
                            + vote.log());
                }
            }
        }
    }

    private void checkLog(ModelEntry log) {
        for (var acknowledged : earlierAcknowledgements) {
            if (!log.contains(acknowledged.log())) {
                violations.add("log matching: the node acknowledged " + acknowledged.log() + " in term "
                        + acknowledged.term() + ", but its log ends at " + log + " and lacks that entry");
            }
        }
    }

    private void checkMembers(ModelEntry log, List<Member> members) {
        noticedConfigurations.removeIf(log::contains);
        if (!members.equals(log.members())
                && noticedConfigurations.stream().map(ModelEntry::members).noneMatch(members::equals)) {
            violations.add("configuration: the node does not use the members of entry " + log.configuration()
                    + ", the latest configuration in its log");
        }
    }

    /** Returns the part of an acknowledged log that no conflicting append of a later term, up to {@code lastTerm}, may have replaced. */
    private ModelEntry retained(Claim acknowledged, long lastTerm) {
        var log = acknowledged.log();
        for (var append : possibleAppends) {
            if (append.term() > acknowledged.term() && append.term() <= lastTerm && !log.contains(append.log())) {
                log = log.commonPrefix(append.log());
            }
        }
        return log;
    }
}
