/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.paging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.paging.PagingStore;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the messages of a producer that does not wait for confirmations stay in order when its address starts or
 * stops paging. The addresses {@code paged.*} keep their first message in memory and page the following ones.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SendOrderTest {
    private static final long PATIENCE_SECONDS = 30;
    private static final String PAGING_AT_ONCE =
            "<address-setting match=\"paged.*\">" + TestEngine.PAGING + "</address-setting>";

    private final AtomicInteger names = new AtomicInteger();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private TestEngine engine;
    private ActiveMQServer server;
    private String address;

    @BeforeAll
    void start(@TempDir Path home) {
        engine = TestEngine.withBrokerXml(
                home,
                xml -> RawProducer.withProtocols(xml)
                        .replace("</address-settings>", PAGING_AT_ONCE + "</address-settings>"));
        server = engine.server();
    }

    @AfterAll
    void stop() {
        engine.close();
    }

    @BeforeEach
    void chooseAddress() {
        address = "paged.a" + names.incrementAndGet();
    }

    @AfterEach
    void disconnect() throws Exception {
        for (var client : clients) {
            client.close();
        }
        clients.clear();
    }

    @ParameterizedTest
    @CsvSource({
        "CORE, ANYCAST,   true",
        "CORE, MULTICAST, true",
        "CORE, MULTICAST, false",
        "AMQP, ANYCAST,   true",
        "AMQP, MULTICAST, false"
    })
    void pagedMessagesWaitForTheLastUnpagedOne(String protocol, RoutingType routing, boolean isDurable)
            throws Exception {
        var queue = createQueue(routing);
        var session = streaming(protocol).createSession();
        var producer = session.createProducer(destination(session, routing));
        producer.setDeliveryMode(isDurable ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT);

        try (var slow = new SlowProducer()) {
            for (var text : List.of("0", "1", "2")) {
                producer.send(session.createTextMessage(text));
            }
            slow.awaitRouted(3);
            readPages(queue, 2);
        }

        assertThat(receive(consumerOf(queue), 3)).containsExactly("0", "1", "2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"STOMP", "MQTT"})
    void pagedMessagesOfOtherProtocolsWaitToo(String protocol) throws Exception {
        var isStomp = protocol.equals("STOMP");
        var queue = createQueue(isStomp ? RoutingType.ANYCAST : RoutingType.MULTICAST);
        var producer = isStomp ? RawProducer.stomp(engine) : RawProducer.mqtt(engine, address);
        clients.add(producer);

        try (var slow = new SlowProducer()) {
            for (var text : List.of("0", "1", "2")) {
                producer.write(
                        isStomp
                                ? RawProducer.stompSend(address, text)
                                : RawProducer.mqttPublish(address.replace('.', '/'), 0, text));
            }
            slow.awaitRouted(3);
            readPages(queue, 2);
        }

        assertThat(receive(consumerOf(queue), 3)).containsExactly("0", "1", "2");
    }

    /** Artemis stores a message with a duplicate id in its own transaction. */
    @Test
    void pagedMessageWaitsForEarlierMessageWithDuplicateId() throws Exception {
        var queue = createQueue(RoutingType.ANYCAST);
        queue.getPagingStore().startPaging();
        var session = streaming("CORE").createSession();
        var producer = session.createProducer(session.createQueue(address));

        try (var slow = new SlowProducer()) {
            producer.send(withDuplicateId(session, "0"));
            producer.send(session.createTextMessage("1"));
            slow.awaitRouted(2);
            readPages(queue, 2);
        }

        assertThat(receive(consumerOf(queue), 2)).containsExactly("0", "1");
    }

    @Test
    void messageBeingReadDoesNotOvertakeSkippedMessageOnCommit() throws Exception {
        var queue = createQueue(RoutingType.ANYCAST);
        queue.getPagingStore().startPaging();
        queue.pause();
        var session = streaming("CORE").createSession();
        var producer = session.createProducer(session.createQueue(address));

        try (var slow = new SlowProducer()) {
            producer.send(withDuplicateId(session, "0"));
            producer.send(withDuplicateId(session, "1"));
            slow.awaitRouted(2);
            awaitWritten(queue.getPagingStore(), 2);
            var first = server.getPagingManager().getTransaction(slow.transactions.get(0));
            var second = server.getPagingManager().getTransaction(slow.transactions.get(1));
            synchronized (second) { // Holding this lock stops the reader after it has skipped the first message.
                queue.resume();
                patiently().until(() -> isAnyThreadBlockedOn(second));
                slow.resume();
                patiently().until(first::isCommit);
                second.commit(); // The producer's thread would do this if this thread did not hold the lock.
            }
        }

        assertThat(receive(consumerOf(queue), 2)).containsExactly("0", "1");
    }

    @Test
    void messageThatAnotherThreadFindsDuringAReadIsNotSkipped() throws Exception {
        var queue = createQueue(RoutingType.ANYCAST);
        queue.getPagingStore().startPaging();
        queue.pause();
        var session = streaming("CORE").createSession();
        var producer = session.createProducer(session.createQueue(address));
        for (var text : List.of("0", "1", "2")) {
            producer.send(session.createTextMessage(text));
        }
        awaitWritten(queue.getPagingStore(), 3);

        try (var reader = SendOrderIterator.open(
                queue.getPagingStore().getCursorProvider().getSubscription(queue.getID()))) {
            reader.next();
            assertThat(CompletableFuture.supplyAsync(reader::hasNext).join()).isTrue();
            reader.remove();
        }
        queue.resume();

        assertThat(receive(consumerOf(queue), 2)).containsExactly("1", "2");
    }

    @Test
    void nextPageIsNotOpenedWhileAReaderSearches() throws Exception {
        var queue = createQueue(RoutingType.ANYCAST);
        var store = queue.getPagingStore();
        store.startPaging();
        queue.pause();
        var session = streaming("CORE").createSession();
        var producer = session.createProducer(session.createQueue(address));
        var page = store.getCurrentWritingPage();
        var search = store.getCursorProvider().getSubscription(queue.getID());

        synchronized (search) {
            for (var n = 0; n < 30; n++) {
                producer.send(session.createTextMessage("x".repeat(20_000)));
            }
            patiently().until(() -> isAnyThreadBlockedOn(search) || store.getCurrentWritingPage() > page);
            assertThat(store.getCurrentWritingPage()).isEqualTo(page);
        }
        queue.resume();

        assertThat(receive(consumerOf(queue), 30)).hasSize(30);
        assertThat(store.getCurrentWritingPage()).isGreaterThan(page);
    }

    @Test
    void transactionThatPagedToAnotherAddressStaysInOrder() throws Exception {
        var other = createQueue(RoutingType.ANYCAST);
        other.getPagingStore().startPaging();
        chooseAddress();
        var queue = createQueue(RoutingType.ANYCAST);
        var read = new CompletableFuture<Void>();
        var readDuringCommit = new ActiveMQServerMessagePlugin() {
            @Override
            public void beforeMessageRoute(Message message, RoutingContext route, boolean direct, boolean reject) {
                if (address.equals(message.getAddress()) && message.containsProperty("first")) {
                    route.getTransaction().addOperation(new TransactionOperationAbstract() {
                        @Override
                        public void afterCommit(Transaction tx) {
                            readPages(queue, 1);
                            read.complete(null);
                        }
                    });
                }
            }
        };
        server.registerBrokerPlugin(readDuringCommit);
        clients.add(() -> server.unRegisterBrokerPlugin(readDuringCommit));
        var session = streaming("CORE").createSession(Session.SESSION_TRANSACTED);
        var producer = session.createProducer(null);
        var first = session.createTextMessage("0");
        first.setBooleanProperty("first", true);

        producer.send(session.createQueue(other.getName().toString()), session.createTextMessage("other"));
        producer.send(session.createQueue(address), first);
        producer.send(session.createQueue(address), session.createTextMessage("1"));
        session.commit();

        assertThat(read).isCompleted();
        assertThat(receive(consumerOf(queue), 2)).containsExactly("0", "1");
    }

    @Test
    void wildcardSubscriberStaysInOrderWhenDurableSubscriptionStartsPaging() throws Exception {
        address = "wide.a";
        var durable = createQueue(RoutingType.MULTICAST);
        var subscribing = streaming("CORE").createSession();
        var subscriber = subscribing.createConsumer(subscribing.createTopic("wide.#"));
        var session = streaming("CORE").createSession();
        var producer = session.createProducer(session.createTopic(address));

        try (var slow = new SlowProducer()) {
            producer.send(session.createTextMessage("0"));
            slow.awaitRouted(1);
            durable.getPagingStore().startPaging();
            producer.send(session.createTextMessage("1"));
            slow.awaitRouted(2);
            readPages(durable, 1);
        }

        assertThat(receive(subscriber, 2)).containsExactly("0", "1");
    }

    @Test
    void openTransactionDoesNotBlockOtherProducers() throws Exception {
        var queue = createQueue(RoutingType.ANYCAST);
        var open = streaming("CORE").createSession(Session.SESSION_TRANSACTED);
        var transacted = open.createProducer(open.createQueue(address));
        transacted.send(open.createTextMessage("unpaged"));
        transacted.send(open.createTextMessage("paged"));
        awaitWritten(queue.getPagingStore(), 1);
        var session = streaming("CORE").createSession();
        var consumer = consumerOf(queue);

        session.createProducer(session.createQueue(address)).send(session.createTextMessage("other"));

        assertThat(receive(consumer, 1)).containsExactly("other");
        open.commit();
        assertThat(receive(consumer, 2)).containsExactly("unpaged", "paged");
    }

    @Test
    @LongGroup.Limits
    void forciblyClosedSessionDoesNotBlockQueue() throws Exception {
        var queue = createQueue(RoutingType.ANYCAST);
        queue.getPagingStore().startPaging();
        var session = streaming("CORE").createSession();

        try (var slow = new SlowProducer()) {
            session.createProducer(session.createQueue(address)).send(session.createTextMessage("0"));
            slow.awaitRouted(1);
            readPages(queue, 1);
            var stuck = server.getSessions().stream()
                    .filter(any -> any.getSessionContext() == slow.context.join())
                    .findAny()
                    .orElseThrow();

            stuck.close(true, true);

            assertThat(receive(consumerOf(queue), 1)).containsExactly("0");
        }
    }

    /** No thread interleaving is forced here. The address starts and stops paging on its own in every round. */
    @ParameterizedTest
    @ValueSource(strings = {"CORE", "AMQP"})
    void streamStaysInOrderWhilePagingStartsAndStops(String protocol) throws Exception {
        var queue = createQueue(RoutingType.ANYCAST);
        var consumer = consumerOf(queue);
        var session = streaming(protocol).createSession();
        var producer = session.createProducer(session.createQueue(address));

        for (var round = 0; round < 5; round++) {
            var sent = new ArrayList<String>();
            for (var n = 0; n < 20; n++) {
                var text = round + "." + n;
                producer.send(n % 3 == 2 ? withDuplicateId(session, text) : session.createTextMessage(text));
                sent.add(text);
            }
            assertThat(receive(consumer, sent.size())).isEqualTo(sent);
        }
    }

    private Queue createQueue(RoutingType routing) throws Exception {
        var name = routing == RoutingType.ANYCAST ? address : "subscription-of-" + address;
        return server.createQueue(
                QueueConfiguration.of(name).setAddress(address).setRoutingType(routing));
    }

    private Destination destination(Session session, RoutingType routing) throws JMSException {
        return routing == RoutingType.ANYCAST ? session.createQueue(address) : session.createTopic(address);
    }

    private Connection streaming(String protocol) throws JMSException {
        var at = "://127.0.0.1:" + engine.port();
        var factory = protocol.equals("CORE")
                ? new ActiveMQConnectionFactory("tcp" + at + "?blockOnDurableSend=false")
                : new JmsConnectionFactory("amqp" + at + "?jms.forceAsyncSend=true");
        var connection = factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
        clients.add(connection);
        connection.start();
        return connection;
    }

    private static TextMessage withDuplicateId(Session session, String text) throws JMSException {
        var message = session.createTextMessage(text);
        message.setStringProperty(Message.HDR_DUPLICATE_DETECTION_ID.toString(), text);
        return message;
    }

    private MessageConsumer consumerOf(Queue queue) throws JMSException {
        var session = streaming("CORE").createSession();
        return session.createConsumer(session.createQueue(queue.getAddress() + "::" + queue.getName()));
    }

    private static List<String> receive(MessageConsumer consumer, int count) throws JMSException {
        var texts = new ArrayList<String>();
        while (texts.size() < count) {
            var message = consumer.receive(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
            assertThat(message).as("the message after %s", texts).isNotNull();
            texts.add(
                    message instanceof TextMessage text
                            ? text.getText()
                            : new String(message.getBody(byte[].class), UTF_8));
        }
        return texts;
    }

    /** Returns when the queue has read as far into its pages as it will. */
    private static void readPages(Queue queue, int written) {
        var store = queue.getPagingStore();
        awaitWritten(store, written);
        store.flushExecutors();
        queue.forceDelivery();
        store.flushExecutors();
        store.flushExecutors(); // Wait for the delivery that follows the read.
    }

    private static void awaitWritten(PagingStore store, int messages) {
        patiently()
                .until(() -> store.getCurrentPage() != null
                        && store.getCurrentPage().getNumberOfMessages() == messages
                        && !store.hasPendingIO());
    }

    private static boolean isAnyThreadBlockedOn(Object monitor) {
        var threads = ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getThreadInfo(threads.getAllThreadIds()))
                .anyMatch(thread -> thread != null
                        && thread.getLockInfo() != null
                        && thread.getLockInfo().getIdentityHashCode() == System.identityHashCode(monitor));
    }

    private static ConditionFactory patiently() {
        return await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofSeconds(PATIENCE_SECONDS));
    }

    /** Delays the callbacks of the next producer to the address, as a slow journal or a busy thread pool does. */
    private final class SlowProducer implements ActiveMQServerMessagePlugin, AutoCloseable {
        private final CompletableFuture<OperationContext> context = new CompletableFuture<>();
        private final List<Long> transactions = new CopyOnWriteArrayList<>();
        private final AtomicInteger routed = new AtomicInteger();
        private final String watched = address;
        private boolean isResumed;

        SlowProducer() {
            server.registerBrokerPlugin(this);
        }

        @Override
        public void beforeMessageRoute(Message message, RoutingContext route, boolean direct, boolean reject) {
            if (!watched.equals(message.getAddress())) {
                return;
            }
            var producer = server.getStorageManager().getContext();
            if (context.complete(producer)) {
                producer.replicationLineUp();
            }
            if (route.getTransaction() != null) {
                transactions.add(route.getTransaction().getID());
            }
        }

        @Override
        public void afterMessageRoute(
                Message message, RoutingContext route, boolean direct, boolean reject, RoutingStatus status) {
            if (watched.equals(message.getAddress())) {
                routed.incrementAndGet();
            }
        }

        void awaitRouted(int messages) {
            patiently().until(() -> routed.get() == messages);
        }

        void resume() {
            if (!isResumed && context.isDone()) {
                isResumed = true;
                context.join().replicationDone();
            }
        }

        @Override
        public void close() {
            server.unRegisterBrokerPlugin(this);
            resume();
        }
    }
}
