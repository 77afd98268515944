/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.SettableClock;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.Delivery;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.qpid.protonj2.client.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests delivery delays from minutes to months for all protocols. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class DelayTest {
    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final Duration DAY = Duration.ofDays(1);
    private static final String ORDERS = "orders";

    /** Attributes that allow large bodies and have leases that outlast the clock advances in these tests. */
    private static final QueueAttributes ATTRIBUTES = new QueueAttributes(
            QueueAttributes.DEFAULT.maxMessages(),
            Duration.ZERO,
            Duration.ofHours(12),
            2 << 20,
            QueueAttributes.DEFAULT.retention(),
            Duration.ZERO,
            Optional.empty(),
            false,
            Map.of());

    private final SettableClock clock = new SettableClock();

    @TempDir
    Path home;

    private TestEngine engine() {
        return engine("", EngineSettings.DEFAULT);
    }

    private TestEngine engine(String addressSettings, EngineSettings settings) {
        var engine = TestEngine.with(home, addressSettings, settings, clock);
        engine.create(ATTRIBUTES);
        return engine;
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void messageOfAnyProtocolIsDeliveredWhenDueAndNotBefore(Protocol protocol) throws Exception {
        try (var engine = engine();
                var clients = new ProtocolTestClients(engine)) {
            send(engine, clients, protocol, "soon", Duration.ofMinutes(10));
            send(engine, clients, protocol, "later", DAY.multipliedBy(90));

            assertThat(engine.counts(ORDERS).delayed()).isEqualTo(2);
            clock.advance(Duration.ofMinutes(10).minusSeconds(5));
            assertThat(engine.receive(10, Duration.ofMillis(1200))).isEmpty();
            clock.advance(Duration.ofSeconds(5));
            assertThat(receive(engine, 1)).containsExactly("soon");
            clock.advance(DAY.multipliedBy(90).minusMinutes(20));
            assertThat(engine.receive(10, Duration.ofMillis(1200))).isEmpty();
            assertThat(engine.counts(ORDERS).delayed()).isEqualTo(1);
            clock.advance(Duration.ofMinutes(10));
            assertThat(receive(engine, 1)).containsExactly("later");
            assertThat(engine.counts(ORDERS).delayed()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", TestEngine.PAGING})
    void relativeAmqpDelayIsNotResetByRestart(String addressSettings) throws Exception {
        try (var engine = engine(addressSettings, EngineSettings.DEFAULT)) {
            var half = Duration.ofSeconds(50);
            try (var client = new AmqpClient(engine)) {
                var message = Message.create("relative")
                        .toAdvancedMessage()
                        .annotation("x-opt-delivery-delay", half.multipliedBy(2).toMillis());
                assertThat(client.send(ORDERS, message).isAccepted()).isTrue();
            }
            clock.advance(half);

            engine.restart();

            assertThat(engine.receive(1)).isEmpty();
            clock.advance(half);
            assertThat(receive(engine, 1)).containsExactly("relative");
        }
    }

    @Test
    void overdueMessagesOfBucketsFollowThoseInMemory() {
        try (var engine = engine()) {
            engine.sendTo(ORDERS, "distant", Duration.ofMinutes(30));
            var near = Collections.nCopies(1100, new NewMessage("near", Duration.ofSeconds(110)));
            TestEngine.now(engine.broker().send(engine.find(ORDERS), near));

            engine.restart(() -> clock.advance(Duration.ofHours(1)));

            assertThat(receive(engine, 1101)).hasSize(1101).endsWith("near", "distant");
        }
    }

    /** The first message is due earlier, but the second is sent when its own delay is short enough for a nearer place. */
    @ParameterizedTest
    @CsvSource({
        "PT10M, PT9M, PT1M",
        "PT10M, PT9M, PT90S",
        "PT3H, PT150M, PT31M",
        "P3D, PT49H50M, PT23H10M",
        // The outage begins when the first message is about to move to a finer ring.
        "PT3H, PT166M, PT20M",
        "P3D, PT60H, PT13H"
    })
    void laterMessageWithShorterDelayDoesNotOvertakeAfterOutage(Duration first, Duration pause, Duration second) {
        try (var engine = engine()) {
            clock.advance(DAY.minusMillis(clock.millis() % DAY.toMillis())
                    .plusHours(20)
                    .plusMinutes(10));
            engine.sendTo(ORDERS, "first", first);
            clock.advance(pause);
            engine.sendTo(ORDERS, "second", second);

            engine.restart(() -> clock.advance(second.plusMinutes(1)));

            assertThat(receive(engine, 2)).containsExactly("first", "second");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT55M", "PT5H", "P2DT7H"})
    void overdueBucketsAreDeliveredInOrderAfterOutageOfAnyLength(Duration outage) {
        try (var engine = engine()) {
            var messages = new ArrayList<NewMessage>();
            for (var minutes : List.of(3, 20, 40, 50, 130, 200, 290, 1300, 2900, 20_000)) {
                // A bucket with more messages than one move takes is followed by small ones.
                messages.addAll(Collections.nCopies(
                        minutes == 3 ? 1100 : 1, new NewMessage("m" + minutes, Duration.ofMinutes(minutes))));
            }
            TestEngine.now(engine.broker().send(engine.find(ORDERS), messages));

            engine.restart(() -> clock.advance(outage));

            var due = dueWithin(messages, outage);
            assertThat(receive(engine, due))
                    .containsExactlyElementsOf(
                            messages.stream().limit(due).map(NewMessage::body).toList());
        }
    }

    @Test
    void messagesAreDeliveredInDueOrderAcrossRestart() {
        try (var engine = engine()) {
            var expected = IntStream.range(0, 120)
                    .mapToObj(i -> new NewMessage("m" + i, Duration.ofMinutes(30 + (i * 7919L) % 1500)))
                    .toList();
            expected.forEach(message -> engine.sendTo(ORDERS, message.body(), message.delay()));

            engine.restart();
            await().atMost(PATIENCE).until(() -> engine.counts(ORDERS).delayed(), delayed -> delayed == 120);
            clock.advance(Duration.ofHours(7));
            List<String> came = new ArrayList<>(receive(engine, dueWithin(expected, Duration.ofHours(7))));
            engine.restart();
            await().atMost(PATIENCE).until(() -> engine.counts(ORDERS).delayed(), left -> left == 120 - came.size());
            clock.advance(Duration.ofHours(20));
            came.addAll(receive(engine, 120 - came.size()));

            assertThat(came)
                    .containsExactlyElementsOf(expected.stream()
                            .sorted(Comparator.comparing(NewMessage::delay))
                            .map(NewMessage::body)
                            .toList());
        }
    }

    private static int dueWithin(List<NewMessage> messages, Duration time) {
        return (int) messages.stream()
                .filter(message -> message.delay().compareTo(time) <= 0)
                .count();
    }

    @Test
    void allBucketsAreCountedWhileMessagesAreDueEveryMinute() {
        try (var engine = engine()) {
            for (var seconds = 150; seconds < 600; seconds += 30) {
                engine.sendTo(ORDERS, "in minutes", Duration.ofSeconds(seconds));
            }
            engine.sendTo(ORDERS, "in hours", Duration.ofHours(3));
            engine.sendTo(ORDERS, "in days", DAY.multipliedBy(3));
            clock.advance(Duration.ofMinutes(2));

            engine.restart();

            await().atMost(PATIENCE).until(() -> engine.counts(ORDERS).delayed(), delayed -> delayed == 17);
        }
    }

    @Test
    void backlogLargerThanMemoryIsDeliveredInOrder() {
        var standing = SettableClock.stopped();
        var small = settings(EngineSettings.DEFAULT.delayedMessagesMax(), 1 << 20);
        try (var engine = TestEngine.with(home, "", small, standing)) {
            engine.create(ATTRIBUTES);
            var body = "x".repeat(20_000);
            for (var first = 0; first < 600; first += 20) {
                var batch = IntStream.range(first, first + 20)
                        .mapToObj(i ->
                                new NewMessage(i + body, Duration.ofMinutes(20).plusSeconds(i * 37 % 90)))
                        .toList();
                TestEngine.now(engine.broker().send(engine.orders(), batch));
            }

            List<Integer> tens = new ArrayList<>();
            standing.advance(Duration.ofMinutes(20).minusSeconds(30));
            for (var ten = 0; ten < 9; ten++) {
                standing.advance(Duration.ofSeconds(ten == 0 ? 39 : 10));
                var dueBy = ten * 10 + 10;
                var due = (int)
                        IntStream.range(0, 600).filter(i -> i * 37 % 90 < dueBy).count();
                for (var text : receive(engine, due - tens.size())) {
                    tens.add(Integer.parseInt(text.substring(0, text.indexOf('x'))) * 37 % 90 / 10);
                }
            }

            assertThat(tens).hasSize(600).isSorted();
        }
    }

    @Test
    void delayOfTransactedMessageStartsAtSend() throws Exception {
        try (var engine = engine();
                var clients = new ProtocolTestClients(engine)) {
            for (var protocol : List.of(Protocol.CORE, Protocol.AMQP)) {
                try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                        var producer = session.createProducer(session.createQueue(ORDERS))) {
                    producer.setDeliveryDelay(Duration.ofHours(3).toMillis());
                    producer.send(session.createTextMessage("committed late by " + protocol));
                    clock.advance(Duration.ofHours(4));
                    assertThat(engine.counts(ORDERS).delayed()).isZero();
                    session.commit();

                    assertThat(receive(engine, 1)).containsExactly("committed late by " + protocol);
                    producer.send(session.createTextMessage("rolled back"));
                    session.rollback();
                }
                clock.advance(DAY);
            }
            assertThat(engine.receive(1, Duration.ofMillis(1200))).isEmpty();
            assertThat(engine.counts(ORDERS).delayed()).isZero();
        }
    }

    @Test
    void purgeDeletesDelayedMessagesButNotLaterOnes() {
        try (var engine = engine()) {
            engine.sendTo(ORDERS, "cleared", Duration.ofMinutes(30));
            engine.sendTo(ORDERS, "cleared, too", DAY.multipliedBy(30));
            TestEngine.now(engine.broker().clear(engine.orders()));
            assertThat(engine.counts(ORDERS).delayed()).isZero();

            engine.sendTo(ORDERS, "sent later", Duration.ofMinutes(30));
            engine.restart();
            clock.advance(Duration.ofHours(1));

            assertThat(receive(engine, 1)).containsExactly("sent later");
            awaitEmptyBuckets(engine);
            clock.advance(DAY.multipliedBy(30));
            assertThat(engine.receive(1, Duration.ofMillis(1200))).isEmpty();
        }
    }

    @Test
    void recreatedQueueDoesNotReceiveMessagesOfDeletedQueue() {
        try (var engine = engine()) {
            engine.sendTo(ORDERS, "for the deleted queue", Duration.ofMinutes(30));
            TestEngine.now(engine.broker().delete(engine.orders()));
            engine.create();
            engine.sendTo(ORDERS, "for the new queue", Duration.ofMinutes(30));

            clock.advance(Duration.ofHours(1));

            assertThat(receive(engine, 1)).containsExactly("for the new queue");
            awaitEmptyBuckets(engine);
        }
    }

    @Test
    void delayedMessageCanBeDeletedById() throws Exception {
        try (var engine = engine()) {
            engine.sendTo(ORDERS, "stays", Duration.ofMinutes(30));
            var soon = engine.sendTo(ORDERS, "deleted", Duration.ofSeconds(60));
            var far = engine.sendTo(ORDERS, "deleted, too", DAY.multipliedBy(30));

            assertThat(engine.gate().getScheduledMessages()).hasSize(3);
            assertThat(engine.gate().deleteReference(soon.value())).isTrue();
            assertThat(engine.gate().deleteReference(far.value())).isTrue();
            assertThat(engine.gate().deleteReference(far.value())).isFalse();

            assertThat(engine.counts(ORDERS).delayed()).isEqualTo(1);
            clock.advance(Duration.ofHours(1));
            assertThat(receive(engine, 1)).containsExactly("stays");
            clock.advance(DAY.multipliedBy(30));
            assertThat(engine.receive(1, Duration.ofMillis(1200))).isEmpty();
        }
    }

    @Test
    void delayedMessageKeepsItsIdAndEnqueueTime() {
        try (var engine = engine()) {
            var sent = engine.sendTo(ORDERS, "far", DAY.multipliedBy(2));
            var once = TestEngine.now(engine.broker()
                            .sendOnce(
                                    engine.orders(),
                                    List.of(new NewMessage("once", DAY.multipliedBy(3))),
                                    new DeduplicationId("one")))
                    .get(0);
            TestEngine.now(engine.broker()
                    .sendOnce(
                            engine.orders(),
                            List.of(new NewMessage("once", DAY.multipliedBy(3))),
                            new DeduplicationId("one")));
            var before = clock.instant();

            clock.advance(DAY.multipliedBy(4));

            var came = new ArrayList<Delivery>();
            await().atMost(PATIENCE).until(() -> {
                came.addAll(engine.receive(16, Duration.ofMillis(500)));
                return came.size() >= 2;
            });
            assertThat(came).extracting(Delivery::id).containsExactly(sent, once);
            assertThat(came).allMatch(one -> one.enqueued().isBefore(before.plusSeconds(1)));
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Protocol.class,
            names = {"CORE", "AMQP"})
    void largeBodyIsIntactAfterDelayOfMonths(Protocol protocol) throws Exception {
        try (var engine = engine();
                var clients = new ProtocolTestClients(engine)) {
            var body = "0123456789".repeat(60_000);
            send(engine, clients, protocol, body, DAY.multipliedBy(60));
            engine.restart();

            clock.advance(DAY.multipliedBy(60).minusMinutes(30));
            await().atMost(PATIENCE).until(() -> engine.counts(ORDERS).delayed() == 1);
            clock.advance(Duration.ofHours(1));

            assertThat(receive(engine, 1)).containsExactly(body);
            await().atMost(PATIENCE).until(() -> engine.largeBodies().isEmpty());
        }
    }

    @Test
    void everyTopicSubscriberReceivesMessageWhenDue() throws Exception {
        try (var engine = engine();
                var connection = engine.core("subscriber");
                var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
            var topic = session.createTopic("news");
            var one = session.createDurableConsumer(topic, "one");
            var two = session.createDurableConsumer(topic, "two");
            try (var producer = session.createProducer(topic)) {
                producer.setDeliveryDelay(Duration.ofHours(20).toMillis());
                producer.send(session.createTextMessage("news"));
            }

            assertThat(one.receive(300)).isNull();
            clock.advance(Duration.ofHours(21));

            assertThat(((TextMessage) one.receive(5000)).getText()).isEqualTo("news");
            assertThat(((TextMessage) two.receive(5000)).getText()).isEqualTo("news");
        }
    }

    @Test
    void longRedeliveryDelayKeepsReceiveCountAcrossRestart() throws Exception {
        try (var engine = engine("<redelivery-delay>7200000</redelivery-delay>", EngineSettings.DEFAULT)) {
            engine.sendTo(ORDERS, "given back", Duration.ZERO);
            try (var connection = engine.amqp();
                    var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                    var consumer = session.createConsumer(session.createQueue(ORDERS))) {
                assertThat(consumer.receive(5000)).isNotNull();
                session.rollback();
                await().atMost(PATIENCE).until(() -> engine.counts(ORDERS).delayed() == 1);
            }
            engine.restart();
            await().atMost(PATIENCE).until(() -> engine.counts(ORDERS).delayed() == 1);
            assertThat(engine.receive(1, Duration.ofMillis(1200))).isEmpty();

            clock.advance(Duration.ofHours(2));

            var came = new ArrayList<Delivery>();
            await().atMost(PATIENCE).until(() -> came.addAll(engine.receive(1, Duration.ofMillis(500))));
            assertThat(came.get(0).receiveCount()).isEqualTo(2);
        }
    }

    @Test
    void delayedMessageLimitCountsMemoryAndBuckets() throws Exception {
        try (var engine = engine("", settings(3, EngineSettings.DEFAULT.delayedBytesMax()));
                var clients = new ProtocolTestClients(engine)) {
            engine.sendTo(ORDERS, "near", Duration.ofSeconds(60));
            engine.sendTo(ORDERS, "far", Duration.ofHours(1));
            engine.sendTo(ORDERS, "farther", DAY);

            assertThatThrownBy(() -> engine.sendTo(ORDERS, "one too many", DAY))
                    .isInstanceOf(CmqException.class)
                    .hasMessageContaining("too many unacked(inactive) messages or delayed messages");
            for (var protocol : List.of(Protocol.CORE, Protocol.AMQP)) {
                assertThatThrownBy(() -> send(engine, clients, protocol, "one too many", DAY))
                        .hasMessageContaining("delayed messages");
            }
            assertThat(engine.counts(ORDERS).delayed()).isEqualTo(3);
        }
    }

    @Test
    void delayedMessageBehindPagedBacklogIsNotHeldInMemory() {
        try (var engine = engine(TestEngine.PAGING, EngineSettings.DEFAULT)) {
            engine.send("backlog");
            engine.sendTo(ORDERS, "in a minute", Duration.ofMinutes(1));

            assertThat(engine.counts(ORDERS).delayed()).isEqualTo(1);
            assertThat(engine.gate().table().delayed()).isZero();
            clock.advance(Duration.ofMinutes(1));
            assertThat(receive(engine, 2)).containsExactly("backlog", "in a minute");
        }
    }

    /** Simulates the state that a version without buckets leaves behind. */
    @Test
    void loadedMessagesDueMuchLaterAreMovedToBuckets() {
        // In the last hour of a day, tomorrow's messages move on to an hour bucket at once. A restart could then leave
        // them in two buckets, and overdue messages are ordered only within a bucket.
        var now = clock.instant();
        var noonTomorrow = now.truncatedTo(ChronoUnit.DAYS).plus(DAY.plusHours(12));
        clock.advance(Duration.between(now, noonTomorrow).plus(DAY));
        try (var engine = engine()) {
            var expected = new ArrayList<String>();
            for (var i = 0; i < 300; i++) {
                expected.add("m" + i);
                engine.sendTo(ORDERS, "m" + i, Duration.ofSeconds(90));
            }
            assertThat(engine.gate().table().delayed()).isEqualTo(300);

            engine.restart(() -> clock.advance(DAY.negated()));

            await().atMost(PATIENCE).until(() -> engine.gate().table().delayed() == 0);
            await().atMost(PATIENCE).until(() -> engine.counts(ORDERS).delayed() == 300);
            engine.restart(() -> clock.advance(DAY.plusMinutes(2)));
            assertThat(receive(engine, 300)).containsExactlyElementsOf(expected);
        }
    }

    private static EngineSettings settings(long delayedMessagesMax, long delayedBytesMax) {
        return EngineSettings.of(Map.of(
                "delayed-messages-max", Long.toString(delayedMessagesMax),
                "delayed-bytes-max", Long.toString(delayedBytesMax)));
    }

    private static void send(
            TestEngine engine, ProtocolTestClients clients, Protocol protocol, String text, Duration delay)
            throws Exception {
        if (protocol == Protocol.CMQ) {
            engine.sendTo(ORDERS, text, delay);
        } else {
            clients.send(
                    protocol,
                    ORDERS,
                    session -> session.createTextMessage(text),
                    producer -> producer.setDeliveryDelay(delay.toMillis()));
        }
    }

    /** Receives and deletes messages until at least the given number has arrived, and returns all of their bodies. */
    private static List<String> receive(TestEngine engine, int atLeast) {
        List<String> bodies = new ArrayList<>();
        await().atMost(PATIENCE.multipliedBy(2)).until(() -> {
            for (var delivery : engine.receive(16, Duration.ofSeconds(1))) {
                bodies.add(delivery.body());
                engine.delete(ORDERS, delivery);
            }
            return bodies.size() >= atLeast;
        });
        return bodies;
    }

    private static void awaitEmptyBuckets(TestEngine engine) {
        await().atMost(PATIENCE)
                .until(() -> buckets(engine).mapToLong(Queue::getMessageCount).sum() == 0);
    }

    private static Stream<Queue> buckets(TestEngine engine) {
        var server = engine.server();
        return server.getPostOffice()
                .getAllBindings()
                .filter(binding -> binding.getUniqueName().toString().startsWith("quorummq.delay."))
                .map(binding -> server.locateQueue(binding.getUniqueName()));
    }
}
