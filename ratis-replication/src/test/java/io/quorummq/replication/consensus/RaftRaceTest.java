/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static java.lang.System.Logger.Level.INFO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.consensus.PeerRequests.Append;
import io.quorummq.replication.consensus.PeerRequests.Transport;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Races Raft requests from mock peers against real nodes. {@code -Dquorummq.test.race.rounds=} sets the length of the
 * run. The seed fixes the random choices, but not the scheduling of threads.
 *
 * <p>The simulations replace Ratis, so this checks its election safety, leader completeness, log matching and
 * configurations. The mock peers never acknowledge the entries of the node itself, and a restart is a clean stop.
 */
@Tag("slow")
@Isolated("changes the log level")
@LongGroup.Seeds
final class RaftRaceTest {
    private static final System.Logger LOG = System.getLogger(RaftRaceTest.class.getName());
    private static final String RATIS = "org.apache.ratis";
    private static final int ROUNDS = Integer.getInteger("quorummq.test.race.rounds", 900);
    private static final int PARALLEL_NODES = 3;
    private static final int ROUNDS_PER_NODE_MAX = 2_000;

    @TempDir
    Path directory;

    private final long seed = TestSeed.get();
    private final Map<String, Long> counts = new ConcurrentSkipListMap<>();
    private final ExecutorService nodes = Executors.newFixedThreadPool(PARALLEL_NODES);
    private final ExecutorService senders = Executors.newCachedThreadPool();
    private final Level ratisLevel = LogManager.getLogger(RATIS).getLevel();

    /** Ratis logs about ten lines for each vote. */
    @BeforeEach
    void silenceRatis() {
        Configurator.setLevel(RATIS, Level.ERROR);
    }

    @AfterEach
    void stop() throws InterruptedException {
        nodes.shutdownNow();
        nodes.awaitTermination(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        senders.shutdownNow();
        Configurator.setLevel(RATIS, ratisLevel);
        LOG.log(INFO, "Outcomes: {0}", counts);
    }

    /** The overall timeout is effectively disabled, because each round has its own time limit. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    @LongGroup.Replication
    void nodeObeysRaftRegardlessOfRequestOrder() throws Exception {
        var roundsPerNode = Math.min(ROUNDS_PER_NODE_MAX, (ROUNDS + PARALLEL_NODES - 1) / PARALLEL_NODES);
        var runs = new ExecutorCompletionService<Void>(nodes);
        var started = 0;
        for (; started * roundsPerNode < ROUNDS; started++) {
            var nodeSeed = seed + started;
            var unused = runs.submit(() -> race(nodeSeed, roundsPerNode));
        }
        for (; started > 0; started--) {
            runs.take().get();
        }

        assertThat(counts)
                .containsKeys(
                        "append SUCCESS",
                        "append NOT_LEADER",
                        "truncation SUCCESS",
                        "vote GRANTED",
                        "vote REJECTED",
                        "notice ACCEPTED",
                        "transfer STARTED",
                        "stop DONE");
    }

    /** An append that ends a candidacy waits for the election thread, which makes the gap between its check and its write long. */
    @Test
    void voteDoesNotOvertakeAcceptedAppend() throws Exception {
        try (var node =
                new MockedPeersFixture(directory, TestCluster.settings(), seed, MockPeers::ignoreVoteRequests)) {
            var mocks = node.mocks();
            // Open both connections in advance, so that the requests below arrive before the election times out.
            node.endRound();
            node.requests().append(Transport.LINK, new Append(mocks.peers().get(0), 0, null, null, -1));
            var ignoredBefore = mocks.ignoredVoteRequests();
            var leader = mocks.elect(mocks.peers().get(0), 100, mocks.emptyLog());
            leader.write();
            var often = await().atMost(TestCluster.PATIENCE).pollInterval(Duration.ofMillis(5));
            often.until(() ->
                    mocks.ignoredVoteRequests() >= ignoredBefore + mocks.peers().size());

            var append =
                    senders.submit(() -> node.requests().append(Transport.LINK, leader.entriesAfter(mocks.emptyLog())));
            often.until(() -> node.raft().status().term() == leader.term());
            var vote = node.requests().vote(mocks.peers().get(1), leader.term() + 1, mocks.emptyLog());

            assertThat(append.get().getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(vote.getServerReply().getSuccess()).as("vote granted").isFalse();
        }
    }

    private Void race(long nodeSeed, int rounds) throws Exception {
        var settings = TestCluster.settings()
                .withElectionTimeouts(RaceRounds.ELECTION_TIMEOUT, RaceRounds.ELECTION_TIMEOUT.multipliedBy(2));
        try (var node = new MockedPeersFixture(directory.resolve(Long.toString(nodeSeed)), settings, nodeSeed)) {
            new RaceRounds(node, nodeSeed, senders, counts).play(rounds);
        } catch (AssertionError e) {
            throw new AssertionError("seed " + nodeSeed + ": " + e.getMessage(), e);
        }
        LOG.log(INFO, "{0} rounds so far", counts.get("rounds"));
        return null;
    }
}
