/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests each guarantee with a history that just satisfies it and one that violates it. */
final class ClientHistoryTest extends HistoryScenario {
    @Test
    void sentReceivedAndDeletedMessageIsValid() {
        send("a-0");
        pull("x", "a-0");
        delete("x", "a-0");

        assertValid();
        var verdict = history.check();
        verdict.requireValid();
        assertThat(verdict.summary())
                .isEqualTo(
                        "1 messages, 1 acknowledged, 0 of unknown outcome, 0 rolled back, 1 received, 0 of them more than once,"
                                + " the latest 0 ms after its delay");
        assertThat(history.acknowledgements()).isEqualTo(1);
        assertThat(history.receptions()).isEqualTo(1);
        assertThat(history.deletes()).isEqualTo(1);
        assertThat(history.receivers()).containsExactly("x");
    }

    @Test
    void acknowledgedMessageThatWasNeverReceivedIsLost() {
        send("a-0");
        send("a-1");
        pull("x", "a-1");
        delete("x", "a-1");

        assertViolated(GuaranteeViolation.LOST, "a-0");
        assertThatThrownBy(() -> history.check().requireValid())
                .hasMessageContaining(
                        "1 acknowledged but never received:\n  a-0: sending 0 acknowledged 0 (ms)\n(2 messages,");
    }

    @Test
    void retriedAndAcknowledgedMessageThatWasNeverReceivedIsLost() {
        history.sending(message("a-0").withDuplicateId());
        history.failed("a-0");
        history.sending(message("a-0").withDuplicateId());
        history.acknowledged("a-0");

        assertViolated(GuaranteeViolation.LOST, "a-0");
        assertThat(history.acknowledgements()).isEqualTo(1);
    }

    @Test
    void sendWithUnknownOutcomeMayOrMayNotBeReceived() {
        history.sending(message("a-0"));
        history.sending(message("a-1"));
        history.failed("a-1");
        history.sending(message("a-2"));
        pull("x", "a-2");
        delete("x", "a-2");

        assertValid();
        assertThat(history.check().counts().unknown()).isEqualTo(3);
    }

    @Test
    void messageThatWasNeverSentIsUnexpected() {
        send("a-0");
        pull("x", "a-0");
        delete("x", "a-0");
        pull("x", "a-1");
        delete("x", "a-1");
        pull("x", "b-0");
        pull("x", "nonsense");

        assertViolated(GuaranteeViolation.UNEXPECTED, "a-1", "b-0", "nonsense");
    }

    @Test
    void invalidBodyIsReportedAsCorrupt() {
        history.corrupt("x", "?".repeat(100));

        assertViolated(GuaranteeViolation.CORRUPT, "?".repeat(80) + "...");
    }

    @Test
    void rolledBackMessageMustNeverBeReceived() {
        history.sending(message("a-0").inTransaction("t"));
        history.rolledBack("a-0");
        history.sending(message("a-1").inTransaction("u"));
        history.rolledBack("a-1");
        assertValid();
        assertThat(history.check().counts().withdrawn()).isEqualTo(2);

        pull("x", "a-1");
        delete("x", "a-1");

        assertViolated(GuaranteeViolation.WITHDRAWN, "a-1");
    }

    @Test
    void acknowledgedMessageCannotBeRolledBack() {
        send("a-0");

        assertThatThrownBy(() -> history.rolledBack("a-0")).isInstanceOf(InconsistentHistoryException.class);
    }

    @Test
    void transactionalMessageMayBeReceivedOnlyAfterCommitRequest() {
        history.sending(message("a-0").inTransaction("t"));
        history.sending(message("b-0").inTransaction("u"));
        pull("x", "b-0");
        history.committing("t");
        history.committing("u");
        pull("x", "a-0");
        delete("x", "a-0");
        delete("x", "b-0");
        history.acknowledged("a-0");
        history.acknowledged("b-0");

        assertViolated(GuaranteeViolation.UNCOMMITTED, "b-0");
    }

