/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.torture.history.Body;
import io.quorummq.torture.history.Breach;
import io.quorummq.torture.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class SenderTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Mix TOGETHER = new Mix(0, 100, 0, 4);

    private final ManualClock clock = new ManualClock();
    private final History history = new History(clock);
    private final Workers workers = new Workers(clock, PATIENCE);
    private final Witness witness = new Witness(history, new Silences(clock), new LastFailures(), clock);

    @Test
    void messageWithDuplicateIdIsRetriedUntilAcknowledged() throws Exception {
        var client = new Client(workers, 1, 2);

        send(client, new Mix(100, 0, 0, 2));

        assertThat(client.ids).hasSize(3).containsOnly("http.shared.s1-0");
        assertThat(client.bodies).hasSize(3).containsOnly(Body.of("http.shared.s1-0", 100));
        assertThat(history.verdict().counts().sent()).isEqualTo(1);
        assertThat(history.acknowledgements()).isEqualTo(1);
        assertThat(client.recoveries).isEqualTo(2);
    }

    @Test
    void everyMessageHasUniqueNameAndConfiguredLength() throws Exception {
        var client = new Client(workers, 20, 0);

        send(client, new Mix(0, 50, 0, 4));

        assertThat(client.bodies).hasSizeGreaterThan(20).doesNotHaveDuplicates().allMatch(body -> body.length() == 100);
        assertThat(history.acknowledgements()).isEqualTo(client.bodies.size());
    }

    @Test
    void failedSendHasUnknownOutcome() throws Exception {
        var client = new Client(workers, 1, 1);

        send(client, Mix.SINGLE);

        var counts = history.verdict().counts();
        assertThat(counts.unknown()).isEqualTo(1);
        assertThat(counts.acknowledged()).isEqualTo(1);
        assertThat(witness.failures().all()).hasSize(1).first().asString().contains("refused");
    }

    @Test
    void amqpProducerHasSeveralSendsInFlight() throws Exception {
        var client = new Client(workers, 20, 1);

        send(Protocol.AMQP, client, Mix.SINGLE);

        var counts = history.verdict().counts();
        assertThat(client.bodies).hasSizeGreaterThan(20).doesNotHaveDuplicates();
        assertThat(counts.sent()).isEqualTo(client.bodies.size());
        assertThat(counts.unknown()).isBetween(1L, 2L);
    }

    @Test
    void coreProducerOfOrderedQueueStreamsMessages() throws Exception {
        var client = new Client(workers, 20, 0);

        send(Protocol.CORE, client, Mix.IN_ORDER);

        assertThat(history.verdict().counts().unknown()).isPositive().isEqualTo(client.unconfirmed);
    }

    @Test
    void transactionThatFailedBeforeCommitMustNeverBeReceived() throws Exception {
        var client = new Client(workers, 1, 1);

        send(client, TOGETHER);
        history.received("consumer", "http.shared.s1-0", history.now(), null);

        assertThat(history.verdict().count(Breach.WITHDRAWN)).isEqualTo(1);
    }

    @Test
    void failedCommitHasUnknownOutcome() throws Exception {
        var client = new Client(workers, 1, 1);
        client.isCommitAsked = true;

        send(client, TOGETHER);

        var counts = history.verdict().counts();
        assertThat(counts.withdrawn()).isZero();
        assertThat(counts.unknown()).isGreaterThan(1);
    }

    @Test
    void messagesCountAsRolledBackEvenIfRollbackFails() throws Exception {
        var client = new Client(workers, 1, 1);

        send(client, new Mix(0, 0, 100, 4));

        assertThat(history.verdict().counts().withdrawn()).isEqualTo(client.bodies.size());
    }

    private void send(Client client, Mix mix) throws InterruptedException {
        send(Protocol.HTTP, client, mix);
    }

    private void send(Protocol protocol, Client client, Mix mix) throws InterruptedException {
        var random = new SplittableRandom(1);
        var pace = new Pace(1e9, clock);
        new Sender("http.shared.s1", protocol, client, mix, 100, pace, workers, witness, random).run();
    }

    /**
     * A fake client that fails a few times and then succeeds. It stops its producer after the given number of
     * successful sends.
     */
    private static final class Client
            implements SendingClient, SendingClient.SideBySide, SendingClient.Streaming, SendingClient.Withdrawing {
        private final List<String> bodies = new ArrayList<>();
        private final List<String> ids = new ArrayList<>();
        private final Workers workers;
        private boolean isCommitAsked;
        private int left;
        private int failures;
        private int recoveries;
        private int unconfirmed;

        Client(Workers workers, int sends, int failures) {
            this.workers = workers;
            this.left = sends;
            this.failures = failures;
        }

        @Override
        public void send(String body, Duration delay) throws Exception {
            sent(List.of(body));
        }

        @Override
        public void sendSideBySide(List<String> sent, Duration delay) throws Exception {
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
        public void sendTogether(List<String> sent, Duration delay, Runnable beforeCommit) throws Exception {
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
