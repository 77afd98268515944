/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.MockPeers.Leader;
import io.quorummq.replication.consensus.MockedPeersFixture.Observation;
import io.quorummq.replication.consensus.PeerRequests.Append;
import io.quorummq.replication.consensus.PeerRequests.Transport;
import io.quorummq.replication.identity.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;

/**
 * Runs rounds of racing Raft requests against one node. In each round, an append races with one or two other requests,
 * and the checker verifies the outcome.
 */
final class RaceRounds {
    /**
     * The node's election timeout. Its timer fires only right after a start, because the node lengthens the timeout as
     * terms go by.
     */
    static final Duration ELECTION_TIMEOUT = Duration.ofMillis(200);

    private static final int ROUNDS_PER_RESTART = 250;
    private static final int ROUNDS_PER_CHECKPOINT = 100;
    private static final int ROUNDS_PER_CAMPAIGN = 50;
    private static final int SEND_DELAY_NANOS_MAX = 400_000;
    private static final int LEADERSHIP_WAIT_MILLIS_MAX = 30;
    private static final int DELAYED_REQUESTS_KEPT = 8;
    private static final int HISTORY_LINES_KEPT = 40;
    private static final long ROUND_SECONDS_MAX = TestCluster.PATIENCE.toSeconds() - 5;

    private final MockedPeersFixture node;
    private final MockPeers mocks;
    private final RaftSafetyChecker checker;
    private final SplittableRandom random;
    private final ExecutorService threads;
    private final Map<String, Long> counts;
    private final List<Step> delayed = new ArrayList<>();
    private final Deque<String> history = new ConcurrentLinkedDeque<>();
    private Observation seen;
    private Leader leader;
    private boolean justStarted = true;

    /** Sends a request, reports the reply to the checker, and returns the outcome as a single word. */
    private interface Action {
        String run() throws IOException;
    }

    private record Step(String kind, String details, Action action) {}

    /**
     * Creates the rounds for one node.
     *
     * @param counts receives how often each kind of request had each outcome
     */
    RaceRounds(MockedPeersFixture node, long seed, ExecutorService threads, Map<String, Long> counts) {
        this.node = node;
        this.threads = threads;
        this.counts = counts;
        mocks = node.mocks();
        checker = mocks.checker();
        random = new SplittableRandom(seed);
        seen = new Observation(0, mocks.emptyLog());
        leader = mocks.elect(anyPeer(), 0, mocks.emptyLog());
    }

