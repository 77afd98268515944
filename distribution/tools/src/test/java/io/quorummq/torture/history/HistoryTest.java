/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests each guarantee with a history that just satisfies it and one that violates it. */
final class HistoryTest extends HistoryScenario {
    @Test
    void sentReceivedAndDeletedMessageIsValid() {
        send("a-0");
        pull("x", "a-0");
        delete("x", "a-0");

        assertSound();
        var verdict = history.verdict();
        verdict.requireSound();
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

        assertBroken(Breach.LOST, "a-0");
        assertThatThrownBy(() -> history.verdict().requireSound())
                .hasMessageContaining(
                        "1 acknowledged but never received:\n  a-0: sending 0 acknowledged 0 (ms)\n(2 messages,");
    }

    @Test
    void retriedAndAcknowledgedMessageThatWasNeverReceivedIsLost() {
        history.sending(message("a-0").once());
        history.failed("a-0");
        history.sending(message("a-0").once());
        history.acknowledged("a-0");

        assertBroken(Breach.LOST, "a-0");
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

        assertSound();
        assertThat(history.verdict().counts().unknown()).isEqualTo(3);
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

        assertBroken(Breach.UNEXPECTED, "a-1", "b-0", "nonsense");
    }

    @Test
    void invalidBodyIsReportedAsCorrupt() {
        history.corrupt("x", "?".repeat(100));

        assertBroken(Breach.CORRUPT, "?".repeat(80) + "...");
    }

    @Test
    void rolledBackMessageMustNeverBeReceived() {
        history.sending(message("a-0").in("t"));
        history.withdrawn("a-0");
        history.sending(message("a-1").in("u"));
        history.withdrawn("a-1");
        assertSound();
        assertThat(history.verdict().counts().withdrawn()).isEqualTo(2);

        pull("x", "a-1");
        delete("x", "a-1");

        assertBroken(Breach.WITHDRAWN, "a-1");
    }

    @Test
    void acknowledgedMessageCannotBeRolledBack() {
        send("a-0");

        assertThatThrownBy(() -> history.withdrawn("a-0")).isInstanceOf(Contradiction.class);
    }

    @Test
    void transactionalMessageMayBeReceivedOnlyAfterCommitRequest() {
        history.sending(message("a-0").in("t"));
        history.sending(message("b-0").in("u"));
        pull("x", "b-0");
        history.committing("t");
        history.committing("u");
        pull("x", "a-0");
        delete("x", "a-0");
        delete("x", "b-0");
        history.acknowledged("a-0");
        history.acknowledged("b-0");

        assertBroken(Breach.UNCOMMITTED, "b-0");
    }

    @Test
    void transactionWithUnknownOutcomeMustBeAtomic() {
        for (var name : List.of("a-0", "a-1")) {
            history.sending(message(name).in("neither"));
        }
        for (var name : List.of("a-2", "a-3")) {
            history.sending(message(name).in("both"));
            history.failed(name);
            pull("x", name);
            delete("x", name);
        }
        assertSound();

        for (var name : List.of("a-4", "a-5")) {
            history.sending(message(name).in("torn"));
            history.failed(name);
        }
        pull("x", "a-4");
        delete("x", "a-4");

        assertBroken(Breach.TORN, "a-5");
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

        assertBroken(Breach.VANISHED, "a-0", "a-1");
    }

    @Test
    void redeliveryProvesThatEarlierDeleteHadNoEffect() {
        send("a-0");
        pull("x", "a-0");
        history.deleting("x", List.of("a-0"));
        later(LEASE);
        pull("y", "a-0");

        assertBroken(Breach.VANISHED, "a-0");
    }

    @Test
    void deliveryFromPossiblyLostSessionIsNotViolation() {
        send("a-0");
        history.broken();
        push("x", "a-0");
        delete("x", "a-0");
        push("y", "a-0");

        assertSound();
    }

