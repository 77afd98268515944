/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.cli.RootCommand;
import io.quorummq.cli.admin.CredentialCommand;
import io.quorummq.cluster.PeerConnector;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.QueueEntry;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.XAConnection;
import jakarta.jms.XAConnectionFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.management.ResourceNames;
import org.apache.activemq.artemis.api.jms.management.JMSManagementHelper;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.apache.activemq.artemis.utils.PasswordMaskingUtil;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.protonj2.client.Client;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.apache.qpid.protonj2.client.SenderOptions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that {@code <security-settings>} are enforced for every client, on one node that serves all protocols. */
@Isolated("reads the log")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
final class PermissionsTest {
    private static final String KEY = "keyOfTheTestUser";
    private static final long PATIENCE = 10_000;
    /**
     * The order of the tests that check the log. They run first because only a few rejections are logged per minute.
     */
    private static final int WHILE_THERE_IS_ROOM = 1;

    private static final String SETTINGS = """
            <security-settings>
              <security-setting match="#">
                <permission type="send" roles="everywhere"/>
              </security-setting>
              <security-setting match="orders">
                <permission type="send" roles="writer"/>
                <permission type="consume" roles="reader"/>
                <permission type="browse" roles="reader,auditor"/>
              </security-setting>
              <security-setting match="made-*">
                <permission type="createDurableQueue" roles="maker"/>
                <permission type="createAddress" roles="maker"/>
                <permission type="deleteDurableQueue" roles="maker"/>
                <permission type="consume" roles="maker,reader"/>
              </security-setting>
              <security-setting match="news.#">
                <permission type="createNonDurableQueue" roles="reader"/>
                <permission type="createAddress" roles="reader"/>
                <permission type="consume" roles="reader"/>
              </security-setting>
              <security-setting match="news.secret.#">
                <permission type="consume" roles="board"/>
                <permission type="createNonDurableQueue" roles="reader"/>
                <permission type="createAddress" roles="reader"/>
              </security-setting>
            </security-settings>
            <address-settings>""";

    private TestNode node;
    private DenialLogCapture log;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException, JMSException {
        log = new DenialLogCapture();
        node = new TestNode(directory, xml -> {
            writeArtemisUsers(directory.resolve("home/etc"));
            return xml.replace("<address-settings>", SETTINGS)
                    .replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,STOMP,MQTT,OPENWIRE;");
        });
        for (var who : new String[] {"writer", "reader", "auditor", "maker", "everywhere", "leaver"}) {
            credential("add", "AKID" + who, "--secret-key=" + KEY, "--role=" + who);
        }
        credential("add", "AKIDnobody", "--secret-key=" + KEY, "--role=");
        try (var cmq = cmq(TestNode.CREDENTIAL)) {
            cmq.call("CreateQueue", Map.of("queueName", "orders")).join();
            cmq.call("CreateQueue", Map.of("queueName", "other")).join();
        }
    }

    /** Writes the user files as {@code artemis user add} does. */
    private static void writeArtemisUsers(Path etc) {
        try {
            var hash = PasswordMaskingUtil.getHashProcessor().hash(KEY);
            Files.writeString(etc.resolve("artemis-users.properties"), "AKIDmoved = " + hash);
            Files.writeString(etc.resolve("artemis-roles.properties"), "reader = AKIDmoved");
            Files.writeString(etc.resolve("user-import.enabled"), "");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @BeforeEach
    void clearLog() {
        log.lines().clear();
    }

    @AfterAll
    void stop() {
        node.close();
        log.close();
    }

    /** The JMS clients. */
    enum Jms {
        CORE {
            @Override
            ConnectionFactory factory(TestNode node) {
                return new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE));
            }
        },
        AMQP {
            @Override
            ConnectionFactory factory(TestNode node) {
                return new JmsConnectionFactory("amqp://127.0.0.1:" + node.port(Port.AMQP));
            }
        };

        abstract ConnectionFactory factory(TestNode node);
    }

