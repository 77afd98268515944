/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import io.netty.channel.Channel;
import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.postoffice.impl.PostOfficeImpl;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.cluster.Bridge;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBridgePlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the links to other brokers configured in {@code broker.xml} stop on the old leader and resume on the new
 * one.
 */
@Tag("slow")
class BrokerLinksTest {
    private static final String LINKS = """
            <connectors><connector name="far">tcp://127.0.0.1:%1$d</connector></connectors>
            <bridges>
              <bridge name="bridge">
                <queue-name>outbox</queue-name>
                <forwarding-address>inbox</forwarding-address>
                <retry-interval>100</retry-interval>
                <user>%2$s</user>
                <password>%3$s</password>
                <static-connectors><connector-ref>far</connector-ref></static-connectors>
              </bridge>
            </bridges>
            <federations>
              <federation name="federation" user="%2$s" password="%3$s">
                <upstream name="upstream">
                  <static-connectors><connector-ref>far</connector-ref></static-connectors>
                  <policy ref="shared"/>
                </upstream>
                <queue-policy name="shared"><include queue-match="shared" address-match="#"/></queue-policy>
              </federation>
            </federations>
            <broker-connections>
              <amqp-connection uri="tcp://127.0.0.1:%1$d" name="amqp" user="%2$s" password="%3$s" retry-interval="100">
                <sender address-match="sent"/>
                <receiver address-match="fetched"/>
              </amqp-connection>
            </broker-connections>
            <addresses>
              <address name="outbox"><anycast><queue name="outbox"/></anycast></address>
              <address name="shared"><anycast><queue name="shared"/></anycast></address>
              <address name="sent"><anycast><queue name="sent"/></anycast></address>
              <address name="fetched"><anycast><queue name="fetched"/></anycast></address>
            """;

    private static final String QUEUES = """
            <addresses>
              <address name="inbox"><anycast><queue name="inbox"/></anycast></address>
              <address name="shared"><anycast><queue name="shared"/></anycast></address>
              <address name="sent"><anycast><queue name="sent"/></anycast></address>
              <address name="fetched"><anycast><queue name="fetched"/></anycast></address>
            """;

    @Test
    void mirrorDoesNotHideADelayedMessageFromItsSource(@TempDir Path home) {
        var mirror = """
                <broker-connections>
                  <amqp-connection uri="tcp://127.0.0.1:%d" name="down"><mirror/></amqp-connection>
                </broker-connections>
                <addresses>""".formatted(FreePort.next());
        try (var engine = TestEngine.withBrokerXml(home, xml -> xml.replace("<addresses>", mirror))) {
            engine.create();

            engine.sendTo("orders", "later", Duration.ofMinutes(10));

            assertThat(engine.counts("orders").delayed()).isEqualTo(1);
        }
    }

    @Test
    void mirrorStreamsALargeMessageNoFasterThanItsTargetReads(@TempDir Path nearHome, @TempDir Path farHome)
            throws Exception {
        var mirror = """
                <broker-connections>
                  <amqp-connection uri="tcp://127.0.0.1:%d?tcpSendBufferSize=32768" name="far" user="%s" password="%s">
                    <mirror/>
                  </amqp-connection>
                </broker-connections>
                """;
        var login = TestEngine.CREDENTIAL;
        var body = IntStream.range(0, 300_000).mapToObj(Integer::toString).collect(Collectors.joining());
        try (var far = TestEngine.withBrokerXml(farHome, file -> file.replace("<addresses>", QUEUES));
                var network = new TcpProxy(far.port());
                var near = TestEngine.withBrokerXml(
                        nearHome,
                        file -> file.replace(
                                "<addresses>",
                                mirror.formatted(network.port(), login.secretId(), login.secretKey()) + QUEUES))) {
            near.sendTo("inbox", "connected", Duration.ZERO);
            assertThat(far.take("inbox", 1)).containsExactly("connected");
            var link = near.server()
                    .getRemotingService()
                    .getConnections()
                    .iterator()
                    .next();
            var channel = ((NettyConnection) link.getTransportConnection()).getChannel();

            try (var nearClients = new ProtocolTestClients(near);
                    var farClients = new ProtocolTestClients(far)) {
                for (var protocol : List.of(Protocol.AMQP, Protocol.CORE)) {
                    network.pause();
                    nearClients.send(protocol, "inbox", body);

                    assertThat(await().until(() -> unsentBytes(channel), bytes -> bytes > 0))
                            .isLessThan(512 << 10);
                    await().until(() -> near.used(ResourceLimit.UNSENT_BYTES) > 0);
                    network.resume();
                    await().until(() -> far.gate("inbox").getMessageCount() == 1);
                    assertThat(farClients.receive(protocol, "inbox").equals(body))
                            .isTrue();
                    await().until(() -> far.gate("inbox").getMessageCount() == 0);
                }
            }
        }
    }