    @Test
    void transactionWithUnknownOutcomeMustBeAtomic() {
        for (var name : List.of("a-0", "a-1")) {
            history.sending(message(name).inTransaction("neither"));
        }
        for (var name : List.of("a-2", "a-3")) {
            history.sending(message(name).inTransaction("both"));
            history.failed(name);
            pull("x", name);
            delete("x", name);
        }
        assertValid();

        for (var name : List.of("a-4", "a-5")) {
            history.sending(message(name).inTransaction("torn"));
            history.failed(name);
        }
        pull("x", "a-4");
        delete("x", "a-4");

        assertViolated(GuaranteeViolation.TORN, "a-5");
    }

    @Test
    void receivedMessageThatDisappearsWithoutDeleteHasVanished() {
        send("a-0");
        pull("x", "a-0");
        history.releasing("x", List.of("a-0"));
        send("a-1");
        push("x", "a-1");
        send("a-2");
        push("x", "a-2");
        push("y", "a-2");
        delete("y", "a-2");

        assertViolated(GuaranteeViolation.VANISHED, "a-0", "a-1");
    }

    @Test
    void redeliveryProvesThatEarlierDeleteHadNoEffect() {
        send("a-0");
        pull("x", "a-0");
        history.deleting("x", List.of("a-0"));
        advanceClock(LEASE);
        pull("y", "a-0");

        assertViolated(GuaranteeViolation.VANISHED, "a-0");
    }

    @Test
    void deliveryFromPossiblyLostSessionIsNotViolation() {
        send("a-0");
        history.faultStarted();
        push("x", "a-0");
        delete("x", "a-0");
        push("y", "a-0");

        assertValid();
    }

    @Test
    void deleteWithUnknownOutcomeMayOrMayNotTakeEffect() {
        send("a-0");
        pull("x", "a-0");
        history.deleting("x", List.of("a-0"));
        send("a-1");
        pull("x", "a-1");
        history.deleting("x", List.of("a-1"));
        advanceClock(LEASE);
        pull("x", "a-1");
        delete("x", "a-1");

        assertValid();
        assertThat(history.check().counts().duplicates()).isEqualTo(1);
    }

    @Test
    void rejectedDeleteHasNoEffectUnlessItWasRetried() {
        for (var name : List.of("a-0", "a-1")) {
            send(name);
            pull("x", name);
            history.deleting("x", List.of(name));
        }
        history.deleting("x", List.of("a-1"));
        history.deleteRejected("x", List.of("a-0", "a-1"));

        assertViolated(GuaranteeViolation.VANISHED, "a-0");
    }

    @Test
    void acknowledgedDeleteIsFinalForLaterRequests() {
        send("a-0");
        pull("x", "a-0");
        delete("x", "a-0");
        advanceClock(LONG);
        pull("y", "a-0");
        history.deleting("y", List.of("a-0"));
        send("a-1");
        push("x", "a-1");
        delete("x", "a-1");
        push("y", "a-1");
        history.deleting("y", List.of("a-1"));

        assertViolated(GuaranteeViolation.UNDONE, "a-0", "a-1");
    }

    @Test
    void receiveRequestedBeforeDeleteMayCompleteAfterIt() {
        send("a-0");
        var asked = history.now();
        advanceClock(LEASE);
        pull("x", "a-0");
        delete("x", "a-0");
        history.received("y", "a-0", asked, LEASE);
        history.deleting("y", List.of("a-0"));

        assertValid();
    }

    @Test
    void twoAcknowledgedDeletesOfOneMessageAreViolation() {
        send("a-0");
        var asked = history.now();
        advanceClock(LEASE);
        pull("x", "a-0");
        delete("x", "a-0");
        history.received("y", "a-0", asked, LEASE);
        delete("y", "a-0");

        assertViolated(GuaranteeViolation.SHARED, "a-0");
    }

