/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;

/**
 * A fault that kills the leader and cuts a follower's power right after it has voted for the other follower. A vote
 * that was counted must be on disk, or the node could vote again in the same term and two leaders could be elected.
 */
final class PowerCutAfterVoteFault implements Fault {
    private static final Duration CUT_MIN = Duration.ofMillis(1);
    private static final Duration CUT_MAX = Duration.ofMillis(30);
    private static final Duration VOTED_MAX = Duration.ofSeconds(30);

    @Override
    public String name() {
        return "power-cut-after-vote";
    }

    @Override
    public String description() {
        return "the leader is killed, and a follower loses power right after voting for the new leader";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.DISKS, FaultPrerequisite.SYNC);
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var leader = FaultTargetRole.LEADER.pickNode(context);
        var voter = FaultTargetRole.FOLLOWER.pickNode(context);
        var others = context.replicasExcept(leader).stream()
                .filter(node -> node != voter)
                .toList();
        // Only a bare majority may remain, so that no leader can be elected without the voter.
        var candidates = others.subList(0, (others.size() + 2) / 2);
        var surplus = others.subList(candidates.size(), others.size());
        var later = context.randomDuration(CUT_MIN, CUT_MAX);
        context.note("%s is killed; %s loses power %d ms after its vote"
                .formatted(leader.label(), voter.label(), later.toMillis()));
        context.markDisruption();
        surplus.forEach(LocalNode::kill);
        voter.sync().cutPowerAfterVote(later);
        leader.kill();
        var counted = termOfLeaderUntilPowerIsCut(context, voter, candidates);
        voter.kill();
        voter.sync().clearFaults();
        voter.disk().remount();
        requireDurable(context, voter, counted);
        leader.start();
        voter.start();
        for (var node : surplus) {
            node.start();
        }
        context.awaitHealthy();
        context.awaitService();
    }

    /**
     * Returns the last term in which another follower was the leader, which was possible only with this vote, or 0 if
     * none ever was.
     */
    private static long termOfLeaderUntilPowerIsCut(FaultContext context, LocalNode voter, List<LocalNode> candidates)
            throws Exception {
        var term = new long[1];
        FaultWaits.until(
                context,
                VOTED_MAX,
                voter.label() + " did not vote",
                () -> !voter.sync().isPowerCutPending());
        FaultWaits.holdsWithin(context, VOTED_MAX, () -> {
            for (var candidate : candidates) {
                term[0] = Math.max(term[0], termIfLeader(candidate, context.shard()));
            }
            return !voter.isAlive();
        });
        return term[0];
    }

    /**
     * Returns the node's term if it is the leader, or 0. The term is read first, so a node that then reports being the
     * leader is so in that term or a later one.
     */
    private static long termIfLeader(LocalNode node, int shard) {
        try {
            var term = node.metrics().term(shard);
            return node.metrics().isLeader(shard) ? term : 0;
        } catch (IOException noAnswer) {
            return 0;
        }
    }

    private static void requireDurable(FaultContext context, LocalNode voter, long counted) throws IOException {
        var vote = NodeFiles.of(voter, context.shard()).vote();
        var properties = new Properties();
        properties.load(new StringReader(Files.readString(vote)));
        var kept = Long.parseLong(properties.getProperty("term", "0"));
        context.note(
                counted == 0
                        ? "the vote was not counted before the power was cut"
                        : "the vote was counted in term %d; the term on disk is %d".formatted(counted, kept));
        if (kept < counted) {
            throw new FaultFailure("%s voted in term %d, but after a power cut its stored term is only %d (%s)"
                    .formatted(voter.label(), counted, kept, vote));
        }
    }
}
