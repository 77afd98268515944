/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.torture.history.Body;
import io.quorummq.torture.history.Breach;
import io.quorummq.torture.history.History;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Publishes one message with the tag "red" and checks how the history evaluates what each subscription receives. */
final class SubscriptionTest {
    private static final Outlet RED = Outlet.topic(Topic.NAME, List.of("red"));
    private static final String MESSAGE = "http.news.s1-0";

    private final ManualClock clock = new ManualClock();
    private final History history = new History(clock);
    private final Workers workers = new Workers(clock, Duration.ofSeconds(30));
    private final Witness witness = new Witness(history, new Silences(clock), new LastFailures(), clock);

    @Test
    void everyMatchingSubscriptionMustReceiveCopy() throws Exception {
        publish();

        Subscription.to(RED.tags()).forEach(this::receive);

        assertThat(history.acknowledgements())
                .isEqualTo(Subscription.to(RED.tags()).size());
        assertThat(history.verdict().isSound()).isTrue();
    }

    @Test
    void copyThatSubscriptionNeverReceivesIsLost() throws Exception {
        publish();

        Subscription.to(RED.tags()).stream()
                .filter(subscription -> subscription != Subscription.CORE_RED)
                .forEach(this::receive);

        assertThat(history.verdict().stories(Breach.LOST))
                .singleElement()
                .satisfies(story -> assertThat(story).startsWith("core-red@" + MESSAGE));
    }

    @Test
    void copyThatFilterShouldHaveExcludedIsUnexpected() throws Exception {
        publish();

        Subscription.to(RED.tags()).forEach(this::receive);
        receive(Subscription.QUEUE_BLUE);

        assertThat(history.verdict().count(Breach.UNEXPECTED)).isEqualTo(1);
    }

    private void publish() throws InterruptedException {
        var random = new SplittableRandom(1);
        var pace = new Pace(1e9, clock);
        new Sender("http.news.s1", Protocol.HTTP, new Client(workers), Mix.SINGLE, 100, pace, workers, witness, random)
                .run();
    }

    private void receive(Subscription subscription) {
        var copies = new SubscriberClient(subscription, new OneMessage());
        try {
            for (var copy : copies.receive()) {
                var name = String.valueOf(copy.name());
                history.received(subscription.label(), name, history.now(), null);
                history.deleting(subscription.label(), List.of(name));
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** A fake client that publishes once and then stops its producer. */
    private record Client(Workers workers) implements SendingClient {
        @Override
        public List<String> copiesOf(String producer) {
            return RED.copiesOf(producer);
        }

        @Override
        public void send(String body, Duration delay) throws Exception {
            workers.stop();
        }

        @Override
        public void sendOnce(String body, String id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void sendTogether(List<String> bodies, Duration delay, Runnable beforeCommit) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void recover() {}

        @Override
        public void close() {}
    }

    /** A fake client that delivers the published message. */
    private record OneMessage() implements ReceivingClient {
        @Override
        public List<Received> receive() {
            return List.of(Received.of(Body.of(MESSAGE, 100)));
        }

        @Override
        public List<Received> delete(List<Received> received) {
            return List.of();
        }

        @Override
        public void recover() {}

        @Override
        public void close() {}
    }
}
