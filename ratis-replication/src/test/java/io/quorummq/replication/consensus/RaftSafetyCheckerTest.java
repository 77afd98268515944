/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.store.LogPosition;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Shows that each rule of the checker can fail, and that it allows the legal histories closest to a violation. */
final class RaftSafetyCheckerTest {
    private final List<Member> members = List.of(member());
    private final ModelEntry empty = ModelEntry.emptyLog(members);
    private final RaftSafetyChecker checker = new RaftSafetyChecker(empty);
    private final ModelEntry first = checker.written(empty.append(1));
    private final ModelEntry second = checker.written(first.append(1));
    private final ModelEntry third = checker.written(second.append(1));
    private final ModelEntry conflicting = checker.written(first.append(2));

    @Test
    void rejectsTwoVotesInOneTerm() {
        checker.voted(2, "a", first);
        checker.voted(2, "a", first);
        endRound(2, first);

        checker.voted(2, "b", first);

        assertViolation(2, first, "election safety: the node voted for a and b");
    }

    @Test
    void rejectsALeaderWithoutAMajority() {
        checker.elected(2);
        checker.led(2);
        endRound(2, first);

        checker.led(3);

        assertViolation(3, first, "election safety: the node acted as the leader of term 3");
    }

    @Test
    void rejectsAForgottenTerm() {
        checker.accepted(3);

        assertViolation(2, first, "election safety: the term went back");
    }

    @Test
    void rejectsAnAcceptedRequestOfAnEarlierTerm() {
        endRound(2, first);

        checker.acknowledged(1, second);

        assertViolation(2, second, "election safety: the node accepted term 1");
    }

    @Test
    void rejectsVoteForCandidateMissingEntryAcknowledgedInSameRound() {
        checker.voted(2, "a", first);
        checker.acknowledged(1, second);

        assertViolation(2, second, "leader completeness");
    }

    @Test
    void rejectsVoteForCandidateMissingEntryAcknowledgedEarlier() {
        checker.acknowledged(1, second);
        endRound(1, second);

        checker.voted(2, "a", first);

        assertViolation(2, second, "leader completeness");
    }

    @Test
    void rejectsPreVoteForCandidateMissingEntryAcknowledgedEarlier() {
        checker.acknowledged(1, second);
        checker.preVoted(first);
        endRound(1, second);

        checker.preVoted(first);

        assertViolation(1, second, "leader completeness");
    }

    @Test
    void allowsAVoteThatPrecedesTheAppendsOfItsTerm() {
        checker.acknowledged(2, conflicting);
        checker.voted(2, "a", first);

        assertThat(endRound(2, conflicting)).isSameAs(conflicting);
    }

    @Test
    void truncationDoesNotExcuseVoteInEarlierTerm() {
        var later = checker.written(first.append(3));
        checker.acknowledged(1, second);
        checker.voted(2, "a", first);
        checker.acknowledged(3, later);

        assertViolation(3, later, "leader completeness");
    }

    @Test
    void allowsLaterLeaderToReplaceAcknowledgedEntriesWhenReplyIsLost() {
        checker.acknowledged(1, third);
        checker.mayHaveAppended(2, conflicting);

        assertThat(endRound(2, conflicting)).isSameAs(conflicting);
    }

    @Test
    void rejectsATruncationByEntriesThatMatch() {
        checker.acknowledged(1, third);
        checker.acknowledged(2, second);

        assertViolation(2, second, "log matching: the node acknowledged 1/2");
    }

    @Test
    void rejectsATruncationByAnEarlierLeader() {
        checker.acknowledged(2, conflicting);
        checker.acknowledged(1, second);

        assertViolation(2, second, "log matching: the node acknowledged 2/1");
    }

    @Test
    void rejectsAnEntryThatNoLeaderWrote() {
        assertViolation(5, first.append(5), "no leader wrote");
    }

    @Test
    void rejectsApplyingAnUncommittedEntry() {
        checker.committed(first);
        checker.applied(first.position(), first.payload());
        endRound(1, second);

        checker.applied(second.position(), second.payload());

        assertViolation(1, second, "log matching: the node applied");
    }

    @Test
    void rejectsApplyingAnEntryOfAnotherTerm() {
        checker.committed(conflicting);
        checker.applied(new LogPosition(1, 1), conflicting.payload());

        assertViolation(2, conflicting, "log matching: the node applied");
    }

    @Test
    void rejectsApplyingAnotherPayload() {
        checker.committed(first);
        checker.applied(first.position(), "other");

        assertViolation(1, first, "log matching: the node applied");
    }

    @Test
    void allowsNoticeConfigurationOnlyUntilLogReachesIt() {
        var noticed = checker.written(first.appendConfiguration(1, members));
        var later = checker.written(noticed.appendConfiguration(1, List.of(member())));
        var unrelated = checker.written(empty.appendConfiguration(2, List.of(member())));
        checker.mayHaveAdopted(noticed);
        endRound(2, unrelated);

        assertViolation(2, later, "configuration");
    }

    private ModelEntry endRound(long term, ModelEntry log) {
        return checker.endRound(term, log.position(), members);
    }

    private void assertViolation(long term, ModelEntry log, String text) {
        assertThatThrownBy(() -> endRound(term, log))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(text);
    }

    private static Member member() {
        return new Member(UUID.randomUUID(), "n1", "127.0.0.1", 1);
    }
}