    /** Reads the size on the event loop, so that it is not in the middle of a write. */
    private static long unsentBytes(Channel channel) throws Exception {
        return channel.eventLoop()
                .submit(() -> channel.unsafe().outboundBuffer().totalPendingWriteBytes())
                .get();
    }

    @Test
    void bridgesFederationAndAmqpConnectionsFollowTheLeader(@TempDir Path nearHome, @TempDir Path farHome)
            throws Exception {
        try (var far = TestEngine.withBrokerXml(farHome, file -> file.replace("<addresses>", QUEUES));
                var near = linkedTo(far, nearHome);
                var farClients = new ProtocolTestClients(far)) {
            exchange(near, far, farClients, "first leader");

            near.engine().abandon(Duration.ofSeconds(10));
            // Only the test's own client sessions should remain. Connections are not counted, because Artemis sometimes
            // leaves the socket of a closed bridge open.
            await().until(() -> far.engine().server().getSessions().size() == 2);
            far.sendTo("fetched", "for the next leader", Duration.ZERO);
            near.restart();

            assertThat(near.take("fetched", 1)).containsExactly("for the next leader");
            exchange(near, far, farClients, "next leader");
        }
    }

    @Test
    void linksResumeAfterAFailoverOfTheOtherBroker(@TempDir Path nearHome, @TempDir Path farHome) throws Exception {
        try (var far = TestEngine.withBrokerXml(farHome, file -> file.replace("<addresses>", QUEUES));
                var near = linkedTo(far, nearHome);
                var nearClients = new ProtocolTestClients(near);
                var session = nearClients.session(Protocol.CORE)) {
            var federated = session.createConsumer(session.createQueue("shared"));
            await().until(() -> far.gate("shared").getConsumerCount() == 1);

            far.restart(() -> {
                near.sendTo("outbox", "bridged", Duration.ZERO);
                near.sendTo("sent", "sent", Duration.ZERO);
            });
            far.sendTo("fetched", "fetched", Duration.ZERO);
            far.sendTo("shared", "federated", Duration.ZERO);

            assertThat(far.take("inbox", 1)).containsExactly("bridged");
            assertThat(far.take("sent", 1)).containsExactly("sent");
            assertThat(near.take("fetched", 1)).containsExactly("fetched");
            assertThat(federated.receive(30_000).getBody(String.class)).isEqualTo("federated");
        }
    }

