/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends each text that a client chooses to a node with a small heap: at its limit and at ten times that, plain and with
 * awkward content. Another client keeps sending and receiving, and the node starts again afterward. {@code
 * ClientTextTest} checks the errors.
 */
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
    private static final int SELECTOR_MAX = 10_000;

    /** A request takes a small fraction of this, even if it has to load classes. */
    private static final Duration CPU_TIME_MAX = Duration.ofSeconds(20);

    private static final int LOG_CHARACTERS_MAX = 5_000_000;
    private static final String SENT = "sent";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private SingleNodeCluster node;

    private record Case(String name, int limit, Request request) {}

    private interface Request {
        void send(String text) throws Exception;
    }

    private interface SessionRequest {
        void send(Session session, String text) throws JMSException;
    }

    @Test
    void noTextStopsOtherClientsOrTheNextStart(@TempDir Path directory) throws Exception {
        try (var created = SingleNodeCluster.of(TestCluster.in(directory, "-Xmx256m"))) {
            node = created;
            node.configure("protocols=CORE,[A-Z,]+;", "protocols=CORE,AMQP,OPENWIRE,STOMP,MQTT;");
            node.start();
            assertThat(rest("PUT", "/queues/" + SENT, "{}")).isEqualTo(201);
            assertThat(rest("PUT", "/topics/news", "{}")).isEqualTo(201);
            assertThat(rest("PUT", "/topics/routed", "{\"filterType\": \"routingKey\"}"))
                    .isEqualTo(201);
            assertThat(rest(
                            "POST",
                            "/queues/sent/messages",
                            "x",
                            "QMQ-Properties",
                            "{\"a\": \"" + "a".repeat(999) + "\"}"))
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
            assertThat(node.output())
                    .hasSizeLessThan(LOG_CHARACTERS_MAX)
                    .doesNotContain("OutOfMemory", "StackOverflow");

            node.kill();
            node.start();
            try (var bystander = node.amqp()) {
                requireService(bystander);
            }
            requireSmallScrape();
        }
    }

    private void sendEveryForm(Case sent, Connection bystander) throws Exception {
        for (var filler : FILLERS) {
            for (var length : List.of(sent.limit(), 10 * sent.limit())) {
                var form = sent.name() + " of " + length + " characters, filler " + FILLERS.indexOf(filler);
                var before = cpuTime();
                var request = CompletableFuture.supplyAsync(() ->
                        isAccepted(sent, "a" + filler.repeat((length - 2) / filler.getBytes(UTF_8).length) + "z"));
                requireService(bystander);
                assertThat(request).as(form).succeedsWithin(TestCluster.PATIENCE);
                if (filler.equals(PLAIN) && sent.limit() != PROPERTY_MAX) {
                    assertThat(request.join()).as(form).isEqualTo(length == sent.limit() && length != SECRET_MAX);
                }
                assertThat(cpuTime().minus(before)).as(form).isLessThan(CPU_TIME_MAX);
            }
        }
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

    private List<Case> cases(CmqClient cmq) {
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
        addCmq(cases, cmq);
        return cases;
    }

    private void addJms(List<Case> cases, String protocol, ConnectionFactory factory) {
        cases.add(new Case(protocol + " user", SECRET_MAX, text -> {
            try (var connection = factory.createConnection(text, "wrong")) {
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
        cases.add(new Case("MQTT topic", NAME_MAX, text -> {
            var client = new Mqtt5TestClient(url, "publisher", node.credential(), null);
            try {
                client.publish(text.replace('#', '/'), "x", true);
            } finally {
                client.disconnect();
            }
        }));
    }

    private void addRest(List<Case> cases) {
        var messages = "/queues/properties/messages";
        cases.add(restCase("queue", 1_000, text -> rest("PUT", "/queues/" + encoded(text), "{}")));
        cases.add(restCase("search", 10_000, text -> rest("GET", "/queues?search=" + encoded(text), "")));
        cases.add(restCase(
                "selector",
                4_000,
                text -> rest("GET", "/queues/sent/messages?selector=" + encoded("a LIKE '" + text + "z'"), "")));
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
