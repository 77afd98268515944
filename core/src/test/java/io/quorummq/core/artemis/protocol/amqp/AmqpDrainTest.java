/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.client.Receiver;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an AMQP drain ends only when the credit is used up or the queue has no more messages (AMQP 1.0, 2.6.7).
 */
@Timeout(120)
public class AmqpDrainTest {
    private static final String QUEUE = "drained";
    private static final int LARGE = 400_000;

    @Test
    void largeMessagesDoNotEndDrainEarly(@TempDir Path home) throws Exception {
        assertDrained(TestEngine.inMemory(home), List.of(LARGE, 2, LARGE, LARGE, 3, 4, LARGE), 10);
    }

    @Test
    void connectionBackpressureDoesNotEndDrainEarly(@TempDir Path home) throws Exception {
        assertDrained(
                TestEngine.inMemory(home),
                IntStream.range(60_000, 60_060).boxed().toList(),
                100);
    }

    @Test
    void pagedMessagesDoNotEndDrainEarly(@TempDir Path home) throws Exception {
        var paging = TestEngine.with(home, TestEngine.PAGING + "<max-read-page-bytes>20M</max-read-page-bytes>");
        assertDrained(paging, IntStream.range(50_000, 50_060).boxed().toList(), 100);
    }

    @Test
    void drainEndsWhenCreditIsUsedUp(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var client = new AmqpClient(engine)) {
            send(client, List.of(LARGE, 1, 2, 3));

            try (var receiver = open(client, new ReceiverOptions())) {
                assertThat(drain(receiver, 2)).containsExactly(LARGE, 1);
                assertThat(drain(receiver, 1)).containsExactly(2);
                assertThat(drain(receiver, 5)).containsExactly(3);
                assertThat(drain(receiver, 5)).isEmpty();

                send(client, List.of(4));
                receiver.addCredit(1);
                assertThat(receiver.receive(10, TimeUnit.SECONDS)).isNotNull();
            }
        }
    }

    /** Qpid JMS uses a drain to find out that no message is available. */
    @Test
    void drainEndsWhenNoMessageMatchesSelector(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var client = new AmqpClient(engine);
                var connection = engine.amqp();
                var session = connection.createSession()) {
            send(client, List.of(1, 2, 3));

            var consumer = session.createConsumer(session.createQueue(QUEUE), "colour = 'red'");

            assertThat(consumer.receiveNoWait()).isNull();
        }
    }

    /**
     * Simulates a steady stream of new or released messages for other consumers, so that there is always a message to
     * offer to this consumer.
     */
    @Test
    void drainEndsDespiteEndlessNonMatchingMessages(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var client = new AmqpClient(engine);
                var connection = engine.amqp();
                var session = connection.createSession()) {
            send(client, List.of(1, 2, 3));
            var consumer = session.createConsumer(session.createQueue(QUEUE), "colour = 'red'");
            var queue = engine.server().locateQueue(SimpleString.of(QUEUE));
            var received = new FutureTask<>(consumer::receiveNoWait);
            offerAgainUntil(received, queue);

            new Thread(received).start();

            assertThat(received.get(20, TimeUnit.SECONDS)).isNull();
        }
    }

    private static void offerAgainUntil(Future<?> end, Queue queue) {
        if (!end.isDone()) {
            queue.resetAllIterators();
            queue.deliverAsync();
            queue.getExecutor().execute(() -> offerAgainUntil(end, queue));
        }
    }

    private static void assertDrained(TestEngine engine, List<Integer> lengths, int credit) throws Exception {
        try (engine;
                var client = new AmqpClient(engine)) {
            send(client, lengths);

            try (var receiver = open(client, new ReceiverOptions())) {
                assertThat(drain(receiver, credit)).isEqualTo(lengths);
            }
        }
    }

    private static void send(AmqpClient client, List<Integer> lengths) throws Exception {
        try (var sender = client.connection().openSender(QUEUE)) {
            for (var length : lengths) {
                // Send a header, because Artemis' assertions fail on large messages that begin with their body.
                sender.send(Message.create("x".repeat(length)).durable(true)).awaitAccepted();
            }
        }
    }

    private static Receiver open(AmqpClient client, ReceiverOptions options) throws Exception {
        var receiver =
                client.connection().openReceiver(QUEUE, options.creditWindow(0).autoAccept(false));
        receiver.openFuture().get(10, TimeUnit.SECONDS);
        return receiver;
    }

    /** Drains the link and returns the lengths of the messages received by the time the drain has ended. */
    private static List<Integer> drain(Receiver receiver, int credit) throws Exception {
        receiver.addCredit(credit);
        receiver.drain().get(30, TimeUnit.SECONDS);
        var lengths = new ArrayList<Integer>();
        for (var next = receiver.tryReceive(); next != null; next = receiver.tryReceive()) {
            lengths.add(((String) next.message().body()).length());
        }
        return lengths;
    }
}
