/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.retry.Worker.Library;
import io.quorummq.retry.Worker.Program;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.client.DeliveryState;
import org.apache.qpid.protonj2.client.ErrorCondition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that each way to fail has the result of its kind, whatever the client and wherever the queue is. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class FailureTableTest {
    private static final Duration FIRST_DELAY = Duration.ofMillis(200);
    private static final String POLICY = "maxReceiveCount=3 retryDelayMillis=200ms retryMultiplier=2.5";
    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final Worker.JmsFailure THROW = _ -> {
        throw new IllegalStateException("expected by the test");
    };

    private static RetryCluster cluster;

    /** @param failure the kind that the dead letter shows, followed by a part of the error text if there is one */
    private record Row(String name, Program program, int attempts, boolean backsOff, String failure) {
        static Row failed(String name, Program program, String failure) {
            return new Row(name, program, 3, true, failure);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = new RetryCluster(directory, 1, "").spread();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Program rollback(Library library) {
        return Worker.listener(library, Session.SESSION_TRANSACTED, Session::rollback);
    }

    private static Program recover(Library library) {
        return Worker.listener(library, Session.CLIENT_ACKNOWLEDGE, Session::recover);
    }

    private static Program throwing(Library library) {
        return Worker.listener(library, Session.AUTO_ACKNOWLEDGE, THROW);
    }

    private static Stream<Arguments> onBothShards(Object... rows) {
        return Stream.of(rows).flatMap(row -> Stream.of(Arguments.of(row, "a"), Arguments.of(row, "z")));
    }

    static Stream<Arguments> failures() {
        return onBothShards(
                Row.failed("HTTP lease expires", Worker.http(null), "lease-expired"),
                Row.failed("HTTP release", Worker.http("/release"), "failed"),
                new Row("HTTP release without delay", Worker.http("/release?delaySeconds=0"), 3, false, "failed"),
                new Row("HTTP dead-letter", Worker.http("/dead-letter"), 1, false, "rejected"),
                Row.failed("core rollback", rollback(Library.CORE), "rolled-back"),
                Row.failed("core recover", recover(Library.CORE), "rolled-back"),
                Row.failed("core listener throws", throwing(Library.CORE), "rolled-back"),
                Row.failed("core crash", Worker.crashing(Library.CORE), "connection-lost"),
                Row.failed("Qpid rollback", rollback(Library.QPID), "rolled-back"),
                Row.failed("Qpid listener throws", throwing(Library.QPID), "failed"),
                Row.failed("Qpid crash", Worker.crashing(Library.QPID), "connection-lost"),
                new Row("Qpid recover", recover(Library.QPID_WITH_LIMIT), 3, false, "rejected"),
                Row.failed("adapter recover", recover(Library.ADAPTER), "failed"),
                Row.failed(
                        "adapter listener recovers",
                        Worker.listener(Library.ADAPTER, Session.AUTO_ACKNOWLEDGE, Session::recover),
                        "failed"),
                Row.failed("adapter listener throws", throwing(Library.ADAPTER), "failed"),
                Row.failed("AMQP modified, failed", Worker.amqp(DeliveryState.modified(true, false)), "failed"),
                new Row(
                        "AMQP rejected",
                        Worker.amqp(DeliveryState.rejected("app:invalid", "no such order")),
                        1,
                        false,
                        "rejected no such order"),
                Row.failed("AMQP crash", Worker.amqpCrashing(), "connection-lost"),
                Row.failed(
                        "AMQP close with error",
                        Worker.amqpClosing(ErrorCondition.create("app:crash", "out of memory")),
                        "closed out of memory"),
                Row.failed("OpenWire rollback", rollback(Library.CLASSIC), "failed"),
                Row.failed("OpenWire recover", recover(Library.CLASSIC), "failed"),
                Row.failed("OpenWire listener throws", throwing(Library.CLASSIC), "failed expected by the test"),
                Row.failed("OpenWire crash", Worker.crashing(Library.CLASSIC), "connection-lost"),
                new Row(
                        "OpenWire's own limit",
                        throwing(Library.CLASSIC_WITH_LIMIT),
                        3,
                        false,
                        "rejected expected by the test"),
                Row.failed("STOMP NACK", Worker.stomp(false), "failed"),
                Row.failed("STOMP crash", Worker.stomp(true), "connection-lost"),
                new Row("MQTT crash", Worker.mqttCrashing(1), 3, false, "connection-lost"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void failedMessageIsDeadLetteredAfterItsAttemptsAndPauses(Row row, String prefix) throws Exception {
        var queue = prefix + NUMBERS.incrementAndGet();
        // A pause that should not apply would exceed the test's patience.
        cluster.create(queue, row.backsOff() ? POLICY : "maxReceiveCount=3 retryDelayMillis=1h");
        cluster.send(queue, List.of("poison"));

        try (var worker = new Worker(cluster.site(), queue, row.program(), _ -> true)) {
            var letter = awaitDeadLetters(worker, queue).getFirst();

            var times = worker.failures();
            assertThat(times).hasSize(row.attempts());
            if (row.backsOff()) {
                assertThat(Duration.between(times.get(0), times.get(1)))
                        .isGreaterThanOrEqualTo(FIRST_DELAY.minusMillis(2));
                assertThat(Duration.between(times.get(1), times.get(2))).isGreaterThanOrEqualTo(Duration.ofMillis(498));
                assertThat(letter.text("deadLetterReason")).isEqualTo("received 3 times");
            }
            var failure = (row.failure() + " ").split(" ", 2);
            assertThat(letter.text("deadLetterFailure")).isEqualTo(failure[0]);
            assertThat(letter.text("deadLetterError")).contains(failure[1].strip());
            assertThat(letter.text("deadLetterConsumer")).startsWith("AKIDworker by ");
        }
    }

    private static List<ResponseRow> awaitDeadLetters(Worker worker, String queue) {
        return await().atMost(Duration.ofSeconds(40))
                .pollInSameThread()
                .failFast(() -> assertThat(worker.failures()).hasSizeLessThan(12))
                .until(() -> cluster.deadLetters(queue), letters -> !letters.isEmpty());
    }

    static Stream<Arguments> returns() {
        return onBothShards(
                Named.of("AMQP released", Worker.amqp(DeliveryState.released())),
                Named.of("AMQP modified", Worker.amqp(DeliveryState.modified(false, false))),
                Named.of("AMQP close", Worker.amqpClosing(null)),
                Named.of("MQTT crash with QoS 2", Worker.mqttCrashing(2)));
    }

    @ParameterizedTest
    @MethodSource("returns")
    void unprocessedMessageReturnsAtOnceAndKeepsItsAttempts(Program program, String prefix) throws Exception {
        var queue = prefix + NUMBERS.incrementAndGet();
        cluster.create(queue, "maxReceiveCount=2 retryDelayMillis=1h");
        cluster.send(queue, List.of("later"));
        // It has failed before, which must not make its return a failure.
        var lease = cluster.call("POST", "/queues/" + queue + "/receive?waitSeconds=20")
                .rows("messages")
                .getFirst();
        cluster.call("POST", "/queues/" + queue + "/leases/" + lease.text("receiptHandle") + "/release?delaySeconds=0");

        try (var worker = new Worker(cluster.site(), queue, program, _ -> true)) {
            await().atMost(Duration.ofSeconds(40)).until(() -> worker.failures().size() > 3);
        }

        assertThat(cluster.deadLetters(queue)).isEmpty();
    }

    @Test
    void lostMqttConnectionCountsOnlyForTheQueuesOwnLimit() throws Exception {
        cluster.create("devices", "retryDelayMillis=1h");
        cluster.send("devices", List.of("reading"));

        try (var worker = new Worker(cluster.site(), "devices", Worker.mqttCrashing(1), _ -> true)) {
            await().atMost(Duration.ofSeconds(60)).until(() -> worker.failures().size() > 11);
        }

        assertThat(cluster.deadLetters("devices")).isEmpty();
    }

    @Test
    void limitOfQpidJmsAlsoEndsAMessageWithATimeToLive() throws Exception {
        cluster.create("mortal", "maxReceiveCount=3");
        cluster.command("send mortal poison --ttl=1d");

        try (var worker = new Worker(cluster.site(), "mortal", recover(Library.QPID_WITH_LIMIT), _ -> true)) {
            assertThat(awaitDeadLetters(worker, "mortal")).hasSize(1);
        }
    }

    static Stream<Arguments> crashes() {
        return onBothShards(
                Named.of("core", Worker.crashing(Library.CORE)),
                Named.of("Qpid JMS", Worker.crashing(Library.QPID)),
                Named.of("AMQP", Worker.amqpCrashing()),
                Named.of("OpenWire", Worker.crashing(Library.CLASSIC)),
                Named.of("STOMP", Worker.stomp(true)),
                Named.of("HTTP", Worker.http(null)));
    }

    @ParameterizedTest
    @MethodSource("crashes")
    void onlyTheMessageThatCrashesItsWorkerIsDeadLettered(Program program, String prefix) throws Exception {
        assertOnlyPoisonIsDeadLettered(program, prefix, 300);
    }

    @LongGroup.Clients
    @ParameterizedTest
    @MethodSource("crashes")
    @Timeout(value = 8, unit = TimeUnit.MINUTES)
    void poisonMessageIsFoundAmongTenThousand(Program program, String prefix) throws Exception {
        assertOnlyPoisonIsDeadLettered(program, prefix, 10_000);
    }

    private static void assertOnlyPoisonIsDeadLettered(Program program, String prefix, int count) throws Exception {
        var queue = prefix + NUMBERS.incrementAndGet();
        cluster.create(queue, "maxReceiveCount=3");
        cluster.send(
                queue,
                IntStream.range(0, count)
                        .mapToObj(i -> i == count / 3 ? "poison" : "" + i)
                        .toList());

        try (var worker = new Worker(cluster.site(), queue, program, "poison"::equals)) {
            // An HTTP worker deletes one message at a time, on cores that it shares with other tests.
            await().atMost(Duration.ofMinutes(3).plusMillis(20L * count))
                    .pollInSameThread()
                    .failFast(() -> assertThat(worker.failures()).hasSizeLessThan(12))
                    .until(() -> worker.processed().size() == count - 1
                            && !cluster.deadLetters(queue).isEmpty());

            assertThat(cluster.deadLetters(queue))
                    .extracting(letter -> letter.text("body"))
                    .containsExactly("poison");
        }
    }

    /** Acknowledges nothing before its crash, as if all its acknowledgements were still in a buffer. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void messagesWhoseAcknowledgementsWereLostAreNotDeadLettered(int attempts) throws Exception {
        var queue = "z" + NUMBERS.incrementAndGet();
        cluster.create(queue, "maxReceiveCount=" + attempts);
        cluster.send(queue, List.of("1", "2", "3", "poison", "4"));

        try (var worker = new Worker(cluster.site(), queue, Worker.amqpCrashingWithBufferedAcks(), "poison"::equals)) {
            awaitDeadLetters(worker, queue);
            await().until(() -> worker.processed().size() == 4);

            assertThat(cluster.deadLetters(queue))
                    .extracting(letter -> letter.text("body"))
                    .containsExactly("poison");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "z"})
    void earlierMessagesOfABatchAreNotDeadLettered(String prefix) throws Exception {
        var queue = prefix + NUMBERS.incrementAndGet();
        cluster.create(queue, "maxReceiveCount=2");
        cluster.send(queue, List.of("1", "2", "poison", "3"));

        try (var worker = new Worker(cluster.site(), queue, Worker.amqpCrashingInBatch(3), "poison"::equals)) {
            assertThat(awaitDeadLetters(worker, queue))
                    .extracting(letter -> letter.text("body"))
                    .containsExactly("poison");
            await().atMost(Duration.ofSeconds(40))
                    .until(() -> worker.processed().size() == 3);
        }
    }

    @Test
    void messageThatCrashesItsWorkerSlowlyIsNotMistakenForTheNext() throws Exception {
        cluster.create("slow", "maxReceiveCount=1");
        cluster.send("slow", List.of("poison", "1", "2", "3"));
        Predicate<String> crashesLate = body -> {
            if (body.equals("poison")) {
                await().pollDelay(Duration.ofSeconds(3)).until(() -> true);
            }
            return body.equals("poison");
        };

        try (var worker = new Worker(cluster.site(), "slow", Worker.amqpCrashing(), crashesLate)) {
            assertThat(awaitDeadLetters(worker, "slow"))
                    .extracting(letter -> letter.text("body"))
                    .containsExactly("poison");
        }
    }

    @Test
    void adapterRecoversInOrderEvenWithAFullBuffer() throws Exception {
        cluster.create("ordered", "maxReceiveCount=3");
        var bodies = IntStream.range(0, 1200).mapToObj(String::valueOf).toList();
        cluster.send("ordered", bodies);

        try (var connection =
                Library.ADAPTER.connect(cluster.site().port(), cluster.site().login())) {
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            var consumer = session.createConsumer(session.createQueue("ordered"));
            connection.start();
            for (var i = 0; i < 3; i++) {
                consumer.receive(20_000);
            }
            session.recover();

            for (var body : bodies) {
                var message = consumer.receive(20_000);
                assertThat(message.getBody(String.class)).isEqualTo(body);
                assertThat(message.getIntProperty("JMSXDeliveryCount")).isEqualTo(Integer.parseInt(body) < 3 ? 2 : 1);
            }
        }
    }
}