    void play(int rounds) {
        try {
            for (var round = 1; round <= rounds; round++) {
                playRound(round);
                count("rounds");
            }
            await().atMost(TestCluster.PATIENCE).pollInSameThread().until(this::appliesEverything);
            counts.merge("vote requests of the node", mocks.candidacies(), Long::sum);
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    e + "\nThe last requests, in order of completion:\n" + String.join("\n", history), e);
        }
    }

    private void playRound(int round) throws Exception {
        if (round % ROUNDS_PER_CHECKPOINT == 0) {
            node.raft().checkpointSoon();
        }
        if (justStarted) {
            LockSupport.parkNanos(ELECTION_TIMEOUT.toNanos() + random.nextLong(ELECTION_TIMEOUT.toNanos()));
        } else if (oneIn(ROUNDS_PER_CAMPAIGN)) {
            campaign();
        }
        replaceDeposedLeader();
        if (oneIn(3)) {
            race(List.of(heartbeat(leader)));
        }
        var steps = new ArrayList<>(List.of(append(leader), rival()));
        if (justStarted) {
            justStarted = false;
            steps.add(vote(seen.term(), seen.log()));
        } else if (oneIn(3)) {
            steps.add(rival());
        }
        remember(steps.get(random.nextInt(steps.size())));
        if (round % ROUNDS_PER_RESTART == ROUNDS_PER_RESTART / 2) {
            raceWithRestart(steps);
        } else {
            race(steps);
        }
        endRound();
    }

    /** Makes the node a candidate, so that the round finds it in an election or as the leader. */
    private void campaign() throws Exception {
        replaceDeposedLeader();
        race(List.of(append(leader)));
        race(List.of(startElection(leader.log())));
        seen = new Observation(leader.term() + 1, leader.log());
        if (random.nextBoolean() && mocks.awaitAppendFromNode(LEADERSHIP_WAIT_MILLIS_MAX)) {
            count("rounds with the node as leader");
        }
    }

    private void replaceDeposedLeader() {
        if (leader.isDeposed() || seen.term() > leader.term()) {
            leader = elect();
        }
    }

    /** Elects a new leader, which may lack uncommitted entries of the node or have entries that the node lacks. */
    private Leader elect() {
        var log = oneIn(3) ? leader.log() : seen.log();
        return mocks.elect(anyPeer(), seen.term(), log.upTo(log.index() - (oneIn(3) ? 1 + random.nextInt(2) : 0)));
    }

    private Step rival() {
        return switch (random.nextInt(16)) {
            case 0, 1, 2, 3 -> vote(mocks.nextTerm(seen.term()), oneIn(5) ? leader.log() : seen.log());
            case 4 -> vote(leader.term() + random.nextInt(2), seen.log());
            case 5 -> preVote(seen.log().upTo(seen.log().index() - random.nextInt(2)));
            case 6, 7 -> append(changeLeader());
            case 8 -> heartbeat(changeLeader());
            case 9 -> notice(oneIn(2) ? changeLeader() : leader, 0);
            case 10 -> startElection(seen.log());
            case 11, 12 -> append(leader);
            default -> delayed.isEmpty() ? heartbeat(leader) : delayed.get(random.nextInt(delayed.size()));
        };
    }

    private Leader changeLeader() {
        leader = elect();
        if (random.nextBoolean()) {
            write(leader);
            leader.commit();
        }
        return leader;
    }

    private void write(Leader writer) {
        if (oneIn(6)) {
            writer.changeMembers();
        } else {
            writer.write();
        }
    }

    private Step append(Leader sender) {
        if (oneIn(3)) {
            sender.commit();
        }
        for (var entries = 1 + random.nextInt(2); entries > 0; entries--) {
            write(sender);
        }
        var common = sender.log().commonPrefix(seen.log());
        var kind = common == seen.log() ? "append" : "truncation";
        return send(kind, sender.entriesAfter(common.upTo(common.index() - (oneIn(8) ? 1 : 0))));
    }

    private Step heartbeat(Leader sender) {
        return send("heartbeat", sender.heartbeat(oneIn(4) ? null : sender.log().commonPrefix(seen.log())));
    }

    private Step send(String kind, Append append) {
        var transport = oneIn(3) ? Transport.GRPC : Transport.LINK;
        return new Step(kind, transport + ", " + append, () -> {
            AppendResult result;
            try {
                result = node.requests().append(transport, append).getResult();
            } catch (IOException e) {
                if (append.hasEntries()) {
                    checker.mayHaveAppended(append.term(), append.log());
                }
                throw e;
            }
            if (result == AppendResult.SUCCESS && append.hasEntries()) {
                checker.acknowledged(append.term(), append.log());
            } else if (result != AppendResult.NOT_LEADER) {
                checker.accepted(append.term());
            }
            return result.name();
        });
    }

    private Step vote(long term, ModelEntry log) {
        var candidate = anyPeer();
        return new Step("vote", candidate.label() + ", term " + term + ", log " + log, () -> {
            if (!node.requests().vote(candidate, term, log).getServerReply().getSuccess()) {
                return "REJECTED";
            }
            checker.accepted(term);
            checker.voted(term, candidate.label(), log);
            return "GRANTED";
        });
    }

    private Step preVote(ModelEntry log) {
        var candidate = anyPeer();
        var term = seen.term();
        return new Step("pre-vote", "log " + log, () -> {
            if (!node.requests().preVote(candidate, term, log).getServerReply().getSuccess()) {
                return "REJECTED";
            }
            checker.preVoted(log);
            return "GRANTED";
        });
    }

    private Step startElection(ModelEntry log) {
        var sender = leader.member();
        return new Step(
                "transfer", "log " + log, () -> node.requests().startElection(sender, log) ? "STARTED" : "REJECTED");
    }

    private Step notice(Leader sender, long firstIndexInLog) {
        if (random.nextBoolean()) {
            sender.changeMembers();
            sender.commit();
        }
        var configuration = sender.ownConfiguration();
        return new Step("notice", "term " + sender.term() + ", configuration " + configuration, () -> {
            if (configuration != null) {
                checker.mayHaveAdopted(configuration);
            }
            var result = node.requests()
                    .notifySnapshot(sender.member(), sender.term(), firstIndexInLog, configuration)
                    .getResult();
            if (result == InstallSnapshotResult.NOT_LEADER) {
                return "REJECTED";
            }
            checker.accepted(sender.term());
            return "ACCEPTED";
        });
    }

    /** Keeps a request so that it can arrive again in a later round, as one from an abandoned connection does. */
    private void remember(Step step) {
        delayed.add(step);
        if (delayed.size() > DELAYED_REQUESTS_KEPT) {
            delayed.remove(0);
        }
    }

    /**
     * Races the steps with a restart of the node. Only here may a notice start a snapshot transfer, because the node
     * then rejects entries until it is restarted.
     */
    private void raceWithRestart(List<Step> steps) throws Exception {
        if (random.nextBoolean()) {
            steps.add(notice(leader, leader.log().index() + 1));
        }
        steps.add(new Step("stop", "", () -> {
            node.raft().close();
            return "DONE";
        }));
        race(steps);
        node.reopen();
        justStarted = true;
    }

    private void race(List<Step> steps) throws Exception {
        var tasks = new ArrayList<Callable<Void>>();
        for (var step : steps) {
            var delayNanos = steps.size() == 1 || oneIn(3) ? 0 : random.nextInt(SEND_DELAY_NANOS_MAX);
            tasks.add(() -> {
                LockSupport.parkNanos(delayNanos);
                run(step);
                return null;
            });
        }
        for (var task : threads.invokeAll(tasks, ROUND_SECONDS_MAX, TimeUnit.SECONDS)) {
            if (task.isCancelled()) {
                throw new AssertionError("the node did not reply to all of " + steps);
            }
            task.get();
        }
    }

    private void run(Step step) {
        var line = step.kind() + " (" + step.details() + "): ";
        try {
            var outcome = step.action().run();
            count(step.kind() + " " + outcome);
            history.add(line + outcome);
        } catch (IOException e) {
            count(step.kind() + " FAILED");
            history.add(line + e);
        }
    }

    private void endRound() throws IOException {
        seen = node.endRound();
        history.add("-- the node is in term " + seen.term() + " with log " + seen.log());
        while (history.size() > HISTORY_LINES_KEPT) {
            history.removeFirst();
        }
    }

    /**
     * Returns whether the node has applied the whole log. That shows every entry to the checker and proves that the
     * node is not stuck.
     */
    private boolean appliesEverything() throws Exception {
        replaceDeposedLeader();
        if (leader.log().term() != leader.term()) {
            leader.write();
        }
        leader.commit();
        race(List.of(send("append", leader.entriesAfter(leader.log().commonPrefix(seen.log())))));
        var done = node.applied().equals(leader.log().position());
        endRound();
        return done;
    }

    private Member anyPeer() {
        return mocks.peers().get(random.nextInt(mocks.peers().size()));
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }
}
