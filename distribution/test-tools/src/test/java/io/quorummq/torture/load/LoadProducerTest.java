/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.torture.history.ChecksummedBody;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.history.GuaranteeViolation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class LoadProducerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final SendMix TOGETHER = new SendMix(0, 100, 0, 4);

    private final ManualClock clock = new ManualClock();
    private final ClientHistory history = new ClientHistory(clock);
    private final LoadWorkerGroup workers = new LoadWorkerGroup(clock, PATIENCE);
    private final LoadRecorders witness =
            new LoadRecorders(history, new OutageTracker(clock), new RecentClientFailures(), clock);

    @Test
    void messageWithDuplicateIdIsRetriedUntilAcknowledged() throws Exception {
        var client = new FakeSendingClient(workers, 1, 2);

        send(client, new SendMix(100, 0, 0, 2));

        assertThat(client.ids).hasSize(3).containsOnly("http.shared.s1-0");
        assertThat(client.bodies).hasSize(3).containsOnly(ChecksummedBody.of("http.shared.s1-0", 100));
        assertThat(history.check().counts().sent()).isEqualTo(1);
        assertThat(history.acknowledgements()).isEqualTo(1);
        assertThat(client.recoveries).isEqualTo(2);
    }

    @Test
    void everyMessageHasUniqueNameAndConfiguredLength() throws Exception {
        var client = new FakeSendingClient(workers, 20, 0);

        send(client, new SendMix(0, 50, 0, 4));

        assertThat(client.bodies).hasSizeGreaterThan(20).doesNotHaveDuplicates().allMatch(body -> body.length() == 100);
        assertThat(history.acknowledgements()).isEqualTo(client.bodies.size());
    }

    @Test
    void failedSendHasUnknownOutcome() throws Exception {
        var client = new FakeSendingClient(workers, 1, 1);

        send(client, SendMix.SINGLE);

        var counts = history.check().counts();
        assertThat(counts.unknown()).isEqualTo(1);
        assertThat(counts.acknowledged()).isEqualTo(1);
        assertThat(witness.failures().all()).hasSize(1).first().asString().contains("refused");
    }

    @Test
    void amqpProducerHasSeveralSendsInFlight() throws Exception {
        var client = new FakeSendingClient(workers, 20, 1);

        send(LoadProtocol.AMQP, client, SendMix.SINGLE);

        var counts = history.check().counts();
        assertThat(client.bodies).hasSizeGreaterThan(20).doesNotHaveDuplicates();
        assertThat(counts.sent()).isEqualTo(client.bodies.size());
        assertThat(counts.unknown()).isBetween(1L, 2L);
    }

    @Test
    void coreProducerOfOrderedQueueStreamsMessages() throws Exception {
        var client = new FakeSendingClient(workers, 20, 0);

        send(LoadProtocol.CORE, client, SendMix.IN_ORDER);

        assertThat(history.check().counts().unknown()).isPositive().isEqualTo(client.unconfirmed);
    }

    @Test
    void transactionThatFailedBeforeCommitMustNeverBeReceived() throws Exception {
        var client = new FakeSendingClient(workers, 1, 1);

        send(client, TOGETHER);
        history.received("consumer", "http.shared.s1-0", history.now(), null);

        assertThat(history.check().count(GuaranteeViolation.WITHDRAWN)).isEqualTo(1);
    }

    @Test
    void failedCommitHasUnknownOutcome() throws Exception {
        var client = new FakeSendingClient(workers, 1, 1);
        client.isCommitAsked = true;

        send(client, TOGETHER);

        var counts = history.check().counts();
        assertThat(counts.withdrawn()).isZero();
        assertThat(counts.unknown()).isGreaterThan(1);
    }

    @Test
    void messagesCountAsRolledBackEvenIfRollbackFails() throws Exception {
        var client = new FakeSendingClient(workers, 1, 1);

        send(client, new SendMix(0, 0, 100, 4));

        assertThat(history.check().counts().withdrawn()).isEqualTo(client.bodies.size());
    }

    private void send(FakeSendingClient client, SendMix mix) throws InterruptedException {
        send(LoadProtocol.HTTP, client, mix);
    }

    private void send(LoadProtocol protocol, FakeSendingClient client, SendMix mix) throws InterruptedException {
        var random = new SplittableRandom(1);
        var pace = new SendPacer(1e9, clock);
        new LoadProducer("http.shared.s1", protocol, client, mix, 100, pace, workers, witness, random).run();
    }

    /**
     * A fake client that fails a few times and then succeeds. It stops its producer after the given number of
     * successful sends.
     */
    private static final class FakeSendingClient
            implements SendingClient,
                    SendingClient.PipeliningClient,
                    SendingClient.StreamingClient,
                    SendingClient.RollbackClient {
        private final List<String> bodies = new ArrayList<>();
        private final List<String> ids = new ArrayList<>();
        private final LoadWorkerGroup workers;
        private boolean isCommitAsked;
        private int left;
        private int failures;
        private int recoveries;
        private int unconfirmed;

        FakeSendingClient(LoadWorkerGroup workers, int sends, int failures) {
            this.workers = workers;
            this.left = sends;
            this.failures = failures;
        }

        @Override
        public void send(String body, Duration delay) throws Exception {
            sent(List.of(body));
        }

        @Override
        public void sendPipelined(List<String> sent, Duration delay) throws Exception {
            sent(sent);
        }

        @Override
        public void stream(List<String> sent) throws Exception {
            unconfirmed += sent.size() - 1;
            sent(sent);
        }

        @Override
        public void sendOnce(String body, String id) throws Exception {
            ids.add(id);
            sent(List.of(body));
        }

        @Override
        public void sendAtomically(List<String> sent, Duration delay, Runnable beforeCommit) throws Exception {
            if (isCommitAsked) {
                beforeCommit.run();
            }
            sent(sent);
            if (!isCommitAsked) {
                beforeCommit.run();
            }
        }

        @Override
        public void sendAndRollBack(List<String> sent) throws Exception {
            sent(sent);
        }

        private void sent(List<String> sent) throws Exception {
            bodies.addAll(sent);
            if (failures-- > 0) {
                throw new IOException("refused");
            }
            if (--left == 0) {
                workers.stop();
            }
        }

        @Override
        public void recover() {
            recoveries++;
        }

        @Override
        public void close() {}
    }
}