    @ParameterizedTest
    @CsvSource({"outbox, inbox", "shared, shared"})
    void rejectedMessageIsNoDuplicateWhenItsLinkRepeatsIt(
            String from, String to, @TempDir Path nearHome, @TempDir Path farHome) throws Exception {
        try (var far = TestEngine.withBrokerXml(farHome, file -> file.replace("<addresses>", QUEUES));
                var near = linkedTo(far, nearHome);
                var sending = (from.equals("outbox") ? near : far).core();
                var receiving = (from.equals("outbox") ? far : near).core()) {
            var target = from.equals("outbox") ? far : near;
            var hasRejected = rejectFirstCopy(target, to);
            var session = sending.createSession();
            var message = session.createTextMessage("repeated");
            message.setStringProperty("_AMQ_DUPL_ID", "id");
            var consumer = receiving.createSession().createConsumer(session.createQueue(to));

            session.createProducer(session.createQueue(from)).send(message);

            assertThat(consumer.receive(30_000)).isNotNull();
            assertThat(hasRejected).isTrue();
            assertThat(target.take("orders", 1)).containsExactly("repeated");
        }
    }

    @Test
    void bridgeRepeatsAMessageWhoseEarlierCopyFailsWhileItArrives(@TempDir Path nearHome, @TempDir Path farHome) {
        try (var far = TestEngine.withBrokerXml(farHome, file -> file.replace("<addresses>", QUEUES));
                var near = linkedTo(far, nearHome)) {
            var earlier = new TransactionImpl(far.server().getStorageManager());
            var ids = far.repeatedSends().ids(PostOfficeImpl.BRIDGE_CACHE_STR.concat("inbox"));
            var arrivals = new AtomicInteger();
            far.server().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
                @Override
                public void beforeSend(
                        ServerSession session, Transaction tx, Message message, boolean direct, boolean noQueue) {
                    var id = message.getExtraBytesProperty(Message.HDR_BRIDGE_DUPLICATE_ID);
                    switch (arrivals.incrementAndGet()) {
                        case 1 -> assertThatNoException().isThrownBy(() -> ids.atomicVerify(id, earlier));
                        case 2 -> earlier.tryRollback();
                        default -> {}
                    }
                }
            });

            near.sendTo("outbox", "first", Duration.ZERO);
            near.sendTo("outbox", "second", Duration.ZERO);

