/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.console.ConsoleClient;
import io.quorummq.core.credential.SignatureMethod;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends each text that a client chooses to a node with a small heap: at its limit and at ten times that, plain and with
 * awkward content. Another client keeps sending and receiving, and the node starts again afterward. {@code
 * ClientTextTest} checks the errors.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongGroup.Limits
final class ClientTextIT {
    private static final String PLAIN = "x";
    private static final List<String> FILLERS = List.of(PLAIN, "\n", "\u0301\u0323", "%_", "#.", "*.");

    /** Clients add their own characters to some names. */
    private static final int NAME_MAX = 1_900;

    /** Marks the texts that are always wrong, such as a password. */
    private static final int SECRET_MAX = 16_000;

    /** Marks the texts that only the size of a message limits. */
    private static final int PROPERTY_MAX = 60_000;

    /** Qpid JMS holds back a frame of ten times the real limit. */
    private static final int SELECTOR_MAX = 14_000;

    /** A request takes a small fraction of this, even if it has to load classes. */
    private static final Duration CPU_TIME_MAX = Duration.ofSeconds(20);

    private static final Duration MQTT_WAIT = Duration.ofSeconds(3);
    private static final int LOG_CHARACTERS_MAX = 5_000_000;
    private static final String SENT = "sent";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService clients = Executors.newCachedThreadPool();
    private SingleNodeCluster node;

    private record Case(String name, int limit, Request request) {}

    private interface Request {
        void send(String text) throws Exception;
    }

    private interface SessionRequest {
        void send(Session session, String text) throws JMSException;
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        node = SingleNodeCluster.of(TestCluster.in(directory, "-Xmx256m"));
        node.configure("protocols=CORE,[A-Z,]+;", "protocols=CORE,AMQP,OPENWIRE,STOMP,MQTT;");
        node.start();
    }

    @AfterAll
    void stop() {
        clients.shutdownNow();
        node.close();
    }

    @Test
    @Order(1)
    void userNameCannotForgeALineOfTheLog() throws Exception {
        failToLogIn("x\nforged line", 1);

        await().atMost(TestCluster.PATIENCE).until(() -> log().contains("forged line"));
        assertThat(log().lines()).noneMatch(line -> line.startsWith("forged"));
    }

    @Test
    @Order(2)
    void failedLoginsGetASmallShareOfTheLog() throws Exception {
        failToLogIn("u".repeat(SECRET_MAX), 60);

        // The attempts can fall into two of the minutes for which the lines are counted.
        assertThat(log().lines().filter(line -> line.contains("AMQ222216")).map(String::length))
                .hasSizeBetween(1, 40)
                .allMatch(length -> length < 3_000);
    }

    private void failToLogIn(String user, int times) {
        // A factory opens one connection at a time.
        var attempt = new Case(
                "login",
                SECRET_MAX,
                text -> new ActiveMQConnectionFactory("tcp://" + node.at(Port.CORE))
                        .createConnection(text, "wrong")
                        .start());
        var attempts = Stream.generate(() -> send(attempt, user)).limit(times).toList();
        assertThat(attempts).noneMatch(CompletableFuture::join);
    }

    private String log() throws IOException {
        return Files.readString(node.home().resolve("log/quorummq.log"));
    }

    @Test
    @Order(3)
    void newInstanceWritesTheAuditLogToItsOwnFile() throws Exception {
        assertThat(rest("PUT", "/queues/audited", "{}")).isEqualTo(201);
        assertThat(rest("DELETE", "/queues/audited", "")).isEqualTo(204);

        await().atMost(TestCluster.PATIENCE)
                .untilAsserted(() -> assertThat(node.home().resolve("log/audit.log"))
                        .content()
                        .contains(id() + ": DeleteQueue queueName=audited")
                        .doesNotContain("forged"));
    }

