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
        take("x", "b-0", "a-0", "a-1", "b-1", "a-2", "a-1", "a-3");
        assertSound();

        sendAll("c", 0, 4);
        take("x", "c-0", "c-2", "c-1", "c-3");

        assertBroken(Breach.DISORDERED, "c-1");
    }

    @Test
    void streamedMessagesMustBeInOrderUnlessFaultInterruptedStream() {
        history.ordered("x");
        stream("a");
        take("x", "a-0", "a-2", "a-1");
        later(LONG);
        history.broken();
        stream("b");
        history.healed();
        later(LONG);

        take("x", "b-2", "b-1", "b-0");

        assertBroken(Breach.DISORDERED, "a-1");
    }

    /** Streams three messages, of which only the last is acknowledged. */
    private void stream(String producer) {
        for (var n = 0; n < 3; n++) {
            history.sending(message(producer + "-" + n));
        }
        later(Duration.ofMillis(1));
        history.streamed(producer + "-0");
        history.streamed(producer + "-1");
        history.acknowledged(producer + "-2");
    }

    @Test
    void orderIsNotCheckedForCompetingConsumers() {
        sendAll("a", 0, 3);
        take("x", "a-2", "a-1", "a-0");

        assertSound();
    }

    @Test
    void delayedAndUnacknowledgedMessagesMayBeOutOfOrder() {
        history.ordered("x");
        history.sending(message("a-0"));
        history.failed("a-0");
        history.sending(message("a-1").later(Duration.ofNanos(1), Duration.ZERO));
        history.acknowledged("a-1");
        sendAll("a", 2, 4);
        take("x", "a-2", "a-0", "a-3", "a-1");

        assertSound();
    }

    @Test
    void messagesHeldByLostConnectionMayBeRedeliveredAsOneBlock() {
        history.ordered("x");
        sendAll("a", 0, 5);
        take("x", "a-0");
        history.ordered("x");
        take("x", "a-3", "a-1", "a-2", "a-4");
        assertSound();
        sendAll("a", 5, 8);

        take("x", "a-6", "a-5", "a-7");

        assertBroken(Breach.DISORDERED, "a-5");
    }

    @Test
    void unnoticedConnectionLossAllowsOneBackwardStep() {
        history.ordered("x");
        sendAll("a", 0, 4);
        history.broken();
        history.healed();
        take("x", "a-2", "a-0", "a-1", "a-3");
        assertSound();
        sendAll("a", 4, 8);

        take("x", "a-7", "a-6", "a-5", "a-4");

        assertBroken(Breach.DISORDERED, "a-6", "a-5", "a-4");
    }

    @Test
    void oldDisruptionDoesNotAllowBackwardStep() {
        history.ordered("x");
        for (int n = 0; n < 5; n++) {
            history.broken();
            history.healed();
        }
        later(LONG);
        sendAll("a", 0, 3);
        take("x", "a-0", "a-2", "a-1");

        assertBroken(Breach.DISORDERED, "a-1");
    }
}