    @Test
    void deleteWithUnknownOutcomeMayOrMayNotTakeEffect() {
        send("a-0");
        pull("x", "a-0");
        history.deleting("x", List.of("a-0"));
        send("a-1");
        pull("x", "a-1");
        history.deleting("x", List.of("a-1"));
        later(LEASE);
        pull("x", "a-1");
        delete("x", "a-1");

        assertSound();
        assertThat(history.verdict().counts().duplicates()).isEqualTo(1);
    }

    @Test
    void rejectedDeleteHasNoEffectUnlessItWasRetried() {
        for (var name : List.of("a-0", "a-1")) {
            send(name);
            pull("x", name);
            history.deleting("x", List.of(name));
        }
        history.deleting("x", List.of("a-1"));
        history.deleteRefused("x", List.of("a-0", "a-1"));

        assertBroken(Breach.VANISHED, "a-0");
    }

    @Test
    void acknowledgedDeleteIsFinalForLaterRequests() {
        send("a-0");
        pull("x", "a-0");
        delete("x", "a-0");
        later(LONG);
        pull("y", "a-0");
        history.deleting("y", List.of("a-0"));
        send("a-1");
        push("x", "a-1");
        delete("x", "a-1");
        push("y", "a-1");
        history.deleting("y", List.of("a-1"));

        assertBroken(Breach.UNDONE, "a-0", "a-1");
    }

    @Test
    void receiveRequestedBeforeDeleteMayCompleteAfterIt() {
        send("a-0");
        var asked = history.now();
        later(LEASE);
        pull("x", "a-0");
        delete("x", "a-0");
        history.received("y", "a-0", asked, LEASE);
        history.deleting("y", List.of("a-0"));

        assertSound();
    }

    @Test
    void twoAcknowledgedDeletesOfOneMessageAreViolation() {
        send("a-0");
        var asked = history.now();
        later(LEASE);
        pull("x", "a-0");
        delete("x", "a-0");
        history.received("y", "a-0", asked, LEASE);
        delete("y", "a-0");

        assertBroken(Breach.SHARED, "a-0");
    }

    @Test
    void sendDuringFaultMayBeStoredAndDeletedTwice() {
        history.sending(message("a-0"));
        history.broken();
        send("a-1");
        history.acknowledged("a-0");
        history.healed();
        history.sending(message("a-2"));
        history.failed("a-2");
        send("a-3");
        history.disturbed(history.now() - 5);
        twice("a-0", "a-1", "a-2", "a-3");
        assertSound();
        assertThat(history.verdict().counts().twins()).isEqualTo(4);

        send("a-4");
        history.broken();
        twice("a-4");

        assertBroken(Breach.UNDONE, "a-4");
    }

    @Test
    void clientWithoutAutomaticResendAllowsNoDuplicateDespiteFault() {
        history.broken();
        history.sending(message("a-0").unrepeated());
        history.failed("a-0");
        history.sending(message("a-0").unrepeated());
        history.acknowledged("a-0");
        twice("a-0");
        assertSound();

        history.sending(message("a-1").unrepeated());
        history.acknowledged("a-1");
        history.sending(message("a-2").unrepeated());
        history.failed("a-2");
        twice("a-1", "a-2");

        assertBroken(Breach.UNDONE, "a-1", "a-2");
    }

    @Test
    void duplicateIdAllowsNoDuplicateDespiteFault() {
        history.broken();
        history.sending(message("a-0").once());
        history.sending(message("a-0").once());
        history.acknowledged("a-0");
        pull("x", "a-0");
        later(LEASE);
        pull("y", "a-0");
        delete("y", "a-0");
        assertSound();

        history.sending(message("a-1").once());
        history.acknowledged("a-1");
        twice("a-1");

        assertBroken(Breach.TWICE, "a-1");
    }

    @Test
    void duplicateThatWasReceivedButNeverDeletedHasVanished() {
        history.broken();
        send("a-0");
        history.healed();
        pull("x", "a-0");
        delete("x", "a-0");
        later(LONG);
        pull("y", "a-0");

        assertBroken(Breach.VANISHED, "a-0");
    }