    @Test
    @Order(4)
    void compressedOpenWireBodyIsNotInflatedBeyondAnEighthOfTheHeap() throws Exception {
        var factory = ClassicClient.at("tcp://" + node.at(Port.CORE) + "?jms.useCompression=true");
        try (var connection = factory.createConnection(id(), key())) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var producer = session.createProducer(session.createQueue("compressed"));
            var bytes = session.createBytesMessage();
            bytes.writeBytes(new byte[33 << 20]);
            var map = session.createMapMessage();
            map.setBytes("a", new byte[33 << 20]);

            assertThatThrownBy(() -> producer.send(bytes)).hasMessageContaining("allowed: up to");
            assertThatThrownBy(() -> producer.send(map)).hasMessageContaining("bytes after decompression");
        }
    }

    @Test
    @Order(5)
    void queueNameWithManyWordsIsCheapBesideManyPatterns() throws Exception {
        try (var connection = node.core()) {
            var session = connection.createSession();
            for (var i = 0; i < 100; i++) {
                session.createSharedDurableConsumer(
                                session.createTopic("w." + "a.".repeat(i) + "#.a.#.a.#.z"), "pattern" + i)
                        .close();
            }
        }
        var before = cpuTime();

        for (var last : List.of("b", "c", "d", "e", "f")) {
            assertThat(rest("PUT", "/queues/w." + "a.".repeat(498) + last, "{}"))
                    .isEqualTo(201);
        }

        assertThat(cpuTime().minus(before)).isLessThan(CPU_TIME_MAX);
    }

    @Test
    @Order(6)
    void noTextStopsOtherClientsOrTheNextStart() throws Exception {
        assertThat(rest("PUT", "/queues/" + SENT, "{}")).isEqualTo(201);
        assertThat(rest("PUT", "/topics/news", "{}")).isEqualTo(201);
        assertThat(rest("PUT", "/topics/routed", "{\"filterType\": \"routingKey\"}"))
                .isEqualTo(201);
        assertThat(rest("POST", "/queues/sent/messages", "x", "QMQ-Properties", "{\"a\": \"" + "a".repeat(999) + "\"}"))
                .isEqualTo(201);

        try (var bystander = node.core();
                var cmq = node.cmq()) {
            for (var sent : cases(cmq)) {
                sendEveryForm(sent, bystander);
            }
        }
        requireSmallScrape();
        // Every text ends with a z, so a line that begins with one was forged.
        assertThat(node.output().lines()).noneMatch(line -> line.startsWith("z"));
        assertThat(node.output()).hasSizeLessThan(LOG_CHARACTERS_MAX).doesNotContain("OutOfMemory", "StackOverflow");

        node.kill();
        node.start();
        try (var bystander = node.amqp()) {
            requireService(bystander);
        }
        requireSmallScrape();
    }

    private void sendEveryForm(Case sent, Connection bystander) throws Exception {
        var checks = new ArrayList<Runnable>();
        for (var filler : FILLERS) {
            for (var length : List.of(sent.limit(), 10 * sent.limit())) {
                var form = sent.name() + " of " + length + " characters, filler " + FILLERS.indexOf(filler);
                var before = cpuTime();
                var request = send(sent, "a" + filler.repeat((length - 2) / filler.getBytes(UTF_8).length) + "z");
                requireService(bystander);
                Runnable check = () -> {
                    assertThat(request).as(form).succeedsWithin(TestCluster.PATIENCE);
                    if (filler.equals(PLAIN) && sent.limit() != PROPERTY_MAX) {
                        assertThat(request.join()).as(form).isEqualTo(length == sent.limit() && length != SECRET_MAX);
                    }
                    assertThat(cpuTime().minus(before)).as(form).isLessThan(CPU_TIME_MAX);
                };
                // Failed logins are answered late, so they are sent together.
                if (sent.limit() == SECRET_MAX) {
                    checks.add(check);
                } else {
                    check.run();
                }
            }
        }
        checks.forEach(Runnable::run);
    }

    private CompletableFuture<Boolean> send(Case sent, String text) {
        return CompletableFuture.supplyAsync(() -> isAccepted(sent, text), clients);
    }

    private static boolean isAccepted(Case sent, String text) {
        try {
            sent.request().send(text);
            return true;
        } catch (Exception | StackOverflowError rejected) {
            // The OpenWire client compiles wildcards recursively.
            return false;
        }
    }

    private List<Case> cases(CmqClient cmq) throws Exception {
        var cases = new ArrayList<Case>();
        var core = "tcp://" + node.at(Port.CORE);
        addJms(cases, "core", new ActiveMQConnectionFactory(core));
        addJms(
                cases,
                "AMQP",
                new JmsConnectionFactory("amqp://" + node.at(Port.AMQP) + "?jms.validatePropertyNames=false"));
        addJms(cases, "OpenWire", ClassicClient.at(core));
        addStomp(cases);
        addMqtt(cases);
        addRest(cases);
        addConsole(cases);
        addCmq(cases, cmq);
        addCmqLogins(cases);
        addCmqTcp(cases);
        return cases;
    }

    private void addJms(List<Case> cases, String protocol, ConnectionFactory factory) {
        cases.add(new Case(protocol + " user", SECRET_MAX, text -> {
            try (var connection = factory.createConnection(text, "wrong")) {
                connection.start();
            }
        }));
        cases.add(new Case(protocol + " password", SECRET_MAX, text -> {
            try (var connection = factory.createConnection(id(), text)) {
                connection.start();
            }
        }));
        cases.add(new Case(protocol + " client id", NAME_MAX, text -> {
            try (var connection = factory.createConnection(id(), key())) {
                connection.setClientID(text);
                connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            }
        }));
        cases.add(new Case(
                protocol + " queue",
                NAME_MAX,
                inSession(
                        factory,
                        (session, text) -> session.createProducer(session.createQueue(text))
                                .send(session.createMessage()))));
        cases.add(new Case(
                protocol + " topic",
                NAME_MAX,
                inSession(factory, (session, text) -> session.createConsumer(session.createTopic(text)))));
        cases.add(new Case(
                protocol + " subscription",
                NAME_MAX,
                inSession(
                        factory,
                        (session, text) -> session.createDurableSubscriber(session.createTopic("news"), text))));
        cases.add(new Case(
                protocol + " selector",
                SELECTOR_MAX,
                inSession(
                        factory,
                        (session, text) ->
                                session.createConsumer(session.createQueue(SENT), "a LIKE '" + text + "z'"))));
        cases.add(new Case(protocol + " property name and group", PROPERTY_MAX, inSession(factory, (session, text) -> {
            var message = session.createMessage();
            message.setStringProperty("JMSXGroupID", text.substring(text.length() / 2));
            message.setStringProperty("a" + text.substring(text.length() / 2), "x");
            session.createProducer(session.createQueue("properties")).send(message);
        })));
    }

    private Request inSession(ConnectionFactory factory, SessionRequest request) {
        return text -> {
            try (var connection = factory.createConnection(id(), key())) {
                connection.setClientID(UUID.randomUUID().toString());
                connection.start();
                request.send(connection.createSession(false, Session.AUTO_ACKNOWLEDGE), text);
            }
        };
    }

    private void addStomp(List<Case> cases) {
        var login = "login:" + id() + "\npasscode:" + key() + "\n";
        var send = "SEND\nreceipt:1\n";
        var subscribe = "SUBSCRIBE\nreceipt:1\nid:1\n";
        cases.add(stomp("user", SECRET_MAX, "login:@\npasscode:wrong\n", send + "destination:properties\n"));
        cases.add(stomp("password", SECRET_MAX, "login:a\npasscode:@\n", send + "destination:properties\n"));
        cases.add(stomp("client id", NAME_MAX, login + "client-id:@\n", send + "destination:properties\n"));
        cases.add(stomp("destination", NAME_MAX, login, send + "destination:@\n"));
        cases.add(stomp("header", 200_000, login, send + "destination:properties\n@:x\n"));
        cases.add(stomp("transaction", NAME_MAX, login, "BEGIN\nreceipt:1\ntransaction:@\n"));
        cases.add(stomp("subscription id", NAME_MAX, login, "SUBSCRIBE\nreceipt:1\nid:@\ndestination:news\n"));
        cases.add(stomp("XPath", 1_900, login, subscribe + "destination:sent\nselector:XPATH '/a[. = \"@\"]'\n"));
        cases.add(stomp("selector", SELECTOR_MAX, login, subscribe + "destination:sent\nselector:a LIKE '@z'\n"));
    }

    /** The text replaces the at sign in the headers of the login or in the frame that follows it. */
    private Case stomp(String name, int limit, String login, String frame) {
        return new Case("STOMP " + name, limit, text -> {
            var frames = "CONNECT\naccept-version:1.2\nhost:h\n" + login + "\n\0" + frame + "\n\0";
            try (var socket = new Socket("127.0.0.1", node.port(Port.CORE))) {
                socket.setSoTimeout((int) TestCluster.PATIENCE.toMillis());
                socket.getOutputStream()
                        .write(frames.replace("@", text.replace("\n", "\\n")).getBytes(UTF_8));
                var response = new Scanner(socket.getInputStream(), UTF_8).findWithinHorizon("RECEIPT|ERROR", 0);
                requireAccepted("RECEIPT".equals(response));
            }
        });
    }

    private void addMqtt(List<Case> cases) {
        var url = "tcp://" + node.at(Port.CORE);
        cases.add(new Case(
                "MQTT client id",
                NAME_MAX,
                text -> new Mqtt5TestClient(url, text, node.credential(), null).disconnect()));
        cases.add(new Case("MQTT user", SECRET_MAX, text -> publishOverMqtt(url, text, "wrong", "a")));
        cases.add(new Case("MQTT password", SECRET_MAX, text -> publishOverMqtt(url, id(), text, "a")));
        cases.add(new Case("MQTT property name", PROPERTY_MAX, text -> publishOverMqtt(url, id(), key(), text)));
        cases.add(new Case("MQTT topic", NAME_MAX, text -> {
            var client = new Mqtt5TestClient(url, "publisher", node.credential(), null);
            try {
                client.publish(text.replace('#', '/'), "x", true);
            } finally {
                client.disconnect();
            }
        }));
    }

    private static void publishOverMqtt(String url, String user, String password, String property)
            throws MqttException {
        var options = new MqttConnectionOptions();
        options.setUserName(user);
        options.setPassword(password.getBytes(UTF_8));
        var properties = new MqttProperties();
        properties.setUserProperties(List.of(new UserProperty(property, "x")));
        var client = new MqttClient(url, UUID.randomUUID().toString(), new MemoryPersistence());
        // The client does not notice when it fails to encode a packet.
        client.setTimeToWait(MQTT_WAIT.toMillis());
        try {
            client.connect(options);
            client.publish("properties", new MqttMessage(new byte[1], 1, false, properties));
        } finally {
            client.disconnectForcibly(0, 0, false);
            client.close(true);
        }
    }

    private void addRest(List<Case> cases) {
        var messages = "/queues/properties/messages";
        cases.add(restCase("queue", 1_000, text -> rest("PUT", "/queues/" + encoded(text), "{}")));
        cases.add(restCase("search", 10_000, text -> rest("GET", "/queues?search=" + encoded(text), "")));
        cases.add(restCase(
                "selector",
                4_000,
                text -> rest("GET", "/queues/sent/messages?selector=" + encoded("a LIKE '" + text + "z'"), "")));
        cases.add(restCase(
                "property name",
                255,
                text -> rest("POST", messages, "x", "QMQ-Properties", "{" + json(text) + ": 1}")));
        cases.add(restCase(
                "subscription",
                64,
                text -> rest(
                        "PUT",
                        "/topics/news/subscriptions/" + encoded(text),
                        "{\"protocol\": \"queue\", \"endpoint\": \"properties\"}")));
        cases.add(restCase("group", 1_024, text -> rest("POST", messages, "x", "QMQ-Group-Id", encoded(text))));
        cases.add(restCase(
                "password", SECRET_MAX, text -> rest("GET", "/queues", "", "Authorization", basic("a", text))));
        cases.add(restCase("user", SECRET_MAX, text -> rest("GET", "/queues", "", "Authorization", basic(text, "a"))));
        cases.add(restCase(
                "token", SECRET_MAX, text -> rest("GET", "/queues", "", "Authorization", "Bearer " + encoded(text))));
        cases.add(restCase(
                "console login",
                SECRET_MAX,
                text -> status(
                        Port.ADMIN,
                        "POST",
                        "/console/api/LogIn",
                        "key=a&user=" + encoded(text),
                        "Content-Type",
                        "application/x-www-form-urlencoded")));
    }

    private void addConsole(List<Case> cases) throws Exception {
        var console = ConsoleClient.of(node.at(Port.ADMIN)).loggedIn(node.credential());
        cases.add(new Case(
                "console queue",
                998,
                text -> requireAccepted(console.call("CreateQueue", Map.of("queueName", text))
                        .body()
                        .contains("queueId"))));
        cases.add(new Case(
                "console search", PROPERTY_MAX, text -> console.call("DescribeQueues", Map.of("searchWord", text))));
        cases.add(new Case(
                "console selector",
                PROPERTY_MAX,
                text -> console.call(
                        "BrowseMessages", Map.of("queueName", SENT, "selector", "a LIKE '" + text + "z'"))));
        cases.add(new Case(
                "console key",
                SECRET_MAX,
                text -> requireAccepted(console.call("LogIn", Map.of("user", "nobody", "key", text))
                                .statusCode()
                        < 300)));
    }

    /** Both versions of the API report errors with status 200. */
    private void addCmqLogins(List<Case> cases) {
        var now = Long.toString(Instant.now().getEpochSecond());
        var form = "Action=ListQueue&Nonce=1&Timestamp=" + now;
        cases.add(cmqLogin("SecretId", text -> form + "&Signature=a&SecretId=" + encoded(text), text -> ""));
        cases.add(
                cmqLogin("signature", text -> form + "&SecretId=" + id() + "&Signature=" + encoded(text), text -> ""));
        var scope = "/" + LocalDate.now(ZoneOffset.UTC) + "/tdmq/tc3_request";
        var authorization = "TC3-HMAC-SHA256 Credential=%s" + scope + ", SignedHeaders=%s, Signature=%s";
        var signature = "0".repeat(64);
        cases.add(cmqLogin(
                "3.0 SecretId", text -> "{}", text -> authorization.formatted(encoded(text), "host", signature)));
        cases.add(cmqLogin(
                "3.0 signed headers",
                text -> "{}",
                text -> authorization.formatted(id(), encoded(text).replace("%", ";"), signature)));
        cases.add(
                cmqLogin("3.0 signature", text -> "{}", text -> authorization.formatted(id(), "host", encoded(text))));
        cases.add(cmqLogin(
                "3.0 member",
                text -> "{" + json(text) + ": 1}",
                text -> authorization.formatted(id(), "host", signature)));
    }

    private Case cmqLogin(String name, UnaryOperator<String> body, UnaryOperator<String> authorization) {
        var isVersion3 = name.startsWith("3.0");
        return new Case("CMQ " + name, SECRET_MAX, text -> {
            var request = HttpRequest.newBuilder(
                            URI.create("http://" + node.at(Port.CMQ) + (isVersion3 ? "/" : "/v2/index.php")))
                    .POST(HttpRequest.BodyPublishers.ofString(body.apply(text)));
            if (isVersion3) {
                request.headers("X-TC-Action", "DescribeCmqQueues", "X-TC-Version", "2020-02-17")
                        .header("X-TC-Timestamp", Long.toString(Instant.now().getEpochSecond()))
                        .header("Content-Type", "application/json")
                        .header("Authorization", authorization.apply(text));
            }
            requireAccepted(http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body()
                    .contains("otalCount"));
        });
    }

    private void addCmqTcp(List<Case> cases) {
        var signature = Base64.getEncoder().encodeToString(SignatureMethod.HMAC_SHA1.mac(key().getBytes(UTF_8), id()));
        cases.add(new Case("CMQ TCP SecretId", SECRET_MAX, text -> sendOverTcp(text, signature, SENT)));
        cases.add(new Case("CMQ TCP signature", SECRET_MAX, text -> sendOverTcp(id(), text, SENT)));
        // The row for CreateQueue has created the plain one.
        cases.add(new Case("CMQ TCP queue", 999, text -> sendOverTcp(id(), signature, text)));
    }

    /** Logs in and sends a message. Each string holds bytes in the encoding of Protocol Buffers. */
    private void sendOverTcp(String secretId, String signature, String queue) throws IOException {
        var login = "\10\1\20\374\7" + field("\272\14", field("\12", utf8(secretId)) + field("\22", utf8(signature)));
        var send = "\10\2\20\375\7" + field("\302\14", field("\12", utf8(queue)) + field("\22", "x"));
        try (var socket = new Socket("127.0.0.1", node.port(Port.CMQ))) {
            socket.setSoTimeout((int) TestCluster.PATIENCE.toMillis());
            var in = new DataInputStream(socket.getInputStream());
            for (var message : List.of(login, send)) {
                var frame = ByteBuffer.allocate(6 + message.length()).order(ByteOrder.LITTLE_ENDIAN);
                socket.getOutputStream()
                        .write(frame.putShort((short) 0)
                                .putInt(frame.capacity())
                                .put(message.getBytes(ISO_8859_1))
                                .array());
                in.readShort();
                requireAccepted(new String(in.readNBytes(Integer.reverseBytes(in.readInt()) - 6), ISO_8859_1)
                        .contains("\30\0"));
            }
        }
    }

    private static String field(String key, String value) {
        var field = new StringBuilder(key);
        var length = value.length();
        for (; length > 127; length >>= 7) {
            field.append((char) ((length & 127) | 128));
        }
        return field.append((char) length).append(value).toString();
    }

    private static String utf8(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    private static String json(String text) {
        return text.chars()
                .mapToObj(c -> c < ' ' || c > '~' ? "\\u%04x".formatted(c) : Character.toString(c))
                .collect(Collectors.joining("", "\"", "\""));
    }

    private static Case restCase(String name, int limit, Function<String, Integer> status) {
        return new Case("HTTP " + name, limit, text -> requireAccepted(status.apply(text) < 300));
    }

    private static void addCmq(List<Case> cases, CmqClient cmq) {
        cases.add(cmqCase(cmq, "CreateQueue", "queueName", 999, Map.of()));
        cases.add(cmqCase(cmq, "DeleteMessage", "receiptHandle", SECRET_MAX, Map.of("queueName", SENT)));
        cases.add(
                cmqCase(cmq, "SendMessage", "correlationId", 1_024, Map.of("queueName", "properties", "msgBody", "x")));
        cases.add(cmqCase(cmq, "PublishMessage", "msgTag.1", 16, Map.of("topicName", "news", "msgBody", "x")));
        cases.add(cmqCase(
                cmq,
                "Subscribe",
                "bindingKey.1",
                64,
                Map.of(
                        "topicName",
                        "routed",
                        "subscriptionName",
                        "all",
                        "protocol",
                        "queue",
                        "endpoint",
                        "properties")));
        cases.add(cmqCase(cmq, "PublishMessage", "routingKey", 64, Map.of("topicName", "routed", "msgBody", "x")));
    }

    private static Case cmqCase(CmqClient cmq, String action, String parameter, int limit, Map<String, String> others) {
        return new Case("CMQ " + parameter, limit, text -> {
            var parameters = new HashMap<>(others);
            parameters.put(parameter, text);
            cmq.callAndWait(action, parameters);
        });
    }

    private int rest(String method, String path, String body, String... headers) {
        var hasLogin = headers.length > 0 && headers[0].equals("Authorization");
        var login = hasLogin ? Stream.<String>of() : Stream.of("Authorization", basic(id(), key()));
        return status(
                Port.CMQ,
                method,
                "/api/v1" + path,
                body,
                Stream.concat(login, Stream.of(headers)).toArray(String[]::new));
    }

    private int status(Port port, String method, String path, String body, String... headers) {
        var request = HttpRequest.newBuilder(URI.create("http://" + node.at(port) + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .headers(headers);
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding())
                .join()
                .statusCode();
    }

    private static void requireService(Connection bystander) throws JMSException {
        try (var session = bystander.createSession()) {
            var queue = session.createQueue("bystander");
            session.createProducer(queue).send(session.createTextMessage("served"));
            assertThat(session.createConsumer(queue).receive(TestCluster.PATIENCE.toMillis()))
                    .isNotNull();
        }
    }

    private void requireSmallScrape() throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://" + node.at(Port.ADMIN) + "/metrics"));
        assertThat(http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                        .body()
                        .length)
                .isBetween(1_000, 10_000_000);
    }

    private Duration cpuTime() {
        return ProcessHandle.of(node.pid())
                .orElseThrow()
                .info()
                .totalCpuDuration()
                .orElseThrow();
    }

    private static void requireAccepted(boolean isAccepted) throws IOException {
        if (!isAccepted) {
            throw new IOException("rejected");
        }
    }

    private static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    private String id() {
        return node.credential().secretId();
    }

    private String key() {
        return node.credential().secretKey();
    }
}
