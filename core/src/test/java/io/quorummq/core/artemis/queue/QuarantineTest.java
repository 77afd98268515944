/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static io.quorummq.core.artemis.engine.NestedAmqp.hex;
import static io.quorummq.core.artemis.engine.NestedAmqp.join;
import static io.quorummq.core.artemis.engine.TestEngine.now;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.NestedAmqp;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import io.quorummq.core.artemis.message.decode.PoisonMessageTest;
import io.quorummq.core.artemis.message.unreadable.MessageExport;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.Search;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.thread.OffsetClock;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQMessage;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.apache.qpid.protonj2.client.DeliveryState;
import org.apache.qpid.protonj2.client.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a message that cannot be decoded affects only itself. The test's storage has no checksums, so changing a type
 * code in its files has the effect of a decoder that no longer reads what was stored.
 */
@Tag("slow")
final class QuarantineTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final String ORDERS = "orders";
    private static final String MARKER = "MARK!";
    private static final String LARGE = "x".repeat(200_000);

    /** The type code and length before the marker in AMQP and core, each with a form that has an unknown code. */
    private static final Map<String, String> DAMAGE = Map.of("a105", "0105", "0400000005", "7f00000005");

    /** The number of marked messages that {@link #sendMarked} sends. */
    private static final int MARKED = 6;

    private static final QueueAttributes FOR_LARGE = TestQueueAttributes.maxMessageBytes(1 << 20);

    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(strings = {"", TestEngine.PAGING})
    void queueContinuesAndALaterVersionDeliversTheMessages(String settings) throws Exception {
        try (var engine = withUnreadableMessages(settings)) {
            var all = new Search(MessageSelection.ALL, "", 0, 10);
            assertThat(now(engine.broker().management("").browse(ORDERS, all, 10))
                            .messages())
                    .hasSize(3);
            try (var core = engine.core();
                    var amqp = engine.amqp()) {
                var session = core.createSession();
                var queue = session.createQueue(ORDERS);
                Enumeration<?> browsed = session.createBrowser(queue).getEnumeration();
                assertThat(Collections.list(browsed)).hasSize(3);
                assertThat(receiveWithSelector(session)).isEqualTo("first");
                assertThat(receiveWithSelector(amqp.createSession())).isEqualTo("second");
            }
            assertThat(engine.take(ORDERS, 1)).containsExactly("third");
            assertThat(engine.counts(ORDERS).active()).isZero();
            assertThat(engine.broker().unreadableItems()).singleElement().satisfies(item -> {
                assertThat(item.name()).isEqualTo(ORDERS);
                assertThat(item.count()).isEqualTo(MARKED);
            });

            engine.restart(() -> editFiles(false));

            assertMarkedAreDelivered(engine);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", TestEngine.PAGING})
    void messagesAreExportedRetriedDiscardedAndPurged(String settings) throws Exception {
        try (var engine = withUnreadableMessages(settings)) {
            var quarantine = engine.gate().quarantine();
            var retries = new ArrayList<Quarantine.Retry>();
            for (var entry : quarantine.list(0, MARKED)) {
                assertThat(new MessageExport(entry.ref().getMessage()).read(0, 1000))
                        .asString(ISO_8859_1)
                        .contains(MARKER);
                retries.add(quarantine.retry(entry.ref().getMessageID()));
            }

            // The files of the two large AMQP messages are intact.
            assertThat(Collections.frequency(retries, Quarantine.Retry.RELEASED))
                    .isEqualTo(2);
            assertThat(engine.take(ORDERS, 5)).containsExactly("first", "second", "third", LARGE, LARGE);
            assertThat(quarantine.discard(quarantine.list(0, 1).get(0).ref().getMessageID()))
                    .isTrue();
            engine.restart();
            awaitQuarantined(engine, MARKED - 3);

            now(engine.broker().clear(engine.orders()));

            assertThat(engine.broker().unreadableItems()).isEmpty();
            engine.restart();
            await().atMost(WAIT)
                    .until(() -> engine.gate().getMessageCount() == 0
                            && engine.largeBodies().isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", TestEngine.PAGING})
    void queueIsDeleted(String settings) throws Exception {
        try (var engine = withUnreadableMessages(settings)) {
            now(engine.broker().delete(engine.orders()));

            assertThat(engine.broker().unreadableItems()).isEmpty();
            await().atMost(WAIT).until(() -> engine.largeBodies().isEmpty());
        }
    }

    @Test
    void expiryRemovesOnlyTheReadableMessages() throws Exception {
        try (var engine = withUnreadableMessages("")) {
            engine.create("ExpiryQueue", QueueAttributes.DEFAULT);

            engine.gate().expireReferences((Filter) null);

            assertThat(engine.take("ExpiryQueue", 3)).containsExactly("first", "second", "third");
            assertThat(engine.gate().getMessageCount()).isEqualTo(MARKED);
        }
    }

    @Test
    void filterMatchesNoUnreadableMessageThatIsStillOnItsPage() throws Exception {
        try (var engine = TestEngine.paging(home)) {
            engine.create(FOR_LARGE);
            engine.send("readable");
            sendMarked(engine, Duration.ZERO);
            engine.gate().pause(true);
            engine.restart(() -> editFiles(true));

            assertThat(engine.gate().deleteMatchingReferences(FilterImpl.createFilter("x IS NULL")))
                    .isOne();
            assertThat(engine.gate().moveReferences(null, SimpleString.of("DLQ"), null))
                    .isZero();
        }
    }

    @Test
    void delayedMessagesReachTheQuarantineOfTheirQueue() throws Exception {
        var clock = new OffsetClock(InstantSource.system());
        try (var engine = TestEngine.withClock(clock, home)) {
            engine.create(FOR_LARGE);
            sendMarked(engine, Duration.ofHours(1));
            engine.sendTo(ORDERS, "readable", Duration.ofHours(1));

            engine.restart(() -> {
                editFiles(true);
                clock.advance(Duration.ofHours(2));
            });

            assertThat(engine.take(ORDERS, 1)).containsExactly("readable");
            awaitQuarantined(engine, MARKED);
        }
    }

    @Test
    void forwardedMessagesReachTheQuarantineOfTheirQueue() throws Exception {
        try (var shards = LinkedShards.start(home, TestEngine::inMemory, "o")) {
            var source = shards.shard(0);
            var owner = shards.shard(1);
            owner.create(FOR_LARGE);
            source.engine().outboxes().pause().begin();
            sendMarked(source, Duration.ZERO);
            try (var client = new AmqpClient(source)) {
                client.send(ORDERS, Message.create("readable"));
            }

            source.restart(() -> editFiles(true));

            assertThat(owner.take(ORDERS, 1)).containsExactly("readable");
            awaitQuarantined(owner, MARKED);
            owner.restart();
            awaitQuarantined(owner, MARKED);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void preparedReceiveIsCompleted(boolean commits) throws Exception {
        var xid = new XidImpl(hex("01"), 1, hex("02"));
        try (var engine = TestEngine.inMemory(home)) {
            engine.create(FOR_LARGE);
            sendMarked(engine, Duration.ZERO);
            try (var connection = engine.xa()) {
                var session = connection.createXASession();
                session.getXAResource().start(xid, XAResource.TMNOFLAGS);
                assertThat(session.createConsumer(session.createQueue(ORDERS)).receive(WAIT.toMillis()))
                        .isNotNull();
                session.getXAResource().end(xid, XAResource.TMSUCCESS);
                session.getXAResource().prepare(xid);
            }
            engine.restart(() -> editFiles(true));

            try (var connection = engine.xa()) {
                var resource = connection.createXASession().getXAResource();
                if (commits) {
                    resource.commit(xid, false);
                } else {
                    resource.rollback(xid);
                }
            }

            awaitQuarantined(engine, commits ? MARKED - 1 : MARKED);
            assertThat(engine.receive(1)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", TestEngine.PAGING})
    void lastValueKeyOfAnyTypeReplacesItsPredecessor(String settings) throws Exception {
        var bytes = new byte[] {1};
        var keys = List.of(4711, 4712L, true, 1.5, 'c', "text", bytes, UUID.randomUUID(), new Date(1), new Date(2));
        try (var engine = TestEngine.with(home, settings);
                var amqp = new AmqpClient(engine);
                var core = engine.core()) {
            var queue = engine.server()
                    .createQueue(QueueConfiguration.of("prices")
                            .setRoutingType(RoutingType.ANYCAST)
                            .setLastValueKey("key"));
            var session = core.createSession();
            for (var key : List.of(4711, "4712", bytes)) {
                var message = session.createTextMessage("of core");
                ((ActiveMQMessage) message).getCoreMessage().putObjectProperty("key", key);
                session.createProducer(session.createQueue("prices")).send(message);
            }
            for (var body : List.of("old", "new")) {
                for (var key : keys) {
                    amqp.send("prices", Message.create(body).durable(true).property("key", key));
                }
            }

            await().untilAsserted(() -> assertThat(queue.getMessageCount()).isEqualTo(keys.size()));
            var receiver = amqp.connection().openReceiver("prices");
            var received = new ArrayList<Object>();
            while (received.size() < keys.size()) {
                var message = receiver.receive(30, TimeUnit.SECONDS).<String>message();
                assertThat(message.body()).isEqualTo("new");
                received.add(message.property("key"));
            }
            assertThat(received).startsWith(4711, 4712L, true);
        }
    }

    @Test
    void purgeOfALastValueQueueDeletesTheUnreadableMessagesOnItsPages() throws Exception {
        try (var engine = TestEngine.paging(home)) {
            var queue = engine.server()
                    .createQueue(QueueConfiguration.of("prices")
                            .setRoutingType(RoutingType.ANYCAST)
                            .setLastValueKey("key"));
            queue.pause(true);
            queue.getPagingStore().startPaging();
            try (var client = new AmqpClient(engine)) {
                for (var key : List.of(MARKER, "a", MARKER, MARKER, "b")) {
                    client.send("prices", Message.create("price").durable(true).property("key", key));
                }
            }
            engine.restart(() -> editFiles(true));
            queue = engine.server().locateQueue("prices");
            assertThat(((EngineQueue) queue).quarantine().count()).isZero();

            assertThat(queue.deleteAllReferences()).isEqualTo(5);

            engine.restart();
            await().until(() -> engine.server().locateQueue("prices").getMessageCount() == 0);
        }
    }

    @Test
    void malformedPropertiesAreRejectedWhenTheyAreSent() throws Exception {
        var malformed = join(NestedAmqp.mapSection(NestedAmqp.PROPERTIES, hex("4f")), hex(NestedAmqp.VALUE + "40"));
        try (var engine = TestEngine.inMemory(home);
                var client = new AmqpClient(engine);
                var sender = client.connection().openStreamSender(ORDERS)) {
            assertThat(PoisonMessageTest.send(sender, malformed)).isEqualTo(DeliveryState.Type.REJECTED);
        }
    }

    @Test
    void largeCoreMessageLoadsWhateverItsOriginalIdAndPriorityAre() throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            engine.create(FOR_LARGE);
            try (var connection = engine.core()) {
                var session = connection.createSession();
                var message = session.createTextMessage(LARGE);
                message.setStringProperty("_AMQ_ORIG_MESSAGE_ID", "no number");
                var core = ((ActiveMQMessage) message)
                        .getCoreMessage()
                        .setPriority((byte) 10)
                        .setDurable(true);
                ((ActiveMQSession) session)
                        .getCoreSession()
                        .createProducer(ORDERS)
                        .send(core);
            }

            engine.restart();

            assertThat(engine.take(ORDERS, 1)).containsExactly(LARGE);
        }
    }

    private TestEngine withUnreadableMessages(String settings) throws Exception {
        var engine = TestEngine.with(home, settings);
        engine.create(FOR_LARGE);
        engine.send("first");
        sendMarked(engine, Duration.ZERO);
        engine.send("second", "third");
        engine.restart(() -> editFiles(true));
        engine.gate().forceDelivery();
        awaitQuarantined(engine, MARKED);
        return engine;
    }

    /** Sends the marker in an annotation, an AMQP property and a core property, of a small and of a large message. */
    private static void sendMarked(TestEngine engine, Duration delay) throws Exception {
        try (var amqp = new AmqpClient(engine);
                var core = engine.core()) {
            var session = core.createSession();
            var producer = session.createProducer(session.createQueue(ORDERS));
            producer.setDeliveryDelay(delay.toMillis());
            for (var body : List.of("small", LARGE)) {
                for (var message : List.of(
                        Message.create(body).annotation("x-opt-x", MARKER),
                        Message.create(body).property("x", MARKER))) {
                    amqp.send(
                            ORDERS,
                            delay.isZero() ? message : message.annotation("x-opt-delivery-delay", delay.toMillis()));
                }
                var message = session.createTextMessage(body);
                ((ActiveMQMessage) message).getCoreMessage().putBytesProperty("x", MARKER.getBytes(ISO_8859_1));
                producer.send(message);
            }
        }
    }

    private static void assertMarkedAreDelivered(TestEngine engine) {
        assertThat(engine.take(ORDERS, MARKED)).containsExactly("small", "small", "small", LARGE, LARGE, LARGE);
        assertThat(engine.broker().unreadableItems()).isEmpty();
    }

    private static String receiveWithSelector(Session session) throws Exception {
        try (session) {
            return session.createConsumer(session.createQueue(ORDERS), "color IS NULL")
                    .receive(WAIT.toMillis())
                    .getBody(String.class);
        }
    }

    private static void awaitQuarantined(TestEngine engine, int count) {
        await().atMost(WAIT)
                .untilAsserted(
                        () -> assertThat(engine.gate().quarantine().count()).isEqualTo(count));
    }

    /** Damages or repairs the marked messages in journals and pages. */
    private void editFiles(boolean damages) {
        try (var files = Files.walk(home)) {
            for (var file : files.filter(path -> path.toString().matches(".*\\.(amq|page)"))
                    .toList()) {
                var before = Files.readString(file, ISO_8859_1);
                var text = before;
                for (var code : DAMAGE.entrySet()) {
                    var valid = new String(hex(code.getKey()), ISO_8859_1) + MARKER;
                    var damaged = new String(hex(code.getValue()), ISO_8859_1) + MARKER;
                    text = damages ? text.replace(valid, damaged) : text.replace(damaged, valid);
                }
                if (!text.equals(before)) {
                    Files.writeString(file, text, ISO_8859_1);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