    @ParameterizedTest
    @CsvSource({
        "writer,  true,  false, false",
        "reader,  false, true,  true",
        "auditor, false, false, true",
        "nobody,  false, false, false",
        "queues,  true,  true,  true"
    })
    void rolesAreEnforcedForJmsClients(String who, boolean sends, boolean consumes, boolean browses)
            throws JMSException {
        for (var client : Jms.values()) {
            try (var connection = connect(client, who);
                    var session = connection.createSession()) {
                var orders = session.createQueue("orders");
                expect(sends, () -> session.createProducer(orders).send(session.createTextMessage("a")));
                expect(
                        browses,
                        () -> session.createBrowser(orders).getEnumeration().hasMoreElements());
                expect(consumes, () -> session.createConsumer(orders).close());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"CORE, writer", "AMQP, reader"})
    @Order(WHILE_THERE_IS_ROOM)
    void denialIsLoggedOnceWithUserAddressAndPermission(Jms client, String who) throws JMSException {
        try (var connection = connect(client, who);
                var session = connection.createSession()) {
            expect(false, () -> session.createConsumer(session.createQueue("other")));
            expect(false, () -> session.createConsumer(session.createQueue("other")));
        }

        assertThat(log.lines())
                .singleElement()
                .asString()
                .startsWith("WARN Operation of \"AKID" + who + "\" from 127.0.0.1:")
                .endsWith("refused: the user lacks permission consume on address other");
    }

    @ParameterizedTest
    @CsvSource({
        "writer, SendMessage queueName=orders msgBody=m,                      0",
        "reader, SendMessage queueName=orders msgBody=m,                      4000 10461",
        "reader, ReceiveMessage queueName=made-none pollingWaitSeconds=0,     4440 10100",
        "reader, ReceiveMessage queueName=orders pollingWaitSeconds=0,        0 7000",
        "writer, ReceiveMessage queueName=orders pollingWaitSeconds=0,        4000 10461",
        "writer, DeleteMessage queueName=orders receiptHandle=1,              4000 10461",
        "writer, ExtendLease queueName=orders receiptHandle=1,                 4000 10461",
        "writer, BatchExtendLease queueName=orders receiptHandle.1=1,          4000 10461",
        "writer, ReleaseMessage queueName=orders receiptHandle=1,              4000 10461",
        "writer, BatchReleaseMessage queueName=orders receiptHandle.1=1,       4000 10461",
        "writer, DeadLetterMessage queueName=orders receiptHandle=1,           4000 10461",
        "writer, ClearQueue queueName=orders,                                 4000 10461",
        "writer, GetQueueAttributes queueName=orders,                         0",
        "writer, GetQueueAttributes queueName=other,                          4000 10461",
        "writer, SetQueueAttributes queueName=orders visibilityTimeout=5,     4000 10461",
        "writer, CreateQueue queueName=another,                               4000 10461",
        "writer, DeleteQueue queueName=orders,                                4000 10461",
        "maker,  CreateQueue queueName=made-one,                              0",
        "maker,  SetQueueAttributes queueName=made-one visibilityTimeout=5,   0",
        "maker,  DeleteQueue queueName=made-one,                              4000 10461",
        "queues, DeleteQueue queueName=made-one,                              0",
        "writer, CreateTopic topicName=another,                               4000 10461",
        "maker,  CreateTopic topicName=made-topic,                            0",
        "maker,  SetTopicAttributes topicName=made-topic maxMsgSize=2048,     0",
        "maker,  DeleteTopic topicName=made-topic,                            4000 10461",
        "queues, DeleteTopic topicName=made-topic,                            0",
        "queues, CreateTopic topicName=orders,                                0",
        "auditor, GetTopicAttributes topicName=orders,                        0",
        "maker,  GetTopicAttributes topicName=orders,                         4000 10461",
        "writer, PublishMessage topicName=orders msgBody=m,                   6030 10650",
        "reader, PublishMessage topicName=orders msgBody=m,                   4000 10461",
        "writer, Subscribe topicName=orders subscriptionName=s protocol=queue endpoint=orders, 4000 10461",
        "reader, Subscribe topicName=orders subscriptionName=s protocol=queue endpoint=orders, 4000 10461",
        "queues, Subscribe topicName=orders subscriptionName=s protocol=queue endpoint=orders, 0",
        "writer, Unsubscribe topicName=orders subscriptionName=s,             4000 10461",
        "reader, ClearSubscriptionFilterTags topicName=orders subscriptionName=s, 4000 10461",
        "reader, Unsubscribe topicName=orders subscriptionName=s,             4000 10461",
        "queues, Unsubscribe topicName=orders subscriptionName=s,             0",
        "queues, DeleteTopic topicName=orders,                                0"
    })
    void rolesAreEnforcedForCmqCallers(String who, String call, String codes) {
        assertThat(codes).contains(call(who, call));
    }

    @Test
    void deadLetterPolicyNeedsSendPermissionOnDeadLetterQueue() {
        assertThat(call("queues", "CreateQueue queueName=made-source")).isEqualTo("0");
        var policy = "SetQueueAttributes queueName=made-source"
                + " deadLetterPolicy={\"deadLetterQueue\":\"other\",\"policy\":0,\"maxReceiveCount\":3}";

        assertThat(call("maker", policy)).isEqualTo("4000 10461");
        assertThat(call("queues", policy)).isEqualTo("0");
    }

    /** The clients that support distributed transactions. */
    private enum XaClientKind {
        CORE {
            @Override
            XAConnectionFactory factory(int port) {
                return new ActiveMQXAConnectionFactory("tcp://127.0.0.1:" + port);
            }
        },
        CLASSIC {
            @Override
            XAConnectionFactory factory(int port) {
                return ClassicClient.xaAt("tcp://127.0.0.1:" + port + "?jms.watchTopicAdvisories=false");
            }
        };

        abstract XAConnectionFactory factory(int port);
    }

    @Test
    void preparedTransactionsAreRestrictedToOwnerAndAdministrators() throws Exception {
        var first = prepare(XaClientKind.CORE, "first");
        var second = prepare(XaClientKind.CLASSIC, "second");

        for (var isRestarted : new boolean[] {false, true}) {
            if (isRestarted) {
                node.restartAfter(Duration.ZERO);
            }
            for (var client : XaClientKind.values()) {
                asResource(client, "everywhere", others -> {
                    assertThat(recover(others)).isEmpty();
                    for (var xid : List.of(first, second)) {
                        assertThatThrownBy(() -> others.commit(xid, false)).isInstanceOf(XAException.class);
                        assertThatThrownBy(() -> others.rollback(xid)).isInstanceOf(XAException.class);
                    }
                });
                asResource(client, "writer", own -> assertThat(recover(own)).containsExactlyInAnyOrder(first, second));
            }
        }
        asResource(XaClientKind.CLASSIC, "writer", own -> own.commit(first, false));
        asResource(XaClientKind.CORE, "queues", administrator -> administrator.rollback(second));
        for (var client : XaClientKind.values()) {
            asResource(
                    client,
                    "queues",
                    administrator -> assertThat(recover(administrator)).isEmpty());
        }
    }

    private static List<Xid> recover(XAResource resource) throws XAException {
        return Stream.of(resource.recover(XAResource.TMSTARTRSCAN))
                .<Xid>map(XidImpl::new)
                .toList();
    }

    private Xid prepare(XaClientKind client, String name) throws Exception {
        var xid = new XidImpl(name.getBytes(ISO_8859_1), 1, name.getBytes(ISO_8859_1));
        try (var connection = xa(client, "writer");
                var session = connection.createXASession()) {
            var resource = session.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            session.createProducer(session.createQueue("orders")).send(session.createTextMessage(name));
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);
        }
        return xid;
    }

