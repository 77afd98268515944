/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.torture.history.GroupHistory.Receipt;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the checker of group order and lease extensions reports each violation and accepts what is allowed. */
final class GroupHistoryTest {
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration EXTENSION = Duration.ofSeconds(15);

    private long nanos;
    private final GroupHistory history = new GroupHistory(() -> nanos);

    @Test
    void orderedRunWithAnExtensionIsValid() {
        var first = send("a");
        var second = send("a");
        var other = send("b");
        var held = extend(receive(first, 1));
        delete(receive(other, 1));
        pass(10);
        delete(held);
        receive(second, 1);
        delete(receive(second, 2));

        assertThat(history.check().isValid()).isTrue();
        assertThat(history.check()).isEqualTo(new GroupCheckResult(3, 2, 1, List.of()));
    }

    @Test
    void runThatCheckedNothingIsNotValid() {
        delete(receive(send("a"), 1));
        assertThat(history.check().isValid()).isFalse();
        assertThat(history.check().describeFailure()).endsWith("did not exercise group order");

        delete(extend(receive(send("a"), 1))); // The original lease would have been long enough.
        assertThat(history.check().isValid()).isFalse();
        assertThat(history.check().describeFailure()).endsWith("did not exercise lease extension");
    }

    @Test
    void messageThatOvertakesAnEarlierOneIsReported() {
        var first = send("a");
        delete(receive(send("a"), 1));
        delete(receive(first, 1));

        assertViolation("out of group order: message 1");
    }

    @Test
    void deliveryWhileAnEarlierMessageIsLeasedIsReported() {
        var held = receive(send("a"), 1);
        var next = receive(send("a"), 1);
        delete(held);
        delete(next);

        assertViolation("out of group order: message 1");
    }

    @Test
    void rejectedDeleteDoesNotUnblockTheGroup() {
        history.deleteRejected(delete(receive(send("a"), 1)));
        delete(receive(send("a"), 1));

        assertViolation("out of group order: message 1");
    }

    @Test
    void earlierMessageThatReturnsAfterALaterOneIsReported() {
        var first = send("a");
        delete(receive(first, 1));
        delete(receive(send("a"), 1));
        delete(receive(first, 2));

        assertViolation("out of group order: message 1");
    }

    @Test
    void waitingReceiveMayGetTheNextMessageAsSoonAsTheDeleteBegins() {
        var held = receive(send("a"), 1);
        var second = send("a");
        var asked = history.now();
        delete(held);
        delete(history.received(second, 1, asked, LEASE));

        assertThat(history.check().violations()).isEmpty();
    }

    @Test
    void failedSendMayBeStoredLateOrNever() {
        history.sending("a");
        var late = history.sending("a");
        delete(receive(send("a"), 1));
        delete(receive(late, 1));

        assertThat(history.check().violations()).isEmpty();
    }

    @Test
    void acknowledgedMessageThatIsNeverReceivedIsReported() {
        send("a");

        assertViolation("lost: message 0");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void redeliveryDuringAnExtensionIsReported(int receiveCount) {
        var message = send("a");
        extend(receive(message, 1));
        pass(5);
        delete(receive(message, receiveCount));

        assertViolation("redelivered during an extended lease: message 0");
    }

    @Test
    void redeliveryNearTheEndOfAnExtensionIsExplainedByTheClocks() {
        var message = send("a");
        extend(receive(message, 1));
        pass(12);
        delete(receive(message, 2));

        assertThat(history.check().violations()).isEmpty();
    }

    @Test
    void lateResponseToAnEarlierDeliveryIsNotARedelivery() {
        var message = send("a");
        var asked = history.now();
        pass(4);
        var held = extend(receive(message, 2));
        history.received(message, 1, asked, LEASE);
        delete(held);

        assertThat(history.check().violations()).isEmpty();
    }

    @Test
    void redeliveryIsReportedOnlyAfterAConfirmedDelete() {
        var message = send("a");
        delete(receive(message, 1));
        history.deleted(delete(receive(message, 2)));
        assertThat(history.check().violations()).isEmpty();

        receive(message, 3);

        assertViolation("undone: message 0");
    }

    private int send(String group) {
        var message = history.sending(group);
        history.acknowledged(message);
        return message;
    }

    private Receipt receive(int message, int receiveCount) {
        var asked = ++nanos;
        nanos++;
        return history.received(message, receiveCount, asked, LEASE);
    }

    private Receipt extend(Receipt receipt) {
        history.extended(receipt, ++nanos, EXTENSION);
        return receipt;
    }

    private Receipt delete(Receipt receipt) {
        nanos++;
        history.deleting(receipt);
        return receipt;
    }

    private void pass(int seconds) {
        nanos += Duration.ofSeconds(seconds).toNanos();
    }

    private void assertViolation(String start) {
        assertThat(history.check().isValid()).isFalse();
        assertThat(history.check().violations()).singleElement().asString().startsWith(start);
    }
}
