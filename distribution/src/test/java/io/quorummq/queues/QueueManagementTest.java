/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.RootCommand;
import io.quorummq.cli.admin.CredentialCommand;
import io.quorummq.cluster.PeerConnector;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqReply;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the management actions over HTTP on queues and topics that JMS applications have created. */
@Isolated("reads the log")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class QueueManagementTest {
    private static final String ADMIN = TestNode.CREDENTIAL.secretId();
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String SETTINGS = """
    <security-settings>
      <security-setting match="DLQ"><permission type="consume" roles="support"/></security-setting>
      <security-setting match="com.seen"><permission type="browse" roles="support"/></security-setting>
    </security-settings>
    <address-settings>""";

    private TestNode node;
    private CmqClient admin;
    private CmqClient support;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = new TestNode(
                directory, xml -> xml.replace("<address-settings>", SETTINGS).replace("attempts>10<", "attempts>1<"));
        RootCommand.commandLine(new CredentialCommand(new PeerConnector(), new SecureRandom()))
                .setOut(new PrintWriter(new StringWriter()))
                .execute(
                        "credential",
                        "add",
                        "AKIDsupport",
                        "--secret-key=keyOfTheTestUser",
                        "--role=support",
                        "--home=" + node.home().directory());
        admin = node.cmq();
        support = node.cmq(new Credential("AKIDsupport", "keyOfTheTestUser"));
        call("DeclareQueue queueName=com.seen");
    }

    @AfterAll
    void stop() {
        support.close();
        admin.close();
        node.close();
    }

    @Test
    void queueWithAnyNameCanBeCountedBrowsedPurgedAndRemoved() {
        try (var jms = jms()) {
            var queue = jms.createQueue("com.acme.orders");
            jms.createProducer()
                    .setJMSCorrelationID("c7")
                    .setProperty("region", "north")
                    .send(queue, new byte[] {-1, 0, 1});
            jms.commit();
            jms.createConsumer(queue, "region = 'south'");
            call("PutMessage queueName=com.acme.orders msgBody=hello");

            // A confirmed message is counted once the queue's own thread has added it.
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(list("DescribeQueues searchWord=ACME.ord", "queueList")
                                    .get(0))
                            .containsEntry("visible", 2)
                            .containsEntry("consumers", 1)
                            .containsEntry("governed", 0));
            assertThat(list("DescribeConsumers queueName=com.acme.orders", "consumerList")
                            .get(0))
                    .containsEntry("user", ADMIN)
                    .containsEntry("selector", "region = 'south'");
            assertThat(list("DescribeConnections", "connectionList"))
                    .extracting("user", "protocol")
                    .contains(tuple(ADMIN, "CORE"));
            var messages = list("BrowseMessages queueName=com.acme.orders bodyLength=4", "msgList");
            assertThat(messages)
                    .extracting("body", "bodyEncoding", "bodyCut")
                    .containsExactly(tuple("/wAB", "base64", 0), tuple("hell", "text", 1));
            assertThat(messages.get(0))
                    .containsEntry("properties", Map.of("region", "north", "JMSCorrelationID", "c7"));
        }

        assertThat(call("PurgeQueue queueName=com.acme.orders").number("msgCount"))
                .isEqualTo(2);
        assertThat(list("BrowseMessages queueName=com.acme.orders", "msgList")).isEmpty();
        call("RemoveQueue queueName=com.acme.orders");
        assertThat(list("DescribeQueues queueName=com.acme.orders", "queueList"))
                .isEmpty();
    }

    @Test
    void sizeOfQueueIncludesLeasedAndDelayedMessages() {
        var body = "x".repeat(10_000);
        call("CreateQueue queueName=sized");
        call("SendMessage queueName=sized msgBody=" + body);
        call("ReceiveMessage queueName=sized pollingWaitSeconds=30");
        call("SendMessage queueName=sized msgBody=" + body);
        call("SendMessage queueName=sized delaySeconds=3600 msgBody=" + body);

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(storedBytes("sized")).isBetween(30_000, 33_000));
        assertThat(list("DescribeQueues queueName=sized", "queueList").get(0)).doesNotContainKey("storedBytes");
        assertThat(storedBytes("com.seen")).isZero();
    }

    private int storedBytes(String queue) {
        var found = list("DescribeQueues withSize=1 queueName=" + queue, "queueList");
        return ((Number) found.get(0).getOrDefault("storedBytes", -1)).intValue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CORE", "AMQP"})
    void connectionCountsMessagesOfOpenAndClosedSessions(String protocol) throws JMSException {
        var name = "counted-" + protocol;
        ConnectionFactory factory = protocol.equals("CORE")
                ? new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE))
                : new JmsConnectionFactory("amqp://127.0.0.1:" + node.port(Port.AMQP));
        try (var connection = factory.createConnection(ADMIN, TestNode.CREDENTIAL.secretKey())) {
            connection.setClientID(name);
            connection.start();
            try (var closed = connection.createSession()) {
                sendAndReceive(closed, name, 2);
            }
            sendAndReceive(connection.createSession(), name, 3);

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(list("DescribeConnections searchWord=" + name, "connectionList"))
                            .extracting("tls", "producers", "consumers", "sentTotal", "deliveredTotal")
                            .containsExactly(tuple(0, 1, 1, 5, 5)));
        }
    }

    private static void sendAndReceive(Session session, String queue, int count) throws JMSException {
        var producer = session.createProducer(session.createQueue(queue));
        var consumer = session.createConsumer(session.createQueue(queue));
        for (var n = 0; n < count; n++) {
            producer.send(session.createTextMessage("counted"));
            assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
        }
    }

    @Test
    void repeatedListShowsPresentCountsAndQueues() {
        var line = "DescribeQueues searchWord=relisted";
        call("DeclareQueue queueName=relisted-b");
        assertThat(list(line, "queueList")).extracting("paused").containsExactly(0);

        call("PauseQueue queueName=relisted-b");
        assertThat(list(line, "queueList")).extracting("paused").containsExactly(1);

        call("DeclareQueue queueName=relisted-a");
        assertThat(list(line, "queueList")).extracting("queueName").containsExactly("relisted-a", "relisted-b");
        assertThat(new RequestLine(line).sendWith(support).objects("queueList")).isEmpty();
    }

    @Test
    void redriveReachesOnlyOriginalSubscriberAndNeedsSendPermission() {
        call("DeclareQueue queueName=bystander kind=subscription address=com.news");
        try (var jms = jms()) {
            var topic = jms.createTopic("com.news");
            var subscriber = jms.createSharedDurableConsumer(topic, "reader");
            jms.createProducer().send(topic, "headline");
            jms.commit();
            assertThat(subscriber.receive(PATIENCE.toMillis())).isNotNull();
            jms.rollback();
            await().atMost(PATIENCE).until(() -> call("DescribeDeadLetters").number("msgCount") == 1);
            assertThat(new ResponseRow(call("DescribeDeadLetters").members())
                            .rows("groupList")
                            .getFirst()
                            .object("failures"))
                    .containsOnlyKeys("rolled-back");

            assertThat(moved(support, "queueName=DLQ"))
                    .containsEntry("skipped", 1)
                    .containsEntry("moved", 0);
            assertThat(moved(admin, "queueName=DLQ sourceQueue=reader")).containsEntry("moved", 1);

            assertThat(subscriber.receiveBody(String.class, PATIENCE.toMillis()))
                    .isEqualTo("headline");
            jms.commit();
        }
        assertThat(list("DescribeTopics searchWord=com.news", "topicList").get(0))
                .containsEntry("subscriptions", 2)
                .containsEntry("messages", 1);
    }

    @Test
    void messagesOfLastValueQueueCanBeMoved() {
        assertThat(call("DeclareQueue queueName=prices lastValueKey=item").number("created"))
                .isOne();
        assertThat(call("DeclareQueue queueName=prices").number("created")).isZero();
        call("DeclareQueue queueName=old.prices");
        call("PutMessage queueName=prices msgBody=1");
        var id = call("PutMessage queueName=prices msgBody=2").text("msgId");

        moved(admin, "queueName=prices targetQueue=old.prices msgId.1=" + id);

        assertThat(list("BrowseMessages queueName=prices", "msgList"))
                .extracting("body")
                .containsExactly("1");
        assertThat(list("BrowseMessages queueName=old.prices", "msgList"))
                .extracting("body")
                .containsExactly("2");
    }

    @Test
    void roleSeesOwnQueuesButNotOthersTemporaryQueuesOrConnections() {
        try (var jms = jms()) {
            jms.createTemporaryQueue();

            assertThat(new RequestLine("DescribeQueues").sendWith(support).objects("queueList"))
                    .extracting("queueName")
                    .containsExactly("com.seen", "DLQ");
            assertThat(new RequestLine("DescribeOverview").sendWith(support).members())
                    .containsEntry("queues", 2)
                    .containsEntry("connections", 0);
            assertThat(new RequestLine("BrowseMessages queueName=com.seen")
                            .sendWith(support)
                            .objects("msgList"))
                    .isEmpty();
        }
    }

    @Test
    void auditLogRecordsDeletionsOverEitherProtocolInOneLine() {
        var log = new StringWriter();
        var appender =
                WriterAppender.newBuilder().setName("audit").setTarget(log).build();
        var logger = (Logger) LogManager.getLogger("io.quorummq.audit");
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.INFO);
        try (var jms = jms()) {
            call("DeclareQueue queueName=two\nlines");
            call("PurgeQueue queueName=two\nlines");
            call("CreateTopic topicName=audited");
            call("Subscribe topicName=audited subscriptionName=hook protocol=http signatureKey=secretKey"
                    + " endpoint=https://hooks.example.invalid/secretPath");
            call("CreateQueue queueName=sunk");
            call("CreateQueue queueName=sink deadLetterQueueName=sunk policy=0 maxReceiveCount=3");
            call("Subscribe topicName=audited subscriptionName=padded protocol=queue endpoint=sink a="
                    + "p".repeat(5_000)
                    + IntStream.range(0, 200)
                            .mapToObj(i -> " b" + i + "=" + "padding".repeat(5))
                            .collect(Collectors.joining()));
            call("UnbindDeadLetterQueue queueName=sink");
            jms.createProducer()
                    .setProperty("_AMQ_ResourceName", "queue.com.seen")
                    .setProperty("_AMQ_OperationName", "removeAllMessages")
                    .send(jms.createQueue("activemq.management"), "[]");
            jms.commit();
            jms.createSharedDurableConsumer(jms.createTopic("audited"), "left").close();
            jms.unsubscribe("left");
        } finally {
            logger.removeAppender(appender);
        }

        assertThat(log.toString().lines()).allMatch(line -> line.matches(".* began=[-\\d]{10}T[:.\\d]{12}Z"));
        assertThat(log.toString()
                        .lines()
                        .map(line -> line.replaceFirst(" began=.*", "").replaceFirst("p{1000}… b0=padding.*", "...")))
                .containsExactly(
                        ADMIN + ": PurgeQueue queueName=two?lines",
                        ADMIN + ": Subscribe subscriptionName=hook topicName=audited"
                                + " endpoint=https://hooks.example.invalid/<hidden> protocol=http signatureKey=****",
                        ADMIN
                                + ": Subscribe subscriptionName=padded topicName=audited endpoint=sink protocol=queue a=...",
                        ADMIN + ": UnbindDeadLetterQueue queueName=sink",
                        ADMIN + ": removeAllMessages on queue.com.seen by activemq.management",
                        ADMIN + ": deleted queue left");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BrowseMessages queueName=ExpiryQueue",
                "DescribeConsumers queueName=ExpiryQueue",
                "QueryMessageTrace queueName=ExpiryQueue",
                "ListQuarantined queueName=ExpiryQueue",
                "ExportQuarantined queueName=ExpiryQueue msgId=1",
                "RetryQuarantined queueName=com.seen all=1",
                "DiscardQuarantined queueName=com.seen all=1",
                "PurgeQueue queueName=com.seen",
                "DiscardMessages queueName=com.seen",
                "MoveMessages queueName=DLQ targetQueue=com.seen",
                "PutMessage queueName=com.seen msgBody=x",
                "RemoveQueue queueName=com.seen",
                "DeclareQueue queueName=mine",
                "DeclareTopic topicName=mine"
            })
    void operationWithoutPermissionIsRejected(String request) {
        assertThatThrownBy(() -> new RequestLine(request).sendWith(support)).hasMessageContaining("(10461)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    PurgeQueue queueName=dlq                               | (10100)
    DescribeQueues sort=size                               | allowed: name, messages
    BrowseMessages queueName=DLQ selector=a=               | a JMS selector
    DiscardMessages queueName=DLQ msgId.1=                 | a numeric message ID
    MoveMessages queueName=DLQ rate=0                      | 1 to 100000
    MoveMessages queueName=DLQ targetQueue=DLQ             | other than queueName
    MoveMessages queueName=DLQ targetQueue=nowhere         | targetQueue=nowhere
    DiscardQuarantined queueName=DLQ msgId.1=              | all=false
    DiscardQuarantined queueName=DLQ msgId.1=1 all=1       | all=true
    ExportQuarantined queueName=DLQ msgId=1 offset=-1      | offset=-1
    CancelMove moveId=1                                    | DescribeMoves
    RemoveQueue queueName=DLQ                              | dead-letter-address
    DeclareQueue queueName=quorummq.delay.1                | reserved by the broker
    DeclareQueue queueName=DLQ kind=subscription address=t | already in use at address
    """)
    void errorNamesInvalidParameter(String request, String refusal) {
        assertThatThrownBy(() -> call(request)).hasMessageContaining(refusal);
    }

    private Map<String, Object> moved(CmqClient by, String parameters) {
        var id = new RequestLine("MoveMessages " + parameters).sendWith(by).text("moveId");
        return await().atMost(PATIENCE)
                .until(
                        () -> list("DescribeMoves moveId=" + id, "moveList").get(0),
                        move -> "done".equals(move.get("state")));
    }

    private JMSContext jms() {
        return new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE))
                .createContext(ADMIN, TestNode.CREDENTIAL.secretKey(), Session.SESSION_TRANSACTED);
    }

    private List<Map<String, Object>> list(String request, String name) {
        return call(request).objects(name);
    }

    private CmqReply call(String request) {
        return new RequestLine(request).sendWith(admin);
    }
}