    private void asResource(XaClientKind client, String who, ResourceWork work) throws Exception {
        try (var connection = xa(client, who);
                var session = connection.createXASession()) {
            work.doWith(session.getXAResource());
        }
    }

    private XAConnection xa(XaClientKind client, String who) throws JMSException {
        return client.factory(node.port(Port.CORE))
                .createXAConnection("AKID" + who, who.equals("queues") ? TestNode.CREDENTIAL.secretKey() : KEY);
    }

    private interface ResourceWork {
        void doWith(XAResource resource) throws Exception;
    }

    @Test
    void listsShowOnlyPermittedQueues() {
        try (var writer = cmq(new Credential("AKIDwriter", KEY))) {
            var queues = writer.listQueue("", 0, 50).join();

            assertThat(queues.queues()).extracting(QueueEntry::queueName).containsExactly("orders");
        }
    }

    @ParameterizedTest
    @EnumSource
    void wildcardCannotReadRestrictedAddresses(Jms client) throws JMSException {
        try (var connection = connect(client, "reader");
                var session = connection.createSession()) {
            expect(true, () -> session.createConsumer(session.createTopic("news.today")));
            expect(true, () -> session.createConsumer(session.createTopic("news.today.#")));
            expect(false, () -> session.createConsumer(session.createTopic("news.secret")));
            expect(false, () -> session.createConsumer(session.createTopic("news.#")));
            expect(false, () -> session.createConsumer(session.createTopic("news.*")));
        }
    }

