/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static io.quorummq.torture.history.ClientLibrary.QPID;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ApplicationHistoryTest {
    private static final Exception CLOSED = new IOException("closed");

    private long now;
    private final ApplicationHistory history = new ApplicationHistory(() -> now);
    private final ApplicationHistory.Sender sender = history.sender(QPID, false);

    ApplicationHistoryTest() {
        history.beginDisruption("stop");
    }

    @Test
    void plannedStopMustNotStoreASendTwiceHoweverLongTheReconnectTakes() {
        var number = sender.begin();
        sender.interrupted();
        now += Duration.ofMinutes(1).toNanos();
        sender.interrupted();
        sender.confirmed();
        store(number, "a", "b");

        assertThat(afterPlannedStop()).containsExactly("stop: Qpid JMS: stored twice: 1, such as send 0");
    }

    @Test
    void plannedStopMustNotStoreASendThatThrew() {
        sender.begin();
        sender.failed(CLOSED);
        store(sender.begin(), "a");
        sender.failed(CLOSED);

        assertThat(afterPlannedStop()).containsExactly("stop: Qpid JMS: threw but stored: 1, such as send 1");
    }

    @Test
    void crashOrUnplannedElectionExcusesBothButTheyAreCounted() {
        store(sender.begin(), "a", "b");
        sender.failed(CLOSED);

        var report = history.check();

        assertThat(report.violations()).isEmpty();
        assertThat(report.table(false)).contains("| all | Qpid JMS | 0 | 0 | 1 | 1 | 0 | 0 | 0 | 1 | - |");
    }

    @Test
    void timeoutExcusesASendInAPlannedStop() {
        store(sender.begin(), "a", "b");
        now += ApplicationHistory.RESPONSE_MAX.toNanos();
        sender.failed(CLOSED);

        assertThat(afterPlannedStop()).isEmpty();
    }

    @Test
    void callTimeoutExcusesTheSendsThatFollowIt() {
        sender.begin();
        now += ApplicationHistory.CALL_MAX.toNanos();
        sender.failed(CLOSED);
        store(sender.begin(), "a");
        sender.failed(CLOSED);

        assertThat(afterPlannedStop()).isEmpty();
    }

    @Test
    void plannedStopIsNotBlamedForASendOfThePreviousFault() {
        store(sender.begin(), "a", "b");
        history.beginDisruption("transfer");
        sender.confirmed();

        assertThat(afterPlannedStop()).isEmpty();
    }

    @Test
    void idempotentSendMustBeStoredOnceEvenInACrash() {
        var adapter = history.sender(ClientLibrary.ADAPTER, false);
        store(adapter.begin(), "a", "b");
        adapter.confirmed();

        assertThat(history.check().violations())
                .containsExactly("stop: idempotent adapter: stored twice: 1, such as send 0");
    }

    @Test
    void confirmedSendMustBeStored() {
        sender.begin();
        sender.confirmed();

        assertThat(history.check().violations()).containsExactly("stop: Qpid JMS: lost: 1, such as send 0");
    }

    @Test
    void repeatedDeliveryMustBeFlagged() {
        history.received(QPID, ConsumerKind.QUEUE_CONSUMER, 7, true);
        history.received(QPID, ConsumerKind.QUEUE_CONSUMER, 7, false);
        store(sender.begin(), "a", "a");
        sender.confirmed();

        assertThat(afterPlannedStop())
                .containsExactly(
                        "stop: Qpid JMS: unflagged repeats: 1, such as heartbeat 7 of the queue consumer",
                        "stop: REST: unflagged repeats: 1, such as message a");
    }

    @Test
    void flaggedRepeatsCopiesForOtherConsumersAndSecondRepliesAreAllowed() {
        for (var kind : ConsumerKind.values()) {
            history.received(QPID, kind, 7, false);
            history.received(QPID, kind, 7, kind != ConsumerKind.TEMPORARY_QUEUE);
        }

        assertThat(history.check().violations()).isEmpty();
    }

    @Test
    void consumerThatReceivesOnlyOlderMessagesIsSilent() {
        var before = history.nextHeartbeat();
        var repaired = history.nextHeartbeat();
        var after = history.nextHeartbeat();
        for (var kind : ConsumerKind.values()) {
            history.received(QPID, kind, kind == ConsumerKind.DURABLE_SUBSCRIBER ? before : after, false);
        }

        history.requireReceivedSince(QPID, repaired);

        assertThat(history.check().violations())
                .containsExactly("stop: Qpid JMS: silent consumers: 1, such as the durable subscriber");
    }

    @Test
    void pauseLastsFromTheFirstFailedSendToTheNextConfirmation() {
        for (var millis : List.of(100, 900, 200)) {
            history.beginDisruption("stop");
            sender.begin();
            sender.failed(CLOSED);
            now += Duration.ofMillis(millis).toNanos();
            store(sender.begin(), "a");
            sender.confirmed();
            history.endFault();
        }

        assertThat(history.check().table(true))
                .contains("| stop | Qpid JMS | 3 | 0 | 0 | 0 | 0 | 0 | 0 | 3 | 200, 900 |");
    }

    private void store(int number, String... messageIds) {
        Stream.of(messageIds).forEach(id -> history.stored(number, id, false));
    }

    private List<String> afterPlannedStop() {
        history.wentAsPlanned();
        return history.check().violations();
    }
}
