/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.QueueAttributes;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a connection to shard 0 that uses the queues and topics of shards 1 and 2. */
public final class RemoteConsumersTest {
    private static final long WAIT_MILLIS = 20_000;

    /** Leaves less than 2 MB for messages in transit. */
    private static final EngineSettings SMALL_HEAP = EngineSettings.of(Map.of(), new MemoryBudget(64 << 20));

    private static LinkedShards shards;
    private static Path transit;

    enum Protocol {
        CORE,
        AMQP
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        transit = directory.resolve("shard-0/data/transit");
        shards = LinkedShards.start(
                directory,
                home -> TestEngine.with(home, "<max-delivery-attempts>3</max-delivery-attempts>", SMALL_HEAP),
                "far",
                "other");
        shards.shard(1)
                .credentials()
                .put(
                        "replier",
                        new Credential("replier", "key").withFullAccess().withNear("far"));
        shards.shard(0)
                .credentials()
                .put(
                        "replier",
                        new Credential("replier", "key").withFullAccess().withNear("far"));
    }

    @AfterAll
    static void stop() {
        shards.close();
    }

    @AfterEach
    void nothingStaysInTransit() {
        eventually(() ->
                assertThat(shards.shard(0).engine().remote().transitBytes()).isZero());
        eventually(() -> assertThat(filesInTransit()).isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void messagesArriveInOrderAndAreAcknowledgedOnTheirShard(Protocol protocol) throws Exception {
        var name = "far.order." + protocol;
        var bodies = ForwardingShards.numbered("m", 5_000);
        try (var connection = connect(protocol)) {
            var sending = connection.createSession(Session.SESSION_TRANSACTED);
            ForwardingShards.send(sending, name, bodies);
            sending.commit();
            var session = connection.createSession(Session.DUPS_OK_ACKNOWLEDGE);

            assertThat(texts(session.createConsumer(session.createQueue(name)), bodies.size()))
                    .isEqualTo(bodies);
        }
        awaitCount(1, name, 0);
    }

    @Test
    void rollbackOfTheCoreApiWaitsForTheRedeliveryDelay() throws Exception {
        var name = "far.delayed-rollback";
        var owner = shards.shard(1).server();
        owner.getAddressSettingsRepository().addMatch(name, new AddressSettings().setRedeliveryDelay(100_000));
        var login = TestEngine.CREDENTIAL;
        try (var connection = connect(Protocol.CORE);
                var locator = ActiveMQClient.createServerLocator(
                        "tcp://127.0.0.1:" + shards.shard(0).port());
                var sessions = locator.createSessionFactory();
                var session =
                        sessions.createSession(login.secretId(), login.secretKey(), false, true, false, false, 0)) {
            ForwardingShards.send(connection.createSession(), name, List.of("again"));
            awaitCount(1, name, 1);
            var consumer = session.createConsumer(name);
            session.start();
            assertThat(consumer.receive(WAIT_MILLIS)).isNotNull();

            session.rollback();

            eventually(() ->
                    assertThat(owner.locateQueue(name).getScheduledCount()).isOne());
        }
    }

    @Test
    void sendToAWildcardIsRejectedBeforeItsShardCreatesAQueue() throws Exception {
        try (var connection = connect(Protocol.AMQP)) {
            assertThatThrownBy(() -> ForwardingShards.send(connection.createSession(), "far.wild.#", List.of("lost")))
                    .hasMessageContaining("Wildcard addresses are not supported on producers");
        }
    }

    @Test
    void unsubscribingFromAQueueIsRejectedByItsShard() throws Exception {
        var name = "far-no-subscription";
        try (var connection = connect(Protocol.CORE)) {
            var session = connection.createSession();
            ForwardingShards.send(session, name, List.of("kept"));
            awaitCount(1, name, 1);

            assertThatThrownBy(() -> session.unsubscribe(name)).hasMessageContaining("is a queue, not a subscription");
        }
    }

    @Test
    void convertedMessageCanBeAcknowledgedAfterItsContentWasDropped() throws Exception {
        var name = "far.converted";
        var bodies = List.of("x".repeat(10_000));
        try (var sender = connect(Protocol.CORE);
                var receiver = connect(Protocol.AMQP)) {
            ForwardingShards.send(sender.createSession(), name, bodies);
            var session = receiver.createSession(Session.CLIENT_ACKNOWLEDGE);
            var received = session.createConsumer(session.createQueue(name)).receive(WAIT_MILLIS);
            assertThat(received.getBody(String.class)).isEqualTo(bodies.get(0));
            nothingStaysInTransit();

            received.acknowledge();

            awaitCount(1, name, 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    void consumerWithoutPrefetchTakesNothingEarlyAndSeesItsOwnSends(Protocol protocol) throws Exception {
        var name = "far.pull." + protocol;
        var port = shards.shard(0).port();
        ConnectionFactory factory = protocol == Protocol.CORE
                ? new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port + "?consumerWindowSize=0")
                : new JmsConnectionFactory("amqp://127.0.0.1:" + port + "?jms.prefetchPolicy.all=0");
        try (var connection =
                factory.createConnection(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey())) {
            connection.start();
            var session = connection.createSession();
            var first = session.createConsumer(session.createQueue(name));
            var second = session.createConsumer(session.createQueue(name));
            assertThat(first.receiveNoWait()).isNull();
            assertThat(first.receive(50)).isNull();

            ForwardingShards.send(session, name, List.of("a", "b", "c"));

            assertThat(second.receive(WAIT_MILLIS).getBody(String.class)).isEqualTo("a");
            assertThat(first.receiveNoWait().getBody(String.class)).isEqualTo("b");
            var last = second.receiveNoWait();
            assertThat(last.getBody(String.class)).isEqualTo("c");
            assertThat(last.getJMSRedelivered()).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource
    void rollbacksKeepTheOrderCountAttemptsAndEndInADeadLetter(Protocol protocol) throws Exception {
        var name = "far.poison." + protocol;
        try (var connection = connect(protocol)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            ForwardingShards.send(session, name, List.of("poison " + protocol, "next"));
            session.commit();
            awaitCount(1, name, 2);
            for (var attempt = 1; attempt <= 3; attempt++) {
                try (var consumer = session.createConsumer(session.createQueue(name))) {
                    var message = consumer.receive(WAIT_MILLIS);
                    assertThat(message.getBody(String.class)).startsWith("poison");
                    assertThat(message.getIntProperty("JMSXDeliveryCount")).isEqualTo(attempt);
                    session.rollback();
                }
            }

            var next = session.createConsumer(session.createQueue(name)).receive(WAIT_MILLIS);
            assertThat(next.getBody(String.class)).isEqualTo("next");
            assertThat(next.getJMSRedelivered()).isFalse();
            assertThat(texts(session.createConsumer(session.createQueue("DLQ")), 1))
                    .containsExactly("poison " + protocol);
            session.commit();
        }
    }

    @ParameterizedTest
    @EnumSource
    void selectorsBrowsersAndLargeMessagesWork(Protocol protocol) throws Exception {
        var name = "far.large." + protocol;
        var large = "x".repeat(400_000);
        try (var connection = connect(protocol)) {
            var session = connection.createSession();
            var queue = session.createQueue(name);
            var producer = session.createProducer(queue);
            for (var text : List.of("small", large, "last")) {
                var message = session.createTextMessage(text);
                message.setIntProperty("length", text.length());
                producer.send(message);
            }

            var browsed = new ArrayList<Integer>();
            try (var browser = session.createBrowser(queue)) {
                for (var messages = browser.getEnumeration(); messages.hasMoreElements(); ) {
                    browsed.add(((Message) messages.nextElement())
                            .getBody(String.class)
                            .length());
                }
            }
            assertThat(browsed).containsExactly(5, large.length(), 4);
            assertThat(texts(session.createConsumer(queue, "length > 4"), 2)).containsExactly("small", large);
            assertThatThrownBy(() -> session.createConsumer(queue, "length >"))
                    .isInstanceOf(InvalidSelectorException.class);
        }
        awaitCount(1, name, 1);
    }

    @ParameterizedTest
    @EnumSource
    void subscribersShareOneLocalFileOfALargeMessage(Protocol protocol) throws Exception {
        var large = "x".repeat(400_000);
        try (var connection = connect(protocol)) {
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            var topic = session.createTopic("far.fan-out." + protocol);
            var subscribers = List.of(session.createConsumer(topic), session.createConsumer(topic));
            session.createProducer(topic).send(session.createTextMessage(large));

            for (var subscriber : subscribers) {
                assertThat(texts(subscriber, 1)).containsExactly(large);
            }

            assertThat(filesInTransit()).hasSize(2);
            assertThat(Files.isSameFile(
                            filesInTransit().get(0), filesInTransit().get(1)))
                    .isTrue();
            eventually(() -> assertThat(shards.shard(0).largeBodies()).isEmpty());
        }
    }

    private static List<Path> filesInTransit() throws IOException {
        if (!Files.exists(transit)) {
            return List.of();
        }
        try (var engines = Files.list(transit)) {
            return engines.flatMap(own -> Arrays.stream(own.toFile().listFiles()))
                    .map(File::toPath)
                    .toList();
        }
    }

    @ParameterizedTest
    @EnumSource
    void noLocalSubscriberGetsOnlyTheMessagesOfOtherConnections(Protocol protocol) throws Exception {
        try (var connection = connect(protocol);
                var other = connect(protocol)) {
            var session = connection.createSession();
            var topic = session.createTopic("far.no-local." + protocol);
            var subscriber = session.createConsumer(topic, null, true);

            session.createProducer(topic).send(session.createTextMessage("own"));
            session.createProducer(topic).send(session.createTextMessage("x".repeat(400_000)));
            other.createSession().createProducer(topic).send(session.createTextMessage("other"));

            assertThat(texts(subscriber, 1)).containsExactly("other");
        }
    }

    @ParameterizedTest
    @EnumSource
    void burstOfRepliesWaitsForASlowLink(Protocol protocol) throws Exception {
        var port = shards.shard(1).port();
        ConnectionFactory factory = protocol == Protocol.CORE
                ? new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port)
                : new JmsConnectionFactory("amqp://127.0.0.1:" + port);
        var slow = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);
        var fast = shards.network;
        shards.network = (from, to, request, deliver) ->
                CompletableFuture.runAsync(() -> {}, slow).thenCompose(delayed -> deliver.get());
        try (var requester = connect(protocol);
                var replier = factory.createConnection("replier", "key")) {
            var asking = requester.createSession();
            var replyTo = asking.createTemporaryQueue();
            var replies = asking.createConsumer(replyTo);
            var answering = replier.createSession();
            var producer = answering.createProducer(replyTo);
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            var bodies = ForwardingShards.numbered("x".repeat(40_000), 100);

            for (var body : bodies) {
                producer.send(answering.createTextMessage(body));
            }

            assertThat(texts(replies, bodies.size()).equals(bodies)).isTrue();
        } finally {
            shards.network = fast;
        }
    }

    @ParameterizedTest
    @EnumSource
    void convertedLargeMessagesAreAllBrowsedAndReceivedInOrder(Protocol protocol) throws Exception {
        var large =
                Stream.of("a", "b", "c").map(letter -> letter.repeat(400_000)).toList();
        try (var producer = connect(protocol == Protocol.CORE ? Protocol.AMQP : Protocol.CORE);
                var consumer = connect(protocol)) {
            var sending = producer.createSession();
            var session = consumer.createSession();
            for (var name : List.of("far.converted." + protocol, "converted." + protocol)) {
                for (var text : large) {
                    sending.createProducer(sending.createQueue(name)).send(sending.createTextMessage(text));
                }

                var queue = session.createQueue(name);
                try (var browser = session.createBrowser(queue)) {
                    assertThat(Collections.list((Enumeration<?>) browser.getEnumeration()))
                            .hasSameSizeAs(large);
                }
                assertThat(texts(session.createConsumer(queue), large.size())).isEqualTo(large);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void transactionMovesMessagesBetweenThreeShards(Protocol protocol) throws Exception {
        try (var connection = connect(protocol)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var sources = List.of("near.tx." + protocol, "far.tx." + protocol, "other.tx." + protocol);
            for (var source : sources) {
                ForwardingShards.send(session, source, List.of(source));
            }
            session.commit();
            for (var commits : List.of(false, true)) {
                for (var source : sources) {
                    // A consumer may be closed before its transaction ends.
                    try (var consumer = session.createConsumer(session.createQueue(source))) {
                        ForwardingShards.send(session, "other.moved." + protocol, texts(consumer, 1));
                    }
                }
                if (commits) {
                    session.commit();
                } else {
                    session.rollback();
                }
            }

            for (var shard = 0; shard < 3; shard++) {
                awaitCount(shard, sources.get(shard), 0);
            }
            awaitCount(2, "other.moved." + protocol, 3);
        }
    }

    @ParameterizedTest
    @EnumSource
    void subscriptionsLiveWithTheirTopic(Protocol protocol) throws Exception {
        try (var connection = protocol == Protocol.CORE
                ? shards.shard(0).core("core")
                : shards.shard(0).amqp("amqp")) {
            var session = connection.createSession();
            var topic = session.createTopic("far.news." + protocol);
            session.createDurableSubscriber(topic, "durable").close();
            var consumers = new ArrayList<>(List.of(
                    session.createConsumer(topic),
                    session.createSharedConsumer(topic, "shared"),
                    session.createSharedDurableConsumer(topic, "both")));
            session.createProducer(topic).send(session.createTextMessage("news"));
            consumers.add(session.createDurableSubscriber(topic, "durable"));

            for (var consumer : consumers) {
                assertThat(texts(consumer, 1)).containsExactly("news");
                consumer.close();
            }
            session.unsubscribe("durable");
            session.unsubscribe("both");
            eventually(() -> assertThat(queuesAt(1, topic.getTopicName())).isEmpty());
            assertThatThrownBy(() -> session.unsubscribe("durable")).isInstanceOf(InvalidDestinationException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void wildcardSubscriptionReceivesFromEveryShard(Protocol protocol) throws Exception {
        var pattern = "*.wild" + protocol;
        var topics = List.of("near.wild" + protocol, "far.wild" + protocol, "other.wild" + protocol);
        try (var connection = protocol == Protocol.CORE
                ? shards.shard(0).core("core")
                : shards.shard(0).amqp("amqp")) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var live = session.createConsumer(session.createTopic(pattern));
            session.createDurableSubscriber(session.createTopic(pattern), "wild")
                    .close();
            for (var topic : topics) {
                session.createProducer(session.createTopic(topic)).send(session.createTextMessage(topic));
            }
            session.commit();

            var durable = session.createDurableSubscriber(session.createTopic(pattern), "wild");
            assertThat(texts(durable, 3)).containsExactlyInAnyOrderElementsOf(topics);
            assertThat(texts(live, 3)).containsExactlyInAnyOrderElementsOf(topics);
            session.commit();
            assertThat(durable.receiveNoWait()).isNull();
            durable.close();
            session.unsubscribe("wild");
        }
        for (var shard : List.of(0, 1, 2)) {
            eventually(() -> assertThat(queuesAt(shard, pattern)).isEmpty());
        }
    }

    @ParameterizedTest
    @EnumSource
    void replyReachesATemporaryQueueOfAnotherShard(Protocol protocol) throws Exception {
        var port = shards.shard(1).port();
        ConnectionFactory factory = protocol == Protocol.CORE
                ? new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port)
                : new JmsConnectionFactory("amqp://127.0.0.1:" + port);
        try (var requester = connect(protocol);
                var replier = factory.createConnection("replier", "key")) {
            replier.start();
            var asking = requester.createSession();
            var answering = replier.createSession(Session.SESSION_TRANSACTED);
            var requests = answering.createConsumer(answering.createQueue("near.requests." + protocol));
            var temporaryQueue = asking.createTemporaryQueue();
            Destination last = null;
            for (var replyTo : List.of(asking.createTemporaryTopic(), temporaryQueue)) {
                try (var replies = asking.createConsumer(replyTo)) {
                    var request = asking.createMessage();
                    request.setJMSReplyTo(replyTo);
                    asking.createProducer(asking.createQueue("near.requests." + protocol))
                            .send(request);
                    for (var text : List.of("rolled back", "committed")) {
                        last = requests.receive(WAIT_MILLIS).getJMSReplyTo();
                        answering.createProducer(last).send(answering.createTextMessage(text));
                        if (text.equals("committed")) {
                            answering.commit();
                        } else {
                            answering.rollback();
                        }
                    }
                    assertThat(texts(replies, 1)).containsExactly("committed");
                }
            }

            temporaryQueue.delete();
            var deleted = last;
            var late = replier.createSession();
            eventually(
                    () -> assertThatThrownBy(() -> late.createProducer(deleted).send(late.createMessage()))
                            .isInstanceOf(InvalidDestinationException.class));
        }
    }

    @ParameterizedTest
    @EnumSource
    void topicMayHaveTheNameOfAQueue(Protocol protocol) throws Exception {
        var name = "far.both." + protocol;
        try (var connection = connect(protocol)) {
            var session = connection.createSession();
            var ofQueue = session.createConsumer(session.createQueue(name));
            var ofTopic = session.createConsumer(session.createTopic(name));

            session.createProducer(session.createTopic(name)).send(session.createTextMessage("published"));
            ForwardingShards.send(session, name, List.of("sent"));

            assertThat(texts(ofTopic, 1)).containsExactly("published");
            assertThat(texts(ofQueue, 1)).containsExactly("sent");
        }
    }

    @Test
    void messagesInTransitDoNotOvertakeOneThatWasRolledBack() throws Exception {
        var owner = shards.shard(1);
        owner.server()
                .getAddressSettingsRepository()
                .addMatch("far.retried", new AddressSettings().setMaxDeliveryAttempts(-1));
        owner.create("far.retried", QueueAttributes.DEFAULT);
        owner.sendTo("far.retried", "first", Duration.ZERO);
        try (var connection = connect(Protocol.CORE)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue("far.retried"));
            for (var round = 0; round < 150; round++) {
                assertThat(texts(consumer, 1)).as("round %d", round).containsExactly("first");
                var later =
                        owner.broker().send(owner.find("far.retried"), List.of(new NewMessage("later", Duration.ZERO)));
                session.rollback();
                TestEngine.now(later);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void transactionCommitsAfterItsQueueWasDeleted(Protocol protocol) throws Exception {
        var name = "far.deleted." + protocol;
        try (var connection = connect(protocol)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            ForwardingShards.send(session, name, List.of("received"));
            session.commit();
            ForwardingShards.send(
                    session, "near.kept." + protocol, texts(session.createConsumer(session.createQueue(name)), 1));
            var real = (ServerConsumer)
                    shards.shard(1).gate(name).getConsumers().iterator().next();
            shards.shard(1).server().destroyQueue(SimpleString.of(name), null, false, true);
            eventually(() -> assertThat(real.isClosed()).isTrue());

            session.commit();
        }
        awaitCount(0, "near.kept." + protocol, 1);
    }

    @Test
    void ownerShowsTheClientAndCanDisconnectIt() throws Exception {
        var failure = new CompletableFuture<JMSException>();
        try (var connection = connect(Protocol.AMQP)) {
            connection.setExceptionListener(failure::complete);
            var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            ForwardingShards.send(session, "far.held", List.of("held"));
            texts(session.createConsumer(session.createQueue("far.held")), 1);

            var real = (ServerConsumer)
                    shards.shard(1).gate("far.held").getConsumers().iterator().next();
            assertThat(real.getConnectionProtocolName()).isEqualTo("AMQP");
            var client = shards.shard(1).server().getSessionByID(real.getSessionID());
            assertThat(client.getUsername()).isEqualTo(TestEngine.CREDENTIAL.secretId());
            client.getRemotingConnection().getTransportConnection().forceClose();

            assertThat(failure).succeedsWithin(Duration.ofMillis(WAIT_MILLIS));
        }
        eventually(() -> assertThat(shards.shard(1).counts("far.held").active()).isOne());
    }

    @Test
    void browserEndsWhenTheEndOfItsQueueArrivesBehindAPendingPrompt() throws Exception {
        var ends = new Semaphore(0);
        var callback = (SessionCallback) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SessionCallback.class}, (proxy, method, arguments) -> {
                    ends.release(method.getName().equals("browserFinished") ? 1 : 0);
                    return method.getReturnType() == boolean.class ? Boolean.TRUE : null;
                });
        var server = shards.shard(0).server();
        try (var connection = connect(Protocol.CORE)) {
            var client = connection.createSession();
            client.createConsumer(client.createQueue("far.browsed")).close();
            var remoting = server.getSessions().stream()
                    .filter(known -> known.getRemotingConnection() instanceof CoreRemotingConnection)
                    .max(Comparator.comparingLong(ServerSession::getCreationTime))
                    .orElseThrow()
                    .getRemotingConnection();
            var login = TestEngine.CREDENTIAL;
            var session = server.createSession(
                    "browsing",
                    login.secretId(),
                    login.secretKey(),
                    1 << 20,
                    remoting,
                    true,
                    true,
                    false,
                    false,
                    null,
                    callback,
                    true,
                    server.newOperationContext(),
                    Map.of(),
                    null,
                    null,
                    false);
            var browser = session.createConsumer(1, SimpleString.of("far.browsed"), null, true);
            var owner = shards.shard(1).gate("far.browsed").getExecutor();
            var ownerMayRun = hold(owner);
            browser.receiveCredits(1000);
            var proxyMayRun = hold(browser.getQueue().getExecutor());
            browser.receiveCredits(1000);
            // The link keeps the order, so the credit and then the end have arrived when these calls return.
            client.createConsumer(client.createQueue("far.browsed.first")).close();
            ownerMayRun.complete(null);
            hold(owner).complete(null);
            client.createConsumer(client.createQueue("far.browsed.second")).close();

            proxyMayRun.complete(null);

            assertThat(ends.tryAcquire(WAIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
            session.close(false);
        }
    }

    /** Waits for the executor's earlier tasks, and keeps it from running later ones until the result is completed. */
    private static CompletableFuture<Void> hold(Executor executor) {
        var begun = new CompletableFuture<Void>();
        var released = new CompletableFuture<Void>();
        executor.execute(() -> {
            begun.complete(null);
            released.join();
        });
        begun.join();
        return released;
    }

    private static Connection connect(Protocol protocol) throws JMSException {
        return protocol == Protocol.CORE
                ? shards.shard(0).core()
                : shards.shard(0).amqp();
    }

    static List<String> texts(MessageConsumer consumer, int count) throws JMSException {
        var texts = new ArrayList<String>();
        while (texts.size() < count) {
            var message = consumer.receive(WAIT_MILLIS);
            assertThat(message).as("message %d of %d", texts.size() + 1, count).isNotNull();
            texts.add(message.getBody(String.class));
        }
        return texts;
    }

    private static List<String> queuesAt(int shard, String address) {
        return shards.shard(shard)
                .server()
                .getPostOffice()
                .getAllBindings()
                .filter(binding -> binding.getAddress().toString().equals(address))
                .map(binding -> binding.getUniqueName().toString())
                .toList();
    }

    private static void awaitCount(int shard, String queue, long count) {
        eventually(() -> assertThat(shards.shard(shard).gate(queue))
                .isNotNull()
                .extracting(GateQueue::getMessageCount)
                .isEqualTo(count));
    }

    public static void eventually(ThrowingRunnable assertion) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMillis(WAIT_MILLIS))
                .untilAsserted(assertion);
    }
}