    @Test
    void wildcardCannotReadAddressesRestrictedAtRuntime() throws JMSException {
        try (var connection = connect(Jms.CORE, "reader");
                var session = connection.createSession()) {
            expect(true, () -> session.createConsumer(session.createTopic("news.late.#")));

            manage("addSecuritySettings", "news.late.night", "{\"consume\": [\"board\"]}");

            expect(false, () -> session.createConsumer(session.createTopic("news.late.#")));
        }
    }

    private void manage(String operation, Object... parameters) throws JMSException {
        try (var connection = connect(Jms.CORE, "queues");
                var session = connection.createSession()) {
            var replies = session.createTemporaryQueue();
            var request = session.createMessage();
            request.setJMSReplyTo(replies);
            JMSManagementHelper.putOperationInvocation(request, ResourceNames.BROKER, operation, parameters);
            session.createProducer(session.createQueue("activemq.management")).send(request);

            var answer = session.createConsumer(replies).receive(PATIENCE);
            assertThat(JMSManagementHelper.hasOperationSucceeded(answer)).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void requestReplyNeedsNoAdditionalPermissions(Jms client) throws JMSException {
        try (var asking = connect(client, "writer");
                var answering = connect(client, "reader");
                var asker = asking.createSession();
                var answerer = answering.createSession()) {
            var replies = asker.createTemporaryQueue();
            var request = asker.createTextMessage("question");
            request.setJMSReplyTo(replies);
            request.setJMSType("asked by " + client);
            asker.createProducer(asker.createQueue("orders")).send(request);

            var received = answerer.createConsumer(
                            answerer.createQueue("orders"), "JMSType = 'asked by " + client + "'")
                    .receive(PATIENCE);
            answerer.createProducer(received.getJMSReplyTo()).send(answerer.createTextMessage("answer"));

            var answer = asker.createConsumer(replies).receive(PATIENCE);
            assertThat(answer.getBody(String.class)).isEqualTo("answer");
        }
    }

    @ParameterizedTest
    @EnumSource
    void importedArtemisUsersKeepPasswordsAndRoles(Jms client) throws JMSException {
        try (var connection = connect(client, "moved");
                var session = connection.createSession()) {
            expect(true, () -> session.createConsumer(session.createQueue("orders")));
            expect(
                    false,
                    () -> session.createProducer(session.createQueue("orders")).send(session.createTextMessage("m")));
        }
        assertThatThrownBy(() -> client.factory(node)
                        .createConnection("AKIDmoved", "wrong")
                        .start())
                .isInstanceOf(JMSSecurityException.class);
    }

    @Test
    void hashedKeyCannotSignRequests() throws IOException {
        var stored = CredentialFile.open(node.home().credentials()).list().stream()
                .filter(one -> one.secretId().equals("AKIDmoved"))
                .findFirst()
                .orElseThrow();

        for (var key : List.of(KEY, stored.secretKey())) {
            try (var cmq = cmq(new Credential("AKIDmoved", key))) {
                assertThatThrownBy(() -> cmq.listQueue("", 0, 1).join()).hasMessageContaining("10030");
            }
        }
    }

    @Test
    void onlyAdministratorsCanActAsAnotherBroker() throws Exception {
        var mirror = new SenderOptions().desiredCapabilities("amq.mirror");
        for (var who : List.of("everywhere", "writer")) {
            try (var client = Client.create();
                    var connection = client.connect(
                            "127.0.0.1",
                            node.port(Port.AMQP),
                            new ConnectionOptions().user("AKID" + who).password(KEY))) {
                assertThatThrownBy(() -> connection
                                .openSender("$ACTIVEMQ_ARTEMIS_MIRROR_forged", mirror)
                                .openFuture()
                                .get(10, TimeUnit.SECONDS))
                        .hasMessageContaining("does not have permission");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void losingRoleClosesUsersConnections(Jms client) throws JMSException {
        credential("set", "AKIDleaver", "--role=reader");
        var isClosed = new CompletableFuture<JMSException>();
        try (var connection = connect(client, "leaver");
                var session = connection.createSession()) {
            connection.setExceptionListener(isClosed::complete);
            session.createConsumer(session.createQueue("orders"));

            credential("set", "AKIDleaver", "--role=reader", "--role=writer");
            expect(
                    true,
                    () -> session.createProducer(session.createQueue("orders"))
                            .send(session.createTextMessage("by a new role")));
            assertThat(isClosed).isNotDone();

            credential("set", "AKIDleaver", "--role=writer");
            assertThat(isClosed).succeedsWithin(Duration.ofSeconds(20));
        }
        try (var connection = connect(client, "leaver");
                var session = connection.createSession()) {
            expect(false, () -> session.createConsumer(session.createQueue("orders")));
        }
    }

    @Test
    void rolesAreEnforcedForClassicClients() throws Exception {
        try (var writer = classic("writer", "writer");
                var session = writer.createSession()) {
            var orders = session.createQueue("orders");
            expect(true, () -> session.createProducer(orders).send(session.createTextMessage("a")));
            expect(false, () -> session.createConsumer(orders));
        }
        try (var reader = classic("reader", "reader");
                var session = reader.createSession()) {
            var orders = session.createQueue("orders");
            expect(true, () -> session.createConsumer(orders).close());
            expect(false, () -> session.createProducer(orders).send(session.createTextMessage("a")));
        }
    }

    @Test
    void classicClientCannotDeleteOthersSubscription() throws Exception {
        try (var owner = classic("queues", "billing");
                var session = owner.createSession()) {
            session.createDurableSubscriber(session.createTopic("invoices"), "all")
                    .close();
        }
        try (var other = classic("writer", "billing");
                var session = other.createSession()) {
            assertThatThrownBy(() -> session.unsubscribe("all")).isInstanceOf(JMSException.class);
        }
        try (var owner = classic("queues", "billing");
                var session = owner.createSession()) {
            session.unsubscribe("all");
            assertThatThrownBy(() -> session.unsubscribe("all")).isInstanceOf(JMSException.class);
        }
    }

    private Connection classic(String who, String clientId) throws JMSException {
        var connection = ClassicClient.at("tcp://127.0.0.1:" + node.port(Port.CORE) + "?jms.watchTopicAdvisories=false")
                .createConnection("AKID" + who, who.equals("queues") ? TestNode.CREDENTIAL.secretKey() : KEY);
        connection.setClientID(clientId);
        connection.start();
        return connection;
    }

    @Test
    @Order(WHILE_THERE_IS_ROOM)
    void stompOperationsWithoutPermissionAreRejected() throws IOException {
        try (var stomp = new RawStompClient("AKIDwriter")) {
            assertThat(stomp.say("SUBSCRIBE\nid:1\ndestination:orders\nreceipt:r"))
                    .startsWith("ERROR");
        }
        try (var stomp = new RawStompClient("AKIDreader")) {
            assertThat(stomp.say("SUBSCRIBE\nid:1\ndestination:orders\nreceipt:r"))
                    .matches("(?s)(RECEIPT|MESSAGE).*");
        }
        try (var stomp = new RawStompClient("AKIDreader")) {
            assertThat(stomp.say("SEND\ndestination:orders\nreceipt:r")).startsWith("ERROR");
        }
        assertThat(log.lines()).hasSize(2);
    }

    @Test
    @Order(WHILE_THERE_IS_ROOM)
    void deniedCmqCallIsLogged() {
        assertThat(call("auditor", "ClearQueue queueName=orders")).isEqualTo("4000 10461");
        assertThat(call("auditor", "ClearQueue queueName=orders")).isEqualTo("4000 10461");

        assertThat(log.lines())
                .containsExactly("WARN Operation of \"AKIDauditor\" from a CMQ client refused: the user lacks"
                        + " permission consume on address orders");
    }

    @Test
    @Order(WHILE_THERE_IS_ROOM)
    void mqttSubscriptionWithoutPermissionIsRejected() throws IOException {
        assertThat(subscribe("AKIDreader", "news/today")).isEqualTo(0);
        assertThat(subscribe("AKIDreader", "news/secret")).isEqualTo(0x80);
        assertThat(log.lines()).singleElement().asString().contains("consume on address news.secret");
        assertThat(subscribe("AKIDreader", UUID.randomUUID().toString())).isEqualTo(0x80);
    }

    /** Subscribes over MQTT and returns the return code of the SUBACK. */
    private int subscribe(String user, String topic) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.port(Port.CORE))) {
            socket.setSoTimeout(20_000);
            var connect = text("MQTT") + "\4\u00c2\0\74" + text("client-" + topic) + text(user) + text(KEY);
            var subscribe = "\0\1" + text(topic) + "\0";
            var out = socket.getOutputStream();
            out.write(("\u0010" + (char) connect.length() + connect).getBytes(ISO_8859_1));
            assertThat(socket.getInputStream().readNBytes(4)).endsWith(0);
            out.write(("\u0082" + (char) subscribe.length() + subscribe).getBytes(ISO_8859_1));
            return socket.getInputStream().readNBytes(5)[4] & 0xff;
        }
    }

    private static String text(String text) {
        return "\0" + (char) text.length() + text;
    }

    private final class RawStompClient implements AutoCloseable {
        private final Socket socket;

        RawStompClient(String login) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), node.port(Port.CORE));
            socket.setSoTimeout(20_000);
            assertThat(say("CONNECT\naccept-version:1.2\nhost:localhost\nlogin:" + login + "\npasscode:" + KEY))
                    .startsWith("CONNECTED");
        }