    @Test
    void sendDuringFaultMayBeStoredAndDeletedTwice() {
        history.sending(message("a-0"));
        history.faultStarted();
        send("a-1");
        history.acknowledged("a-0");
        history.faultEnded();
        history.sending(message("a-2"));
        history.failed("a-2");
        send("a-3");
        history.disturbed(history.now() - 5);
        consumeTwice("a-0", "a-1", "a-2", "a-3");
        assertValid();
        assertThat(history.check().counts().twins()).isEqualTo(4);

        send("a-4");
        history.faultStarted();
        consumeTwice("a-4");

        assertViolated(GuaranteeViolation.UNDONE, "a-4");
    }

    @Test
    void clientWithoutAutomaticResendAllowsNoDuplicateDespiteFault() {
        history.faultStarted();
        history.sending(message("a-0").withoutAutomaticResend());
        history.failed("a-0");
        history.sending(message("a-0").withoutAutomaticResend());
        history.acknowledged("a-0");
        consumeTwice("a-0");
        assertValid();

        history.sending(message("a-1").withoutAutomaticResend());
        history.acknowledged("a-1");
        history.sending(message("a-2").withoutAutomaticResend());
        history.failed("a-2");
        consumeTwice("a-1", "a-2");

        assertViolated(GuaranteeViolation.UNDONE, "a-1", "a-2");
    }

    @Test
    void duplicateIdAllowsNoDuplicateDespiteFault() {
        history.faultStarted();
        history.sending(message("a-0").withDuplicateId());
        history.sending(message("a-0").withDuplicateId());
        history.acknowledged("a-0");
        pull("x", "a-0");
        advanceClock(LEASE);
        pull("y", "a-0");
        delete("y", "a-0");
        assertValid();

        history.sending(message("a-1").withDuplicateId());
        history.acknowledged("a-1");
        consumeTwice("a-1");

        assertViolated(GuaranteeViolation.TWICE, "a-1");
    }

    @Test
    void duplicateThatWasReceivedButNeverDeletedHasVanished() {
        history.faultStarted();
        send("a-0");
        history.faultEnded();
        pull("x", "a-0");
        delete("x", "a-0");
        advanceClock(LONG);
        pull("y", "a-0");

        assertViolated(GuaranteeViolation.VANISHED, "a-0");
    }

    @Test
    void leasedMessageMustNotBeDeliveredToAnotherClient() {
        send("a-0");
        var asked = history.now();
        pull("x", "a-0");
        history.releasing("x", List.of("a-0"));
        pull("y", "a-0");
        advanceClock(LEASE);
        history.received("z", "a-0", asked, LEASE);
        delete("z", "a-0");
        assertValid();

        send("a-1");
        pull("x", "a-1");
        pull("y", "a-1");
        history.deleting("y", List.of("a-1"));
        send("a-2");
        pull("x", "a-2");
        push("y", "a-2");
        history.deleting("y", List.of("a-2"));
        history.deleting("x", List.of("a-2"));

        assertViolated(GuaranteeViolation.SHARED, "a-1", "a-2");
    }

    @Test
    void leaseMayExpireSlightlyEarlyOnClusterClock() {
        send("a-0");
        pull("x", "a-0");
        advanceClock(LEASE.multipliedBy(9).dividedBy(10).minusMillis(500));
        pull("y", "a-0");
        delete("y", "a-0");

        assertValid();
    }

    @Test
    void extendedLeaseHoldsMessageLonger() {
        for (var name : List.of("a-0", "a-1")) {
            send(name);
            pull("x", name);
            history.releasing("x", List.of(name));
            var asked = history.now();
            if (name.equals("a-1")) {
                history.leaseChanged("x", name, asked, LONG);
            }
            advanceClock(LEASE);
            pull("y", name);
            history.deleting("y", List.of(name));
        }

        assertViolated(GuaranteeViolation.SHARED, "a-1");
    }

