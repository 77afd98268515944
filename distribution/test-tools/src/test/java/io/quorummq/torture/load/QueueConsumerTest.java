/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.torture.history.ChecksummedBody;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.history.GuaranteeViolation;
import io.quorummq.torture.history.InconsistentHistoryException;
import io.quorummq.torture.history.SendDescriptor;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class QueueConsumerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration LEASE = Duration.ofSeconds(5);
    private static final String MESSAGE = "http.shared.s1-0";

    private final ManualClock clock = new ManualClock();
    private final ClientHistory history = new ClientHistory(clock);
    private final LoadWorkerGroup workers = new LoadWorkerGroup(clock, PATIENCE);
    private final LoadRecorders witness =
            new LoadRecorders(history, new OutageTracker(clock), new RecentClientFailures(), clock);
    private final FakeReceivingClient client = new FakeReceivingClient(workers, clock);

    @BeforeEach
    void send() {
        history.sending(SendDescriptor.plain("http.shared.s1", 0));
        history.acknowledged(MESSAGE);
    }

    @Test
    void receivedMessageIsDeletedAndRecorded() throws Exception {
        client.enqueue(received("handle"));

        receive(ConsumerBehavior.NONE);

        assertThat(client.deleted).containsExactly("handle");
        assertThat(history.deletes()).isEqualTo(1);
        assertThat(history.check().isValid()).isTrue();
    }

    @Test
    void rejectedDeleteIsNotRecordedAsDelete() throws Exception {
        client.enqueue(received("handle"));
        client.outdated.add("handle");

        receive(ConsumerBehavior.NONE);

        assertThat(history.deletes()).isZero();
        assertThat(history.check().count(GuaranteeViolation.VANISHED)).isEqualTo(1);
    }

    @Test
    void corruptBodyIsRecorded() throws Exception {
        client.enqueue(ReceivedLoadMessage.of(ChecksummedBody.of(MESSAGE, 100).replace('a', 'b')));

        receive(ConsumerBehavior.NONE);

        assertThat(history.check().count(GuaranteeViolation.CORRUPT)).isEqualTo(1);
    }

    @Test
    void clientRecoversAndContinuesAfterFailure() throws Exception {
        client.enqueue(received("first"), received("second"));
        client.failures = 1;

        receive(ConsumerBehavior.NONE);

        assertThat(client.recoveries).isEqualTo(1);
        assertThat(client.deleted).containsExactly("first", "second");
    }

    @Test
    void uncheckedLibraryExceptionDoesNotStopConsumer() throws Exception {
        client.enqueue(received("first"), received("second"));
        client.failures = 1;
        client.failure = new IllegalStateException("failing over");

        receive(ConsumerBehavior.NONE);

        assertThat(client.deleted).containsExactly("first", "second");
    }

    @Test
    void inconsistentReportStopsConsumer() {
        client.enqueue(received("handle"));
        ConsumerBehavior ofAnother = (consumer, received) -> {
            history.releasing("another", ReceivedLoadMessage.names(received));
            return received;
        };

        assertThatThrownBy(() -> receive(ofAnother)).isInstanceOf(InconsistentHistoryException.class);
    }

    @Test
    void expiredReceiptHandleIsTriedOnRedelivery() throws Exception {
        client.enqueue(received("first"), received("second"));
        client.outdated.add("first");

        receive(new LeaseExpiryBehavior(100, client, new ConcurrentHashMap<>(), history, new SplittableRandom(1)));

        assertThat(client.tried).containsExactly("first");
        assertThat(history.check().count(GuaranteeViolation.STALE_HANDLE)).isZero();
    }

    @Test
    void acceptedStaleHandleIsRecorded() throws Exception {
        client.enqueue(received("first"), received("second"));

        receive(new LeaseExpiryBehavior(100, client, new ConcurrentHashMap<>(), history, new SplittableRandom(1)));

        assertThat(history.check().count(GuaranteeViolation.STALE_HANDLE)).isEqualTo(1);
    }

    @Test
    void drainingDeletesEverythingImmediately() throws Exception {
        var shift = new ConsumerControl(workers, clock);
        shift.drain();
        client.enqueue(received("handle"));

        receive(
                new LeaseExpiryBehavior(100, client, new ConcurrentHashMap<>(), history, new SplittableRandom(1)),
                shift);

        assertThat(client.deleted).containsExactly("handle");
        assertThat(shift.sinceReceived()).isEqualTo(FakeReceivingClient.NEXT);
    }

    private void receive(ConsumerBehavior habit) throws InterruptedException {
        receive(habit, new ConsumerControl(workers, clock));
    }

    private void receive(ConsumerBehavior habit, ConsumerControl shift) throws InterruptedException {
        new QueueConsumer("http.shared.c1", client, habit, LEASE, false, shift, witness).run();
    }

    private static ReceivedLoadMessage received(String handle) {
        return new ReceivedLoadMessage(MESSAGE, ChecksummedBody.of(MESSAGE, 100), "1", handle);
    }

    /**
     * A fake client that delivers one message per call, each after the previous lease has expired, and then stops its
     * consumer.
     */
    private static final class FakeReceivingClient implements ReceivingClient, LeaseExpiryBehavior.HandleDeleter {
        private static final Duration NEXT = Duration.ofSeconds(10);

        private final LoadWorkerGroup workers;
        private final ManualClock clock;
        private final Deque<ReceivedLoadMessage> coming = new ArrayDeque<>();
        private final Set<String> outdated = new HashSet<>();
        private final List<String> deleted = new ArrayList<>();
        private final List<String> tried = new ArrayList<>();
        private Exception failure = new IOException("cut off");
        private int failures;
        private int recoveries;

        FakeReceivingClient(LoadWorkerGroup workers, ManualClock clock) {
            this.workers = workers;
            this.clock = clock;
        }

        void enqueue(ReceivedLoadMessage... messages) {
            coming.addAll(List.of(messages));
        }

        @Override
        public List<ReceivedLoadMessage> receive() throws Exception {
            clock.advance(NEXT);
            if (coming.isEmpty()) {
                workers.stop();
                return List.of();
            }
            return List.of(coming.remove());
        }

        @Override
        public List<ReceivedLoadMessage> delete(List<ReceivedLoadMessage> received) throws Exception {
            received.forEach(one -> deleted.add(one.handle()));
            if (failures-- > 0) {
                throw failure;
            }
            return received.stream()
                    .filter(one -> outdated.contains(one.handle()))
                    .toList();
        }

        @Override
        public boolean isDeleted(String handle) {
            tried.add(handle);
            return !outdated.contains(handle);
        }

        @Override
        public void recover() {
            recoveries++;
        }

        @Override
        public void close() {}
    }
}