            await().until(() -> near.gate("outbox").getMessageCount() == 0);
            assertThat(far.take("inbox", 2)).containsExactlyInAnyOrder("first", "second");
            assertThat(arrivals).hasValueGreaterThan(2);
        }
    }

    /** Diverts copies to the queue orders, which is full for the first. Returns whether that one has arrived. */
    private static AtomicBoolean rejectFirstCopy(TestEngine engine, String address) throws Exception {
        var hasRejected = new AtomicBoolean();
        engine.create();
        engine.server()
                .deployDivert(new DivertConfiguration()
                        .setName("copy")
                        .setAddress(address)
                        .setForwardingAddress("orders"));
        engine.server().registerBrokerPlugin(new ActiveMQServerMessagePlugin() {
            @Override
            public void beforeMessageRoute(Message copy, RoutingContext context, boolean direct, boolean unique)
                    throws ActiveMQAddressFullException {
                if (copy.getAddress().equals("orders") && !hasRejected.getAndSet(true)) {
                    throw new ActiveMQAddressFullException("orders is full");
                }
            }
        });
        return hasRejected;
    }

    @Test
    void oversizedMessagesOfBridgesAndFederationBecomeDeadLetters(@TempDir Path nearHome, @TempDir Path farHome)
            throws Exception {
        var oversized = List.of("x".repeat(2000), "y".repeat(200_000));
        try (var far = TestEngine.withBrokerXml(farHome, file -> file.replace("<addresses>", QUEUES));
                var near = linkedTo(far, nearHome);
                var nearClients = new ProtocolTestClients(near);
                var farClients = new ProtocolTestClients(far)) {
            limitSize(far, "inbox");
            limitSize(near, "shared");

            for (var text : List.of(oversized.get(0), oversized.get(1), "small")) {
                nearClients.send(Protocol.AMQP, "outbox", text);
                farClients.send(Protocol.CORE, "shared", text);
            }

            assertThat(nearClients.receive(Protocol.CORE, "shared").length()).isEqualTo("small".length());
            assertThat(near.take("DLQ", 2)).isEqualTo(oversized);
            assertThat(far.take("inbox", 1)).containsExactly("small");
            assertThat(far.take("DLQ", 2)).isEqualTo(oversized);
            await().until(() -> near.gate("outbox").getMessageCount() == 0);
        }
    }

    @Test
    void oversizedMessageOfABridgeToATopicIsADeadLetterOnlyOfTheQueueThatLimitsIt(
            @TempDir Path nearHome, @TempDir Path farHome) {
        var bodies = List.of("x".repeat(2000), "small");
        var toTopic = "news</forwarding-address><routing-type>MULTICAST</routing-type>";
        try (var far = TestEngine.withBrokerXml(farHome, file -> file.replace("<addresses>", QUEUES));
                var near = linkedTo(far, nearHome, LINKS.replace("inbox</forwarding-address>", toTopic))) {
            var topics = new TestTopics(far);
            topics.create("news");
            for (var queue : List.of("limited", "unlimited")) {
                far.create(queue, QueueAttributes.DEFAULT);
                topics.subscribe("news", queue, queue);
            }
            limitSize(far, "limited");

            bodies.forEach(body -> near.sendTo("outbox", body, Duration.ZERO));

            assertThat(far.take("unlimited", 2)).isEqualTo(bodies);
            assertThat(far.take("limited", 1)).containsExactly("small");
            assertThat(far.take("DLQ", 1)).containsExactly(bodies.get(0));
        }
    }

    @Test
    void oversizedMessageOfABridgeIsAcceptedIfThereIsNoDeadLetterQueue(@TempDir Path nearHome, @TempDir Path farHome) {
        try (var far = TestEngine.withBrokerXml(
                        farHome, file -> file.replace("<addresses>", QUEUES).replace(">DLQ<", ">missing<"));
                var near = linkedTo(far, nearHome)) {
            limitSize(far, "inbox");

            near.sendTo("outbox", "x".repeat(2000), Duration.ZERO);

            assertThat(far.take("inbox", 1)).containsExactly("x".repeat(2000));
        }
    }

    @Test
    void bridgeWithoutDuplicateDetectionLeavesOneDeadLetterOfEachRejectedMessage(
            @TempDir Path nearHome, @TempDir Path farHome) throws Exception {
        var links = LINKS.replace("<user>", "<use-duplicate-detection>false</use-duplicate-detection><user>");
        try (var far = TestEngine.withBrokerXml(farHome, file -> file.replace("<addresses>", QUEUES));
                var near = linkedTo(far, nearHome, links);
                var clients = new ProtocolTestClients(near)) {
            limitSize(far, "inbox");
            var attempts = new AtomicInteger();
            near.server().registerBrokerPlugin(new ActiveMQServerBridgePlugin() {
                @Override
                public void beforeDeliverBridge(Bridge bridge, MessageReference ref) {
                    attempts.incrementAndGet();
                }
            });

            clients.send(Protocol.CORE, "outbox", "y".repeat(150_000));
            clients.send(Protocol.CORE, "outbox", "x".repeat(2000));
            clients.send(Protocol.CORE, "outbox", "x".repeat(2000));
            clients.send(Protocol.AMQP, "outbox", "z".repeat(2000));

            await().until(() -> attempts.get() >= 24 && far.gate("DLQ").getMessageCount() >= 3);
            assertThat(far.gate("DLQ").getMessageCount()).isBetween(3L, 4L);
            await().until(() -> near.gate("outbox").getMessageCount() == 4);
        }
    }

    /** A ping and a stop of the bridge take that lock last, so either would deadlock with the closing thread. */
    @Test
    void bridgeClosesItsConnectionAfterARejectionWithoutTheLockForIncomingPackets(
            @TempDir Path nearHome, @TempDir Path farHome) {
        var links = LINKS.replace("<user>", "<use-duplicate-detection>false</use-duplicate-detection><user>");
        try (var far = TestEngine.withBrokerXml(farHome, file -> file.replace("<addresses>", QUEUES));
                var near = linkedTo(far, nearHome, links)) {
            limitSize(far, "inbox");
            var heldLock = new CopyOnWriteArrayList<Boolean>();
            near.server().registerBrokerPlugin(new ActiveMQServerBridgePlugin() {
                @Override
                public void beforeDeliverBridge(Bridge bridge, MessageReference ref) {
                    var connection = (CoreRemotingConnection) bridge.getForwardingConnection();
                    connection.addCloseListener(() -> heldLock.add(Thread.holdsLock(connection.getTransferLock())));
                }
            });

            near.sendTo("outbox", "x".repeat(2000), Duration.ZERO);

            await().until(() -> heldLock.size() >= 3);
            assertThat(heldLock).containsOnly(false);
        }
    }

    @Test
    void deadLettersKeepTheirOriginOnEveryLink(@TempDir Path nearHome, @TempDir Path farHome) throws Exception {
        var links = LINKS.replace(
                "<retry-interval>100</retry-interval>", "<use-duplicate-detection>false</use-duplicate-detection>");
        try (var far = TestEngine.withBrokerXml(farHome, file -> file.replace("<addresses>", QUEUES));
                var near = linkedTo(far, nearHome, links)) {
            storeDeadLetter(near, "outbox", new CoreMessage(0, 100));
            storeDeadLetter(near, "sent", emptyAmqpMessage());
            storeDeadLetter(far, "fetched", emptyAmqpMessage());

            for (var queue : List.of(far.gate("inbox"), far.gate("sent"), near.gate("fetched"))) {
                var letter = await().until(queue::peekFirstMessage, ref -> ref != null);
                assertThat(letter.getMessage().getAnnotationString(Message.HDR_ORIGINAL_QUEUE))
                        .isEqualTo("orders");
            }
        }
    }

    private static Message emptyAmqpMessage() {
        return AMQPStandardMessage.createMessage(0, 0, null, null, null, null, null, null, null, new AmqpValue("x"));
    }

    private static void storeDeadLetter(TestEngine engine, String queue, Message letter) throws Exception {
        letter.setMessageID(engine.server().getStorageManager().generateID()).setAddress(queue);
        letter.setBrokerProperty(Message.HDR_ORIGINAL_QUEUE, SimpleString.of("orders"));
        letter.reencode();
        engine.server().getPostOffice().route(letter, false);
    }

    private static TestEngine linkedTo(TestEngine far, Path home) {
        return linkedTo(far, home, LINKS);
    }

    private static TestEngine linkedTo(TestEngine far, Path home, String template) {
        var links = template.formatted(far.port(), TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());
        return TestEngine.withBrokerXml(home, file -> file.replace("<addresses>", links));
    }

    private static void limitSize(TestEngine engine, String queue) {
        var record = engine.find(queue);
        var limit = AttributeChanges.none().with(QueueAttribute.MAX_MESSAGE_BYTES, 1024);
        TestEngine.now(engine.broker().update(record, limit.applyTo(record.attributes(), Limits.DEFAULT)));
    }

    private static void exchange(TestEngine near, TestEngine far, ProtocolTestClients farClients, String text)
            throws Exception {
        near.sendTo("outbox", text, Duration.ZERO);
        assertThat(far.take("inbox", 1)).containsExactly(text);
        near.sendTo("sent", text, Duration.ZERO);
        assertThat(far.take("sent", 1)).containsExactly(text);
        farClients.send(Protocol.CORE, "fetched", text);
        assertThat(near.take("fetched", 1)).containsExactly(text);
        farClients.send(Protocol.AMQP, "shared", text);
        try (var nearClients = new ProtocolTestClients(near)) {
            assertThat(nearClients.receive(Protocol.CORE, "shared")).isEqualTo(text);
        }
    }
}
