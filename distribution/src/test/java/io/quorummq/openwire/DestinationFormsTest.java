/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.queues.StompTestClient;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that each form of destination that other brokers know is served or rejected. In the tables, {@code N} stands for a new
 * name, and a JMS destination begins with {@code q:} for a queue or {@code t:} for a topic.
 */
final class DestinationFormsTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    private static final Map<Client, Connection> CONNECTIONS = new EnumMap<>(Client.class);

    private final String name = "f" + UUID.randomUUID().toString().substring(0, 8);
    private final List<AutoCloseable> opened = new ArrayList<>();

    enum Client {
        CORE,
        AMQP,
        CLASSIC,
        STOMP
    }

    @BeforeAll
    static void connect() throws JMSException {
        CONNECTIONS.put(Client.CORE, NODE.core());
        CONNECTIONS.put(Client.AMQP, NODE.amqp());
        CONNECTIONS.put(Client.CLASSIC, NODE.classic("jms.watchTopicAdvisories=false"));
    }

    @AfterEach
    void closeClients() throws Exception {
        for (var client : opened) {
            client.close();
        }
    }

    @AfterAll
    static void disconnect() throws JMSException {
        for (var connection : CONNECTIONS.values()) {
            connection.close();
        }
    }

    /** An attempt that created the name would make the next one succeed. */
    @LongGroup.Clients
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            STOMP             | /temp-topic/N                      | /temp-queue/NAME
            STOMP             | /remote-temp-queue/N               | reply address
            STOMP             | /remote-temp-topic/N               | reply address
            STOMP             | /reply-queue/N                     | reply address
            STOMP             | /exchange/N/key                    | CMQ_ROUTING_KEY
            STOMP             | /amq/queue/N                       | name of the queue
            STOMP             | /dsub/N                            | durable-subscription-name
            STOMP             | queue://N                          | name of the queue
            STOMP             | topic://N                          | name of the queue
            STOMP             | temp-queue://N                     | reply address
            STOMP             | /queue/Na,/queue/Nb                | each destination
            STOMP             | /topic/Na,/queue/Nb                | each destination
            STOMP             | /temp-queue/Na,/queue/Nb           | /temp-queue/NAME
            STOMP             | /queue/N?consumer.prefetchSize=1   | options
            STOMP             | /topic/N.>                         | wildcard #
            STOMP             | /queue/Consumer.A.VirtualTopic.N   | topic VirtualTopic.N
            STOMP             | /queue/                            | empty
            STOMP             | /topic/                            | empty
            CORE AMQP CLASSIC | q:/temp-queue/N                    | reply address
            CORE AMQP CLASSIC | q:/exchanges/N/key                 | CMQ_ROUTING_KEY
            CORE AMQP CLASSIC | t:/exchange/N                      | CMQ_ROUTING_KEY
            CORE AMQP CLASSIC | q:/queues/N                        | name of the queue
            CORE AMQP CLASSIC | q:/queue/N                         | name of the queue
            CORE AMQP CLASSIC | t:/topic/N                         | name of the queue
            CORE AMQP CLASSIC | q:queue://N                        | name of the queue
            AMQP CLASSIC      | q:topic://N                        | name of the queue
            AMQP CLASSIC      | t:topic://N                        | name of the queue
            AMQP CLASSIC      | t:temp-topic://N                   | reply address
            CORE AMQP         | q:Na,Nb                            | each destination
            CORE AMQP         | t:Na,Nb                            | each destination
            CORE AMQP         | q:N.>                              | wildcard #
            CORE AMQP         | t:N.>                              | wildcard #
            CORE AMQP         | q:Consumer.A.VirtualTopic.N        | topic VirtualTopic.N
            """)
    void isRejectedInEveryUse(String clients, String destination, String advice) {
        for (var word : clients.split(" ")) {
            var client = Client.valueOf(word);
            assertRejected(() -> consume(client, destination), advice);
            assertRejected(() -> send(client, destination, "lost"), advice);
            if (destination.startsWith("q:")) {
                assertRejected(() -> sendAnonymously(client, destination), advice);
                assertRejected(() -> browse(client, destination), advice);
            }
            assertRejected(() -> consume(client, destination), advice);
        }
    }

    @LongGroup.Clients
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            STOMP             | /temp-queue/N                      | /temp-queue/NAME
            STOMP             | /queue/N.*                         | Wildcard addresses are not supported
            STOMP             | /topic/N.#                         | Wildcard addresses are not supported
            CORE AMQP CLASSIC | q:N.*                              | Wildcard addresses are not supported
            CORE AMQP CLASSIC | t:N.#                              | Wildcard addresses are not supported
            AMQP              | q:N?producer.windowSize=1          | options
            CLASSIC           | q:N.>                              | wildcard #
            CLASSIC           | t:N.>                              | wildcard #
            CLASSIC           | q:Consumer.A.VirtualTopic.N        | topic VirtualTopic.N
            CLASSIC           | q:/queues/N,Nb                     | name of the queue
            CLASSIC           | q:topic://N.*,Nb                   | Wildcard addresses are not supported
            """)
    void isNoTargetOfASend(String clients, String destination, String advice) {
        for (var client : clients.split(" ")) {
            assertRejected(() -> send(Client.valueOf(client), destination, "lost"), advice);
        }
    }

    /** The last column has the consumers that must each get the message. */
    @LongGroup.Clients
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CLASSIC | q:Na,Nb                      | CORE=q:Na AMQP=q:Nb
            CLASSIC | q:Na,topic://Nb              | CORE=q:Na AMQP=t:Nb
            CLASSIC | t:Na,queue://Nb              | STOMP=/topic/Na STOMP=/queue/Nb
            CORE    | q:Nb                         | CLASSIC=q:Na,Nb
            CORE    | t:Nb                         | CLASSIC=q:Na,topic://Nb CLASSIC=t:Na,Nb
            CORE    | q:N                          | CLASSIC=q:N?consumer.prefetchSize=1
            AMQP    | q:N                          | CORE=q:N?consumer.prefetchSize=1
            CORE    | q:N                          | AMQP=q:N?consumer.prefetchSize=1
            AMQP    | t:N.a.b                      | CLASSIC=t:N.> CORE=t:N.# AMQP=t:N.*.b STOMP=/topic/N.#
            AMQP    | q:N.a                        | CLASSIC=q:N.a STOMP=/queue/N.*
            STOMP   | /queue/N::Nq                 | AMQP=q:N::Nq
            AMQP    | q:N::Nq                      | STOMP=/queue/N::Nq
            CLASSIC | q:N::Nq                      | CORE=q:N::Nq
            AMQP    | t:N                          | AMQP=t:N::Na
            AMQP    | t:N                          | CORE=t:N::Na
            CORE    | t:N                          | STOMP=/topic/N::Na AMQP=t:N::Nb CORE=t:N::Nc CLASSIC=t:N::Nd
            STOMP   | /topic/VirtualTopic.N        | CLASSIC=q:Consumer.A.VirtualTopic.N STOMP=/topic/VirtualTopic.N::Nb
            """)
    void isServed(Client sender, String destination, String consumers) throws Exception {
        var receivers = new ArrayList<Callable<String>>();
        for (var consumer : consumers.split(" ")) {
            var parts = consumer.split("=", 2);
            receivers.add(consume(Client.valueOf(parts[0]), parts[1]));
        }

        send(sender, destination, "served");

        for (var receiver : receivers) {
            assertThat(receiver.call()).isEqualTo("served");
        }
    }

    @LongGroup.Clients
    @ParameterizedTest
    @ValueSource(
            strings = {"/temp-queue/N", "/exchange/N", "/amq/queue/N", "Na,Nb", "N.>", "Consumer.A.VirtualTopic.N"})
    void existingQueueWithSuchANameStaysReachable(String literal) throws Exception {
        ((ActiveMQSession) session(Client.CORE))
                .getCoreSession()
                .createQueue(QueueConfiguration.of(resolve(literal)).setRoutingType(RoutingType.ANYCAST));

        send(Client.STOMP, literal, "one");
        send(Client.AMQP, "q:" + literal, "two");
        send(Client.CORE, "q:" + literal, "three");

        var consumer = consume(Client.STOMP, literal);
        assertThat(List.of(consumer.call(), consumer.call(), consumer.call()))
                .containsExactlyInAnyOrder("one", "two", "three");
    }

    @ParameterizedTest
    @CsvSource({"'Nsmall,Nother', 5000", "'Nother,Nsmall', 5000", "'Nsmall,Nother', 600000"})
    void compositeSendFailsIfOneQueueRejectsIt(String list, int size) {
        try (var cmq = NODE.cmq()) {
            cmq.createQueue(name + "small", Map.of("maxMsgSize", "1024")).join();

            assertRejected(() -> send(Client.CLASSIC, "q:" + list, "x".repeat(size)), "Nsmall");

            assertThatThrownBy(() -> cmq.queueAttributes(resolve(list)).join()).hasMessageContaining("not exist");
        }
    }

    @Test
    void compositeSendStoresALargeBodyInEachQueue() throws Exception {
        var body = "x".repeat(600_000);

        send(Client.CLASSIC, "q:Na,Nb", body);

        assertThat(consume(Client.CORE, "q:Na").call().equals(body)).isTrue();
        assertThat(consume(Client.CORE, "q:Nb").call().equals(body)).isTrue();
    }

    @Test
    void rejectedCompositeConsumerHoldsNoMessages() throws Exception {
        send(Client.CORE, "q:N", "free");

        assertRejected(() -> consume(Client.CLASSIC, "q:N,/queues/N"), "name of the queue");

        assertThat(consume(Client.CORE, "q:N").call()).isEqualTo("free");
    }

    @Test
    void browsersThatWouldMissOrRemoveMessagesAreRejected() {
        assertRejected(() -> browse(Client.CLASSIC, "q:Na,Nb"), "each queue");
        assertRejected(() -> request(stomp(), "SUBSCRIBE id:1 browser:true destination:/queue/N", ""), "REST");
    }

    @ParameterizedTest
    @EnumSource(Client.class)
    void eachStompConnectionGetsTheRepliesToItsTemporaryQueue(Client responder) throws Exception {
        var requesters = List.of(stomp(), stomp());
        for (var i = 0; i < 4; i++) {
            var requester = requesters.get(i / 2);
            if (i % 2 == 0) {
                requester.confirm("SUBSCRIBE id:1 destination:/temp-queue/replies");
            }
            requester.send("reply-to:/temp-queue/replies destination:/queue/" + name, "from " + i / 2);
        }

        echo(responder, 4);

        for (var i = 0; i < 2; i++) {
            for (var reply : requesters.get(i).receive(2)) {
                assertThat(reply.getBody()).isEqualTo("from " + i);
                assertThat(reply.getHeaders()).containsEntry("destination", "/temp-queue/replies");
            }
        }
    }

    @Test
    void stompTemporaryQueueLastsAsLongAsItsConnection() throws Exception {
        var requester = stomp();
        requester.confirm("SUBSCRIBE id:1 destination:/temp-queue/own");
        requester.confirm("UNSUBSCRIBE id:1");
        requester.send("destination:/temp-queue/own", "kept");
        requester.confirm("SUBSCRIBE id:2 destination:/temp-queue/own");
        assertThat(requester.bodies(1)).containsExactly("kept");
        requester.send("reply-to:/temp-queue/own destination:/queue/" + name, "request");
        var responder = stomp();
        responder.confirm("SUBSCRIBE id:1 destination:/queue/" + name);
        var replyTo = responder.receive().getHeaders().get("reply-to");

        requester.close();

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertRejected(
                        () -> request(stomp(), "SEND destination:" + replyTo.replace(":", "\\c"), "late"),
                        "no longer"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"durable:true auto-delete:false", "persistent:true auto-delete:false", "x-queue-name:work"})
    void rabbitHeadersForALastingSubscriptionAreRejectedOnlyForTopics(String headers) throws Exception {
        assertRejected(
                () -> request(stomp(), "SUBSCRIBE id:1 destination:/topic/N " + headers, ""),
                "durable-subscription-name");

        request(stomp(), "SUBSCRIBE id:1 destination:/queue/Nq " + headers, "");
    }

    @Test
    void stompReplyAddressNeedsASubscription() {
        assertRejected(() -> request(stomp(), "SEND reply-to:/temp-queue/N destination:/queue/N", ""), "Subscribe to");
    }

    /** Temporary queues of AMQP are dynamic nodes, and its anonymous producers use the anonymous relay. */
    @LongGroup.Clients
    @ParameterizedTest
    @CsvSource({"CORE,STOMP", "AMQP,STOMP", "CLASSIC,STOMP", "AMQP,CLASSIC", "CLASSIC,AMQP", "CORE,AMQP", "AMQP,CORE"})
    void temporaryJmsDestinationsGetTheirReplies(Client requester, Client responder) throws Exception {
        var session = session(requester);
        var consumers = new ArrayList<MessageConsumer>();
        for (var replyTo : List.of(session.createTemporaryQueue(), session.createTemporaryTopic())) {
            consumers.add(session.createConsumer(replyTo));
            var request = session.createTextMessage("request");
            request.setJMSReplyTo(replyTo);
            session.createProducer(session.createQueue(name)).send(request);
        }

        echo(responder, 2);

        for (var consumer : consumers) {
            assertThat(consumer.receive(30_000)).isNotNull();
        }
    }

    private void echo(Client responder, int requests) throws Exception {
        if (responder == Client.STOMP) {
            var client = stomp();
            client.confirm("SUBSCRIBE id:1 destination:/queue/" + name);
            for (var request : client.receive(requests)) {
                client.send(
                        "destination:" + request.getHeaders().get("reply-to").replace(":", "\\c"), request.getBody());
            }
            return;
        }
        var session = session(responder);
        var consumer = session.createConsumer(session.createQueue(name));
        for (var i = 0; i < requests; i++) {
            var request = (TextMessage) consumer.receive(30_000);
            session.createProducer(null).send(request.getJMSReplyTo(), session.createTextMessage(request.getText()));
        }
    }

    private void assertRejected(Callable<?> use, String advice) {
        assertThatThrownBy(use::call).isInstanceOf(JMSException.class).hasStackTraceContaining(resolve(advice));
    }

    private String send(Client client, String destination, String body) throws Exception {
        if (client == Client.STOMP) {
            request(stomp(), "SEND destination:" + destination.replace(":", "\\c"), body);
        } else {
            var session = session(client);
            session.createProducer(destination(session, destination)).send(session.createTextMessage(body));
        }
        return body;
    }

    private Session sendAnonymously(Client client, String destination) throws JMSException {
        var session = session(client);
        session.createProducer(null).send(destination(session, destination), session.createTextMessage("lost"));
        return session;
    }

    private boolean browse(Client client, String queue) throws JMSException {
        var session = session(client);
        return session.createBrowser((Queue) destination(session, queue))
                .getEnumeration()
                .hasMoreElements();
    }

    /** Opens a consumer, and returns the function that receives its next body. */
    private Callable<String> consume(Client client, String destination) throws Exception {
        if (client == Client.STOMP) {
            var stomp = request(stomp(), "SUBSCRIBE id:1 destination:" + destination.replace(":", "\\c"), "");
            return () -> stomp.receive().getBody();
        }
        var session = session(client);
        var consumer = session.createConsumer(destination(session, destination));
        return () -> ((TextMessage) consumer.receive(30_000)).getText();
    }

    private StompTestClient request(StompTestClient client, String frame, String body) throws Exception {
        var response = client.request(resolve(frame), body);
        if (!response.getAction().equals("RECEIPT")) {
            throw new JMSException(response.getHeaders().get("message"));
        }
        return client;
    }

    private Destination destination(Session session, String form) throws JMSException {
        var actual = resolve(form.substring(2));
        return form.startsWith("q:") ? session.createQueue(actual) : session.createTopic(actual);
    }

    private String resolve(String form) {
        return form.replaceAll("(?<![A-Z_])N(?![A-Z])", name);
    }

    private Session session(Client client) throws JMSException {
        var session = CONNECTIONS.get(client).createSession(false, Session.AUTO_ACKNOWLEDGE);
        opened.add(session);
        return session;
    }

    private StompTestClient stomp() throws Exception {
        var client = new StompTestClient(NODE.port());
        opened.add(client);
        client.connect(SharedOpenWireNode.CREDENTIAL, "1.2", "");
        return client;
    }
}