        /** Sends a frame and returns the response frame. */
        String say(String frame) throws IOException {
            socket.getOutputStream().write((frame + "\n\n\0").getBytes(ISO_8859_1));
            var answer = new StringBuilder();
            for (var next = socket.getInputStream().read();
                    next > 0;
                    next = socket.getInputStream().read()) {
                answer.append((char) next);
            }
            return answer.toString().strip();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private Connection connect(Jms client, String who) throws JMSException {
        var connection = client.factory(node)
                .createConnection("AKID" + who, who.equals("queues") ? TestNode.CREDENTIAL.secretKey() : KEY);
        connection.start();
        return connection;
    }

    private static void expect(boolean isAllowed, ThrowingCallable action) {
        if (isAllowed) {
            try {
                action.call();
            } catch (Throwable e) {
                throw new AssertionError(e);
            }
        } else {
            assertThatThrownBy(action).isInstanceOf(JMSSecurityException.class);
        }
    }

    /** Calls a CMQ action and returns its code, followed by the module code if the call is rejected. */
    private String call(String who, String call) {
        var words = call.split(" ", -1);
        var parameters = new HashMap<String, String>();
        Stream.of(words).skip(1).forEach(word -> {
            var equals = word.indexOf('=');
            parameters.put(word.substring(0, equals), word.substring(equals + 1));
        });
        var credential = who.equals("queues") ? TestNode.CREDENTIAL : new Credential("AKID" + who, KEY);
        try (var cmq = cmq(credential)) {
            cmq.call(words[0], parameters).join();
            return "0";
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof CmqErrorResponseException refusal)) {
                throw e;
            }
            return refusal.code() == 7000 ? "7000" : refusal.code() + " " + refusal.moduleCode();
        }
    }

    private CmqClient cmq(Credential credential) {
        return new CmqClient(
                URI.create("http://127.0.0.1:" + node.port(Port.CMQ)),
                credential,
                CmqClientSettings.DEFAULT,
                node,
                new Random(1));
    }

    private void credential(String... arguments) {
        var err = new StringWriter();
        var words = Stream.concat(
                Stream.concat(Stream.of("credential"), Stream.of(arguments)),
                Stream.of("--home", node.home().directory().toString()));
        var code = RootCommand.commandLine(new CredentialCommand(new PeerConnector(), new SecureRandom()))
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(err, true))
                .execute(words.toArray(String[]::new));
        assertThat(code).as(err.toString()).isZero();
    }
}
