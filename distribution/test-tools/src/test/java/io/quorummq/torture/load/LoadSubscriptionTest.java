/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.torture.history.ChecksummedBody;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.history.GuaranteeViolation;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Publishes one message with the tag "red" and checks how the history evaluates what each subscription receives. */
final class LoadSubscriptionTest {
    private static final LoadDestination RED = LoadDestination.topic(LoadTopic.NAME, List.of("red"));
    private static final String MESSAGE = "http.news.s1-0";

    private final ManualClock clock = new ManualClock();
    private final ClientHistory history = new ClientHistory(clock);
    private final LoadWorkerGroup workers = new LoadWorkerGroup(clock, Duration.ofSeconds(30));
    private final LoadRecorders witness =
            new LoadRecorders(history, new OutageTracker(clock), new RecentClientFailures(), clock);

    @Test
    void everyMatchingSubscriptionMustReceiveCopy() throws Exception {
        publish();

        LoadSubscription.matching(RED.tags()).forEach(this::receive);

        assertThat(history.acknowledgements())
                .isEqualTo(LoadSubscription.matching(RED.tags()).size());
        assertThat(history.check().isValid()).isTrue();
    }

    @Test
    void copyThatSubscriptionNeverReceivesIsLost() throws Exception {
        publish();

        LoadSubscription.matching(RED.tags()).stream()
                .filter(subscription -> subscription != LoadSubscription.CORE_RED)
                .forEach(this::receive);

        assertThat(history.check().stories(GuaranteeViolation.LOST))
                .singleElement()
                .satisfies(story -> assertThat(story).startsWith("core-red@" + MESSAGE));
    }

    @Test
    void copyThatFilterShouldHaveExcludedIsUnexpected() throws Exception {
        publish();

        LoadSubscription.matching(RED.tags()).forEach(this::receive);
        receive(LoadSubscription.QUEUE_BLUE);

        assertThat(history.check().count(GuaranteeViolation.UNEXPECTED)).isEqualTo(1);
    }

    private void publish() throws InterruptedException {
        var random = new SplittableRandom(1);
        var pace = new SendPacer(1e9, clock);
        new LoadProducer(
                        "http.news.s1",
                        LoadProtocol.HTTP,
                        new SinglePublishClient(workers),
                        SendMix.SINGLE,
                        100,
                        pace,
                        workers,
                        witness,
                        random)
                .run();
    }

    private void receive(LoadSubscription subscription) {
        var copies = new SubscriberClient(subscription, new SingleMessageClient());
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
    private record SinglePublishClient(LoadWorkerGroup workers) implements SendingClient {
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
        public void sendAtomically(List<String> bodies, Duration delay, Runnable beforeCommit) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void recover() {}

        @Override
        public void close() {}
    }

    /** A fake client that delivers the published message. */
    private record SingleMessageClient() implements ReceivingClient {
        @Override
        public List<ReceivedLoadMessage> receive() {
            return List.of(ReceivedLoadMessage.of(ChecksummedBody.of(MESSAGE, 100)));
        }

        @Override
        public List<ReceivedLoadMessage> delete(List<ReceivedLoadMessage> received) {
            return List.of();
        }

        @Override
        public void recover() {}

        @Override
        public void close() {}
    }
}