    @Test
    void possiblyLostSessionDoesNotHoldMessage() {
        send("a-0");
        push("x", "a-0");
        pull("y", "a-0");
        delete("y", "a-0");
        assertValid();

        send("a-1");
        history.faultStarted();
        history.faultEnded();
        push("x", "a-1");
        history.deleting("x", List.of("a-1"));
        pull("y", "a-1");
        push("x", "a-1");
        delete("y", "a-1");

        assertValid();
    }

    @Test
    void sessionMustHaveHeldMessageUntilItsAcknowledgedDelete() {
        send("a-0");
        pull("y", "a-0");
        history.releasing("y", List.of("a-0"));
        push("x", "a-0");
        delete("x", "a-0");
        assertValid();

        send("a-1");
        history.faultStarted();
        push("x", "a-1");
        pull("y", "a-1");
        history.deleting("y", List.of("a-1"));
        delete("x", "a-1");

        assertViolated(GuaranteeViolation.SHARED, "a-1");
    }

    @Test
    void delayedMessageMustNotArriveEarlierThanProtocolAllows() {
        var delay = Duration.ofSeconds(2);
        var slack = Duration.ofMillis(100);
        for (var name : List.of("a-0", "b-0")) {
            history.sending(message(name).withDelay(delay, slack));
            history.acknowledged(name);
        }
        advanceClock(Duration.ofMillis(1890));
        pull("x", "b-0");
        delete("x", "b-0");
        advanceClock(Duration.ofMillis(10));
        pull("x", "a-0");
        delete("x", "a-0");

        assertViolated(GuaranteeViolation.EARLY, "b-0");
    }

    @Test
    void latenessOfDelayedMessageExcludesDisruptions() {
        history.sending(message("a-0").withDelay(Duration.ofSeconds(2), Duration.ZERO));
        history.sending(message("a-1").withDelay(Duration.ofSeconds(2), Duration.ZERO));
        advanceClock(Duration.ofSeconds(5));
        pull("x", "a-0");
        assertThat(history.check().counts().latest().toMillis()).isEqualTo(3000);

        history.faultStarted();
        advanceClock(LONG);
        history.faultEnded();
        advanceClock(Duration.ofSeconds(1));
        pull("x", "a-1");
        assertThat(history.check().counts().latest().toMillis()).isEqualTo(3000);
    }

    @Test
    void restoreRequiresOnlyMessagesAcknowledgedBeforeBackup() {
        send("a-0");
        send("a-1");
        var backup = history.now();
        send("a-2");
        pull("x", "a-1");
        delete("x", "a-1");

        history.restored(backup);

        assertViolated(GuaranteeViolation.LOST, "a-0");
    }

    @Test
    void staleReceiptHandleMustBeRejected() {
        send("a-0");
        history.faultStarted();
        send("a-1");
        for (var name : List.of("a-0", "a-1")) {
            pull("x", name);
            advanceClock(LEASE);
            pull("y", name);
            history.staleHandleAccepted(name);
            delete("y", name);
        }

        assertViolated(GuaranteeViolation.STALE_HANDLE, "a-0");
    }

    @Test
    void bothDuplicatesInOneBatchCanBeDeleted() {
        history.faultStarted();
        send("a-0");
        pull("x", "a-0");
        pull("x", "a-0");
        delete("x", "a-0", "a-0");

        assertValid();
    }

    @Test
    void reportAboutUnknownMessageIsInconsistent() {
        send("a-0");
        pull("x", "a-0");

        assertThatThrownBy(() -> history.deleting("y", List.of("a-0")))
                .hasMessageContaining("y reported an operation on a-0");
        assertThatThrownBy(() -> history.acknowledged("a-1")).hasMessageContaining("no send was recorded for a-1");
    }

    @Test
    void longListOfFindingsIsTruncated() {
        sendAll("a", 0, 20);

        assertThat(history.check().count(GuaranteeViolation.LOST)).isEqualTo(20);
        assertThat(history.check().describeViolations())
                .contains("20 acknowledged but never received:\n  a-0: ")
                .contains("\n  ...\n");
    }
}
