/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.torture.history.Body;
import io.quorummq.torture.history.Breach;
import io.quorummq.torture.history.Contradiction;
import io.quorummq.torture.history.History;
import io.quorummq.torture.history.Sent;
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
    private final History history = new History(clock);
    private final Workers workers = new Workers(clock, PATIENCE);
    private final Witness witness = new Witness(history, new Silences(clock), new LastFailures(), clock);
    private final Client client = new Client(workers, clock);

    @BeforeEach
    void send() {
        history.sending(Sent.plain("http.shared.s1", 0));
        history.acknowledged(MESSAGE);
    }

    @Test
    void receivedMessageIsDeletedAndRecorded() throws Exception {
        client.come(received("handle"));

        receive(Habit.NONE);

        assertThat(client.deleted).containsExactly("handle");
        assertThat(history.deletes()).isEqualTo(1);
        assertThat(history.verdict().isSound()).isTrue();
    }

    @Test
    void rejectedDeleteIsNotRecordedAsDelete() throws Exception {
        client.come(received("handle"));
        client.outdated.add("handle");

        receive(Habit.NONE);

        assertThat(history.deletes()).isZero();
        assertThat(history.verdict().count(Breach.VANISHED)).isEqualTo(1);
    }

    @Test
    void corruptBodyIsRecorded() throws Exception {
        client.come(Received.of(Body.of(MESSAGE, 100).replace('a', 'b')));

        receive(Habit.NONE);

        assertThat(history.verdict().count(Breach.CORRUPT)).isEqualTo(1);
    }

    @Test
    void clientRecoversAndContinuesAfterFailure() throws Exception {
        client.come(received("first"), received("second"));
        client.failures = 1;

        receive(Habit.NONE);

        assertThat(client.recoveries).isEqualTo(1);
        assertThat(client.deleted).containsExactly("first", "second");
    }

    @Test
    void uncheckedLibraryExceptionDoesNotStopConsumer() throws Exception {
        client.come(received("first"), received("second"));
        client.failures = 1;
        client.failure = new IllegalStateException("failing over");

        receive(Habit.NONE);

        assertThat(client.deleted).containsExactly("first", "second");
    }

    @Test
    void inconsistentReportStopsConsumer() {
        client.come(received("handle"));
        Habit ofAnother = (consumer, received) -> {
            history.releasing("another", Received.names(received));
            return received;
        };

        assertThatThrownBy(() -> receive(ofAnother)).isInstanceOf(Contradiction.class);
    }

    @Test
    void expiredReceiptHandleIsTriedOnRedelivery() throws Exception {
        client.come(received("first"), received("second"));
        client.outdated.add("first");

        receive(new LetsLeasesEnd(100, client, new ConcurrentHashMap<>(), history, new SplittableRandom(1)));

        assertThat(client.tried).containsExactly("first");
        assertThat(history.verdict().count(Breach.STALE_HANDLE)).isZero();
    }

    @Test
    void acceptedStaleHandleIsRecorded() throws Exception {
        client.come(received("first"), received("second"));

        receive(new LetsLeasesEnd(100, client, new ConcurrentHashMap<>(), history, new SplittableRandom(1)));

        assertThat(history.verdict().count(Breach.STALE_HANDLE)).isEqualTo(1);
    }

    @Test
    void drainingDeletesEverythingImmediately() throws Exception {
        var shift = new Shift(workers, clock);
        shift.drain();
        client.come(received("handle"));

        receive(new LetsLeasesEnd(100, client, new ConcurrentHashMap<>(), history, new SplittableRandom(1)), shift);

        assertThat(client.deleted).containsExactly("handle");
        assertThat(shift.sinceReceived()).isEqualTo(Client.NEXT);
    }

    private void receive(Habit habit) throws InterruptedException {
        receive(habit, new Shift(workers, clock));
    }

    private void receive(Habit habit, Shift shift) throws InterruptedException {
        new QueueConsumer("http.shared.c1", client, habit, LEASE, false, shift, witness).run();
    }

    private static Received received(String handle) {
        return new Received(MESSAGE, Body.of(MESSAGE, 100), "1", handle);
    }

    /**
     * A fake client that delivers one message per call, each after the previous lease has expired, and then stops its
     * consumer.
     */
    private static final class Client implements ReceivingClient, LetsLeasesEnd.Deleting {
        private static final Duration NEXT = Duration.ofSeconds(10);

        private final Workers workers;
        private final ManualClock clock;
        private final Deque<Received> coming = new ArrayDeque<>();
        private final Set<String> outdated = new HashSet<>();
        private final List<String> deleted = new ArrayList<>();
        private final List<String> tried = new ArrayList<>();
        private Exception failure = new IOException("cut off");
        private int failures;
        private int recoveries;

        Client(Workers workers, ManualClock clock) {
            this.workers = workers;
            this.clock = clock;
        }

        void come(Received... messages) {
            coming.addAll(List.of(messages));
        }

        @Override
        public List<Received> receive() throws Exception {
            clock.passes(NEXT);
            if (coming.isEmpty()) {
                workers.stop();
                return List.of();
            }
            return List.of(coming.remove());
        }

        @Override
        public List<Received> delete(List<Received> received) throws Exception {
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
