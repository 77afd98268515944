/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import static io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol.AMQP;
import static io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol.CORE;
import static org.apache.qpid.jms.message.JmsMessageSupport.JMS_AMQP_ACK_TYPE;
import static org.apache.qpid.jms.message.JmsMessageSupport.MODIFIED_FAILED;
import static org.apache.qpid.jms.message.JmsMessageSupport.REJECTED;
import static org.apache.qpid.jms.message.JmsMessageSupport.RELEASED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorummq.core.artemis.engine.ManagementClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.SmallDisk;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.queue.balance.BalancedQueue;
import io.quorummq.core.queue.MessageEnd;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.impl.PostOfficeImpl;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.AckReason;
import org.apache.activemq.artemis.core.server.impl.QueueImpl;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests every way in which a message leaves against both kinds of queue. Of the messages a, b and c, b is to leave. */
final class DepartureTest {
    private static final String ONLY_B = "name = 'b'";
    private static final Callable<Session> AMQP_ACKNOWLEDGE =
            () -> DepartureTest.clients.session(AMQP, Session.CLIENT_ACKNOWLEDGE);
    private static final Callable<Session> CORE_TRANSACTION =
            () -> DepartureTest.clients.session(CORE, Session.SESSION_TRANSACTED);
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static TestEngine engine;
    private static ProtocolTestClients clients;

    private final String name = "q" + NAMES.incrementAndGet();
    private final ManagementClient control = new ManagementClient(clients, "queue." + name);
    private final List<Throwable> routedUnderLock = new CopyOnWriteArrayList<>();
    private final ActiveMQServerMessagePlugin observer = new RoutingObserver();
    private final List<Boolean> acknowledgedInTransaction = new CopyOnWriteArrayList<>();
    private ActiveMQServerQueuePlugin scanObserver = new ActiveMQServerQueuePlugin() {};
    private volatile Interference whileRouting = message -> {};
    private QueueImpl queue;
    private Queue target;

    private enum Kind {
        ORDINARY,
        LAST_VALUE
    }

    private enum Way {
        FAILURE(MessageEnd.DEAD_LETTERED),
        REJECTION(MessageEnd.DEAD_LETTERED),
        ROLLBACK(MessageEnd.DEAD_LETTERED),
        SESSION_CLOSE(MessageEnd.DEAD_LETTERED),
        EXPIRY_AT_DELIVERY(MessageEnd.MOVED_ON_EXPIRY),
        EXPIRY_SCAN(MessageEnd.MOVED_ON_EXPIRY),
        EXPIRE_ONE(MessageEnd.MOVED_ON_EXPIRY),
        EXPIRE_MATCHING(MessageEnd.MOVED_ON_EXPIRY),
        MOVE_ONE(MessageEnd.MOVED),
        MOVE_MATCHING(MessageEnd.MOVED),
        RETRY_MATCHING(MessageEnd.MOVED),
        DEAD_LETTER_ONE(MessageEnd.DEAD_LETTERED),
        DEAD_LETTER_MATCHING(MessageEnd.DEAD_LETTERED);

        private final MessageEnd end;

        Way(MessageEnd end) {
            this.end = end;
        }

        boolean isByTime() {
            return this == EXPIRY_AT_DELIVERY || this == EXPIRY_SCAN;
        }