    @Test
    void leasedMessageMustNotBeDeliveredToAnotherClient() {
        send("a-0");
        var asked = history.now();
        pull("x", "a-0");
        history.releasing("x", List.of("a-0"));
        pull("y", "a-0");
        later(LEASE);
        history.received("z", "a-0", asked, LEASE);
        delete("z", "a-0");
        assertSound();

        send("a-1");
        pull("x", "a-1");
        pull("y", "a-1");
        history.deleting("y", List.of("a-1"));
        send("a-2");
        pull("x", "a-2");
        push("y", "a-2");
        history.deleting("y", List.of("a-2"));
        history.deleting("x", List.of("a-2"));

        assertBroken(Breach.SHARED, "a-1", "a-2");
    }

    @Test
    void leaseMayExpireSlightlyEarlyOnClusterClock() {
        send("a-0");
        pull("x", "a-0");
        later(LEASE.multipliedBy(9).dividedBy(10).minusMillis(500));
        pull("y", "a-0");
        delete("y", "a-0");

        assertSound();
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
            later(LEASE);
            pull("y", name);
            history.deleting("y", List.of(name));
        }

        assertBroken(Breach.SHARED, "a-1");
    }

    @Test
    void possiblyLostSessionDoesNotHoldMessage() {
        send("a-0");
        push("x", "a-0");
        pull("y", "a-0");
        delete("y", "a-0");
        assertSound();

        send("a-1");
        history.broken();
        history.healed();
        push("x", "a-1");
        history.deleting("x", List.of("a-1"));
        pull("y", "a-1");
        push("x", "a-1");
        delete("y", "a-1");

        assertSound();
    }

    @Test
    void sessionMustHaveHeldMessageUntilItsAcknowledgedDelete() {
        send("a-0");
        pull("y", "a-0");
        history.releasing("y", List.of("a-0"));
        push("x", "a-0");
        delete("x", "a-0");
        assertSound();

        send("a-1");
        history.broken();
        push("x", "a-1");
        pull("y", "a-1");
        history.deleting("y", List.of("a-1"));
        delete("x", "a-1");

        assertBroken(Breach.SHARED, "a-1");
    }

    @Test
    void delayedMessageMustNotArriveEarlierThanProtocolAllows() {
        var delay = Duration.ofSeconds(2);
        var slack = Duration.ofMillis(100);
        for (var name : List.of("a-0", "b-0")) {
            history.sending(message(name).later(delay, slack));
            history.acknowledged(name);
        }
        later(Duration.ofMillis(1890));
        pull("x", "b-0");
        delete("x", "b-0");
        later(Duration.ofMillis(10));
        pull("x", "a-0");
        delete("x", "a-0");

        assertBroken(Breach.EARLY, "b-0");
    }

    @Test
    void latenessOfDelayedMessageExcludesDisruptions() {
        history.sending(message("a-0").later(Duration.ofSeconds(2), Duration.ZERO));
        history.sending(message("a-1").later(Duration.ofSeconds(2), Duration.ZERO));
        later(Duration.ofSeconds(5));
        pull("x", "a-0");
        assertThat(history.verdict().counts().latest().toMillis()).isEqualTo(3000);

        history.broken();
        later(LONG);
        history.healed();
        later(Duration.ofSeconds(1));
        pull("x", "a-1");
        assertThat(history.verdict().counts().latest().toMillis()).isEqualTo(3000);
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

        assertBroken(Breach.LOST, "a-0");
    }

    @Test
    void staleReceiptHandleMustBeRejected() {
        send("a-0");
        history.broken();
        send("a-1");
        for (var name : List.of("a-0", "a-1")) {
            pull("x", name);
            later(LEASE);
            pull("y", name);
            history.staleHandleAccepted(name);
            delete("y", name);
        }

        assertBroken(Breach.STALE_HANDLE, "a-0");
    }

    @Test
    void bothDuplicatesInOneBatchCanBeDeleted() {
        history.broken();
        send("a-0");
        pull("x", "a-0");
        pull("x", "a-0");
        delete("x", "a-0", "a-0");

        assertSound();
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

        assertThat(history.verdict().count(Breach.LOST)).isEqualTo(20);
        assertThat(history.verdict().complaint())
                .contains("20 acknowledged but never received:\n  a-0: ")
                .contains("\n  ...\n");
    }
}
