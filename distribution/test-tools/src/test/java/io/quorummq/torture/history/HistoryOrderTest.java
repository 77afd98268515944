/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests when the checker requires a producer's messages to arrive in order, and when it does not. */
final class HistoryOrderTest extends HistoryScenario {
    @Test
    void exclusiveConsumerMustSeeEachProducersOrder() {
        history.ordered("x");
        sendAll("a", 0, 4);
        sendAll("b", 0, 2);
        pushAndDelete("x", "b-0", "a-0", "a-1", "b-1", "a-2", "a-1", "a-3");
        assertValid();

        sendAll("c", 0, 4);
        pushAndDelete("x", "c-0", "c-2", "c-1", "c-3");

        assertViolated(GuaranteeViolation.DISORDERED, "c-1");
    }

    @Test
    void streamedMessagesMustBeInOrderUnlessFaultInterruptedStream() {
        history.ordered("x");
        stream("a");
        pushAndDelete("x", "a-0", "a-2", "a-1");
        advanceClock(LONG);
        history.faultStarted();
        stream("b");
        history.faultEnded();
        advanceClock(LONG);

        pushAndDelete("x", "b-2", "b-1", "b-0");

        assertViolated(GuaranteeViolation.DISORDERED, "a-1");
    }

    /** Streams three messages, of which only the last is acknowledged. */
    private void stream(String producer) {
        for (var n = 0; n < 3; n++) {
            history.sending(message(producer + "-" + n));
        }
        advanceClock(Duration.ofMillis(1));
        history.streamed(producer + "-0");
        history.streamed(producer + "-1");
        history.acknowledged(producer + "-2");
    }

    @Test
    void orderIsNotCheckedForCompetingConsumers() {
        sendAll("a", 0, 3);
        pushAndDelete("x", "a-2", "a-1", "a-0");

        assertValid();
    }

    @Test
    void delayedAndUnacknowledgedMessagesMayBeOutOfOrder() {
        history.ordered("x");
        history.sending(message("a-0"));
        history.failed("a-0");
        history.sending(message("a-1").withDelay(Duration.ofNanos(1), Duration.ZERO));
        history.acknowledged("a-1");
        sendAll("a", 2, 4);
        pushAndDelete("x", "a-2", "a-0", "a-3", "a-1");

        assertValid();
    }

    @Test
    void messagesHeldByLostConnectionMayBeRedeliveredAsOneBlock() {
        history.ordered("x");
        sendAll("a", 0, 5);
        pushAndDelete("x", "a-0");
        history.ordered("x");
        pushAndDelete("x", "a-3", "a-1", "a-2", "a-4");
        assertValid();
        sendAll("a", 5, 8);

        pushAndDelete("x", "a-6", "a-5", "a-7");

        assertViolated(GuaranteeViolation.DISORDERED, "a-5");
    }

    @Test
    void unnoticedConnectionLossAllowsOneBackwardStep() {
        history.ordered("x");
        sendAll("a", 0, 4);
        history.faultStarted();
        history.faultEnded();
        pushAndDelete("x", "a-2", "a-0", "a-1", "a-3");
        assertValid();
        sendAll("a", 4, 8);

        pushAndDelete("x", "a-7", "a-6", "a-5", "a-4");

        assertViolated(GuaranteeViolation.DISORDERED, "a-6", "a-5", "a-4");
    }

    @Test
    void oldDisruptionDoesNotAllowBackwardStep() {
        history.ordered("x");
        for (int n = 0; n < 5; n++) {
            history.faultStarted();
            history.faultEnded();
        }
        advanceClock(LONG);
        sendAll("a", 0, 3);
        pushAndDelete("x", "a-0", "a-2", "a-1");

        assertViolated(GuaranteeViolation.DISORDERED, "a-1");
    }
}