        boolean isByOperator() {
            return compareTo(EXPIRE_ONE) >= 0;
        }
    }

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        engine = TestEngine.inMemory(home);
        clients = new ProtocolTestClients(engine);
    }

    @AfterAll
    static void stop() throws Exception {
        clients.close();
        engine.close();
    }

    @AfterEach
    void nothingWasRoutedUnderALockOfTheQueue() {
        engine.server().unRegisterBrokerPlugin(observer);
        engine.server().unRegisterBrokerPlugin(scanObserver);
        assertThat(routedUnderLock).isEmpty();
    }

    static Stream<Arguments> table() {
        return Stream.of(Way.values()).flatMap(way -> Stream.of(Kind.values()).map(kind -> Arguments.of(way, kind)));
    }

    @ParameterizedTest
    @MethodSource("table")
    void messageLeavesForItsTarget(Way way, Kind kind) throws Exception {
        create(kind, settings -> {});
        fill(way);

        leave(way);

        soon().untilAsserted(() -> {
            assertThat(waitingIn(target)).containsExactly("b");
            assertThat(waitingIn(queue)).containsExactly("a", "c");
            assertThat(queue.getMessageCount()).isEqualTo(2);
            assertThat(queue.getDeliveringCount()).isZero();
            assertThat(ends()).isEqualTo(Map.of(way.end, 1L));
        });
    }

    @ParameterizedTest
    @MethodSource("table")
    void messageKeepsItsPlaceIfTheTargetDoesNotStoreIt(Way way, Kind kind) throws Exception {
        create(kind, settings -> {});
        fill(way);
        target.setEnabled(false);

        if (way.isByOperator()) {
            assertThatThrownBy(() -> leave(way)).hasMessageContaining("the queue is disabled");
        } else {
            leave(way);
        }

        // An expired message waits for its next attempt outside the list.
        var waiting = way.isByTime() ? List.of("a", "c") : List.of("a", "b", "c");
        soon().untilAsserted(() -> {
            assertThat(waitingIn(queue)).isEqualTo(waiting);
            assertThat(queue.getDeliveringCount()).isEqualTo(3 - waiting.size());
        });
        assertThat(ends()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void messagesOnUnreadPagesAreMovedInOrder(Kind kind) throws Exception {
        create(kind, settings -> {});
        send("a", "b");
        queue.getPagingStore().startPaging();
        queue.pause();
        send("c", "d", "e", "f");

        assertThat(control.number("moveMessages", 2, "name <> 'd'", targetName(), false, 4))
                .isEqualTo(4);

        queue.resume();
        soon().untilAsserted(() -> {
            assertThat(waitingIn(target)).containsExactly("a", "b", "c", "e");
            assertThat(waitingIn(queue)).containsExactly("d", "f");
            assertThat(queue.getMessageCount()).isEqualTo(2);
        });
    }

    @ParameterizedTest
    @EnumSource
    void expiryScanContinuesWithTheMessagesOnUnreadPages(Kind kind) throws Exception {
        create(kind, settings -> settings.setPrefetchPageMessages(5));
        queue.getPagingStore().startPaging();
        var names = IntStream.range(0, 30).mapToObj(Integer::toString).toList();
        for (var each : names) {
            send(name, each, 1);
        }
        var sent = System.currentTimeMillis();
        soon().until(() -> System.currentTimeMillis() > sent + 1);
        assertThat(waitingIn(queue)).hasSizeLessThan(names.size());

        queue.expireReferences();

        soon().untilAsserted(() -> assertThat(waitingIn(target)).containsExactlyInAnyOrderElementsOf(names));
    }

    @ParameterizedTest
    @EnumSource
    void moveEndsAfterAHundredMessagesThatHaveToStay(Kind kind) throws Exception {
        create(kind, settings -> {});
        var names = IntStream.range(0, 105).mapToObj(Integer::toString).toList();
        send(names.get(0));
        queue.getPagingStore().startPaging();
        queue.pause();
        send(names.stream().skip(1).toArray(String[]::new));
        target.setEnabled(false);
        var attempts = new AtomicInteger();
        whileRouting = copy -> attempts.incrementAndGet();

        assertThatThrownBy(() -> queue.moveReferences(null, target.getAddress(), null))
                .hasMessageContaining("the queue is disabled");

        assertThat(attempts).hasValue(100);
        queue.resume();
        soon().untilAsserted(() -> assertThat(waitingIn(queue)).isEqualTo(names));
    }

    @ParameterizedTest
    @EnumSource
    void consumerGetsTheMessagesOfAFailedMoveInOrder(Kind kind) throws Exception {
        create(kind, settings -> settings.setMaxDeliveryAttempts(-1));
        send("a", "b", "c");
        queue.pause();
        whileRouting = message -> {
            if ("b".equals(message.getStringProperty("name"))) {
                queue.resume();
                TestEngine.awaitExecutor(queue);
                throw new ActiveMQException("rejected by a plugin");
            }
        };
        try (var session = clients.session(CORE)) {
            var consumer = session.createConsumer(session.createQueue(name));

            assertThatThrownBy(() -> control.call("moveMessages", "name <> 'c'", targetName()))
                    .hasMessageContaining("rejected by a plugin");

            assertThat(List.of(nameOfNext(consumer), nameOfNext(consumer), nameOfNext(consumer)))
                    .containsExactly("a", "b", "c");
            assertThat(target.getMessageCount()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void releasedMessagesRegainTheirPlaces(Kind kind) throws Exception {
        create(kind, settings -> settings.setMaxDeliveryAttempts(2));
        send("a", "b", "c");

        consume(AMQP_ACKNOWLEDGE, "name <> 'a'", 2, (session, last) -> settle(last, RELEASED));

        soon().untilAsserted(() -> assertThat(waitingIn(queue)).containsExactly("a", "b", "c"));
    }

    @ParameterizedTest
    @EnumSource
    void onlyAMessageThatWasReceivedWaitsForItsRedelivery(Kind kind) throws Exception {
        create(kind, settings -> settings.setMaxDeliveryAttempts(-1).setRedeliveryDelay(100_000));
        send("a", "b", "c");

        try (var session = clients.session(CORE, Session.SESSION_TRANSACTED)) {
            var consumer = session.createConsumer(session.createQueue(name));
            assertThat(consumer.receive(20_000)).isNotNull();
            soon().until(() -> queue.getDeliveringCount() == 3);
            session.rollback();

            assertThat(List.of(nameOfNext(consumer), nameOfNext(consumer))).containsExactly("b", "c");
            assertThat(queue.getScheduledCount()).isOne();
        }
    }

    @ParameterizedTest
    @EnumSource
    void nonDestructiveQueueHasAFailedMessageOnce(Kind kind) throws Exception {
        create(kind, settings -> settings.setMaxDeliveryAttempts(-1).setDefaultNonDestructive(true));
        send("a", "b", "c");

        leave(Way.FAILURE);

        soon().until(() -> queue.getDeliveringCount() == 0);
        assertThat(waitingIn(queue)).containsExactly("a", "b", "c");
    }

    @Test
    void redeliveredValueDoesNotReplaceANewerOne() throws Exception {
        create(Kind.LAST_VALUE, settings -> settings.setMaxDeliveryAttempts(-1).setRedeliveryDelay(100_000));
        send("b");
        leave(Way.ROLLBACK);
        soon().until(() -> queue.getScheduledCount() == 1);
        clients.send(AMQP, name, session -> {
            var message = session.createTextMessage();
            message.setStringProperty("key", "b");
            message.setStringProperty("name", "newer");
            return message;
        });

        control.call("deliverScheduledMessages", "");

        soon().untilAsserted(() -> {
            queue.deliverAsync(); // Removes the replaced values.
            assertThat(waitingIn(queue)).containsExactly("newer");
        });
    }

    @Test
    void expiryScanEndsWhenTheEngineStops() throws Exception {
        create(Kind.ORDINARY, settings -> {});
        queue.getPagingStore().startPaging();
        send("a");
        soon().until(() -> waitingIn(queue).contains("a"));
        var postOffice = engine.server().getPostOffice();
        var started = PostOfficeImpl.class.getDeclaredField("started");
        started.setAccessible(true);
        var scans = new AtomicInteger();
        onExpiryScan(() -> {
            started.set(postOffice, scans.incrementAndGet() > 3); // Ends a chain of scans that would be endless.
            return null;
        });
        try {
            queue.expireReferences();
            IntStream.range(0, 10).forEach(round -> TestEngine.awaitExecutor(queue));

            assertThat(scans).hasValue(1);
        } finally {
            engine.server().unRegisterBrokerPlugin(scanObserver);
            started.set(postOffice, true);
        }
    }

    private void onExpiryScan(Callable<?> action) {
        scanObserver = new ActiveMQServerQueuePlugin() {
            @Override
            public void beforeExpiryScan(Queue scanned) {
                if (scanned.getName().equals(queue.getName())) {
                    assertThatNoException().isThrownBy(action::call);
                }
            }
        };
        engine.server().registerBrokerPlugin(scanObserver);
    }

    @ParameterizedTest
    @EnumSource
    void expiredMessageIsDiscardedWithoutATransaction(Kind kind) throws Exception {
        create(kind, settings -> settings.setExpiryAddress(SimpleString.of("")));
        fill(Way.EXPIRY_SCAN);

        leave(Way.EXPIRY_SCAN);

        soon().untilAsserted(() -> {
            assertThat(acknowledgedInTransaction).containsExactly(false);
            assertThat(ends()).isEqualTo(Map.of(MessageEnd.EXPIRED, 1L));
            assertThat(queue.getMessageCount()).isEqualTo(2);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"EXPIRY_SCAN", "EXPIRE_ONE"})
    void expiredMessageThatOnlyAListenerGetsCountsAsDropped(Way way) throws Exception {
        var topic = name + "-topic";
        create(Kind.ORDINARY, settings -> settings.setExpiryAddress(SimpleString.of(topic)));
        var listener = engine.server()
                .createQueue(QueueConfiguration.of(name + "-listener")
                        .setAddress(topic)
                        .setRoutingType(RoutingType.MULTICAST)
                        .setDurable(false));
        fill(way);

        leave(way);

        soon().untilAsserted(() -> {
            assertThat(waitingIn(listener)).containsExactly("b");
            assertThat(ends()).isEqualTo(Map.of(MessageEnd.EXPIRED, 1L));
        });
    }

    @Test
    void purgeDuringAFailedMoveAlsoDeletesTheMessagesOfUnreadPages() throws Exception {
        create(Kind.ORDINARY, settings -> {});
        queue.getPagingStore().startPaging();
        queue.pause();
        send("a", "b");
        target.setEnabled(false);
        whileRouting = copy -> assertThatNoException().isThrownBy(queue::deleteAllReferences);

        assertThatThrownBy(() -> queue.moveReferences(null, target.getAddress(), null))
                .hasMessageContaining("the queue is disabled");

        whileRouting = copy -> {};
        queue.resume();
        send("c");
        soon().untilAsserted(() -> {
            assertThat(waitingIn(queue)).containsExactly("c");
            assertThat(queue.getMessageCount()).isOne();
            assertThat(queue.getDeliveringCount()).isZero();
            assertThat(ends()).isEqualTo(Map.of(MessageEnd.PURGED, 2L));
        });
    }

    @Test
    void largeMessageThatLeavesWhileItIsCopiedLeavesNoCopy() throws Exception {
        assumeTrue(TestEngine.usesLocalStorage());
        create(Kind.ORDINARY, settings -> {});
        clients.send(CORE, name, "x".repeat(300_000));
        var id = control.list("messageID", "listMessages", "").get(0);
        SmallDisk.of(engine).beforeNextWrite(() -> {
            assertThatNoException().isThrownBy(queue::deleteAllReferences);
            soon().until(() -> engine.largeBodies().isEmpty());
        });

        assertThat(control.call("copyMessage", id, targetName())).isEqualTo(false);

        assertThat(target.getMessageCount()).isZero();
        soon().until(() -> engine.largeBodies().isEmpty());
    }

    private void leave(Way way) throws Exception {
        var id = control.list("messageID", "listMessages", ONLY_B).get(0);
        switch (way) {
            case FAILURE -> consume(AMQP_ACKNOWLEDGE, ONLY_B, 1, (session, last) -> settle(last, MODIFIED_FAILED));
            case REJECTION -> consume(AMQP_ACKNOWLEDGE, ONLY_B, 1, (session, last) -> settle(last, REJECTED));
            case ROLLBACK -> consume(CORE_TRANSACTION, ONLY_B, 1, (session, last) -> session.rollback());
            case SESSION_CLOSE -> consume(CORE_TRANSACTION, ONLY_B, 1, (session, last) -> session.close());
            case EXPIRY_AT_DELIVERY -> {
                try (var session = clients.session(CORE)) {
                    session.createConsumer(session.createQueue(name), "name = 'none'");
                    soon().until(() -> !waitingIn(queue).contains("b"));
                }
            }
            case EXPIRY_SCAN -> queue.expireReferences();
            case EXPIRE_ONE -> assertThat(control.call("expireMessage", id)).isEqualTo(true);
            case EXPIRE_MATCHING ->
                assertThat(control.number("expireMessages", ONLY_B)).isOne();
            case MOVE_ONE ->
                assertThat(control.call("moveMessage", id, targetName())).isEqualTo(true);
            case MOVE_MATCHING ->
                assertThat(control.number("moveMessages", ONLY_B, targetName())).isOne();
            case RETRY_MATCHING -> assertThat(control.number("retryMessages")).isOne();
            case DEAD_LETTER_ONE ->
                assertThat(control.call("sendMessageToDeadLetterAddress", id)).isEqualTo(true);
            case DEAD_LETTER_MATCHING ->
                assertThat(control.number("sendMessagesToDeadLetterAddress", ONLY_B))
                        .isOne();
        }
    }

    private void consume(Callable<Session> sessions, String selector, int count, Outcome outcome) throws Exception {
        try (var session = sessions.call()) {
            var consumer = session.createConsumer(session.createQueue(name), selector);
            for (var i = 1; i < count; i++) {
                assertThat(consumer.receive(20_000)).isNotNull();
            }
            outcome.report(session, consumer.receive(20_000));
        }
    }

    private static void settle(jakarta.jms.Message message, int outcome) throws JMSException {
        message.setIntProperty(JMS_AMQP_ACK_TYPE, outcome);
        message.acknowledge();
    }

    /** Creates the queue, and one target for all that leaves it. A message has one attempt. */
    private void create(Kind kind, Consumer<AddressSettings> changes) throws Exception {
        var settings = new AddressSettings()
                .setMaxDeliveryAttempts(1)
                .setDeadLetterAddress(SimpleString.of(targetName()))
                .setExpiryAddress(SimpleString.of(targetName()));
        changes.accept(settings);
        var server = engine.server();
        server.getAddressSettingsRepository().addMatch(name, settings);
        server.getAddressSettingsRepository()
                .addMatch(targetName(), new AddressSettings().setDeadLetterAddress(SimpleString.of(targetName())));
        target = server.createQueue(QueueConfiguration.of(targetName()).setRoutingType(RoutingType.ANYCAST));
        var configuration = QueueConfiguration.of(name).setRoutingType(RoutingType.ANYCAST);
        queue = (QueueImpl)
                server.createQueue(kind == Kind.LAST_VALUE ? configuration.setLastValueKey("key") : configuration);
        server.registerBrokerPlugin(observer);
    }

    private void fill(Way way) throws Exception {
        send("a");
        if (way == Way.RETRY_MATCHING) {
            send(targetName(), "b", 0);
            soon().until(() -> target.moveReferences(null, queue.getAddress(), null) == 1);
            soon().until(() -> waitingIn(queue).contains("b"));
        } else {
            send(name, "b", way.isByTime() ? 1 : 0);
        }
        send("c");
        if (way.isByTime()) {
            var sent = System.currentTimeMillis();
            soon().until(() -> System.currentTimeMillis() > sent + 1);
        }
    }

    private void send(String... names) throws JMSException {
        for (var each : names) {
            send(name, each, 0);
        }
        TestEngine.awaitExecutor(queue);
    }

    private static void send(String destination, String name, long timeToLive) throws JMSException {
        clients.send(
                AMQP,
                destination,
                session -> {
                    var message = session.createTextMessage();
                    message.setStringProperty("key", name);
                    message.setStringProperty("name", name);
                    return message;
                },
                producer -> producer.setTimeToLive(timeToLive));
    }

    private String targetName() {
        return name + "-target";
    }

    private Map<?, Long> ends() {
        return ((BalancedQueue) queue).ledger().balance(0).left();
    }

    private static String nameOfNext(MessageConsumer consumer) throws JMSException {
        var message = consumer.receive(20_000);
        return message == null ? "none" : message.getStringProperty("name");
    }

    private static List<String> waitingIn(Queue queue) {
        var names = new ArrayList<String>();
        synchronized (queue) {
            try (var all = queue.iterator()) {
                all.forEachRemaining(ref -> names.add(ref.getMessage().getStringProperty("name")));
            }
        }
        return names;
    }

    private static ConditionFactory soon() {
        return await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5));
    }

    private interface Outcome {
        void report(Session session, jakarta.jms.Message last) throws JMSException;
    }

    private interface Interference {
        void with(Message copy) throws ActiveMQException;
    }

    private final class RoutingObserver implements ActiveMQServerMessagePlugin {
        @Override
        public void beforeMessageRoute(Message message, RoutingContext context, boolean direct, boolean unique)
                throws ActiveMQException {
            var depageLock = (ReentrantLock) ArtemisFields.QUEUE_DEPAGE_LOCK.get(queue);
            if (Thread.holdsLock(queue) || depageLock.isHeldByCurrentThread()) {
                routedUnderLock.add(new IllegalStateException("routed under a lock"));
            }
            // The engine also routes notifications, and retries the expiries of earlier tests.
            if (List.of(name, targetName()).contains(String.valueOf(message.getAddress()))) {
                whileRouting.with(message);
            }
        }

        @Override
        public void messageAcknowledged(
                Transaction tx, MessageReference ref, AckReason reason, ServerConsumer consumer) {
            if (ref.getQueue().getName().equals(queue.getName())) {
                acknowledgedInTransaction.add(tx != null);
            }
        }
    }
}
