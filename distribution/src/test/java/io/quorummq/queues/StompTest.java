/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.queues.StompTestClient.ackHeaders;
import static io.quorummq.queues.StompTestClient.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.activemq.transport.stomp.StompFrame;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that STOMP clients never lose messages silently. The node uses the {@code broker.xml} of a new instance
 * directory.
 */
final class StompTest {
    private static SharedTenantNode shared;
    private static SharedTenantNode.User user;

    private final List<StompTestClient> clients = new ArrayList<>();
    private final String name = "s" + UUID.randomUUID().toString().substring(0, 8);
    private final String queue = "destination:/queue/" + name;
    private final String topic = "destination:/topic/" + name;

    /** Starts the node. The AMQP port represents an acceptor without {@code stompPrefixes}. */
    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        shared = new SharedTenantNode(directory, xml -> xml.replace("protocols=AMQP;", "protocols=AMQP,STOMP;"));
        user = shared.user("default", "");
    }

    @AfterEach
    void closeClients() throws Exception {
        for (var client : clients) {
            client.close();
        }
        shared.closeClients();
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    private StompTestClient open(Port port) throws IOException {
        var client = new StompTestClient(shared.node.port(port));
        clients.add(client);
        return client;
    }

    private StompTestClient connect(Port port, SharedTenantNode.User as, String version) throws Exception {
        var client = open(port);
        assertThat(client.connect(as.id, version, "client-id:" + name + "app").getAction())
                .isEqualTo("CONNECTED");
        return client;
    }

    private StompTestClient connect() throws Exception {
        return connect(Port.CORE, user, "1.2");
    }

    private StompTestClient subscribed(String headers) throws Exception {
        var client = connect();
        client.confirm("SUBSCRIBE id:1 " + headers);
        return client;
    }

    /** Sends an end marker to a queue that has no other consumers, and receives all messages before that marker. */
    private List<String> drain(String destination) throws Exception {
        var client = subscribed(destination);
        client.send(destination, "end");
        var bodies = new ArrayList<String>();
        for (var message = client.receive(); !message.getBody().equals("end"); message = client.receive()) {
            bodies.add(message.getBody());
        }
        return bodies;
    }

    private static void assertError(StompFrame frame, String text) {
        assertThat(frame.getAction()).isEqualTo("ERROR");
        assertThat(frame.getHeaders().get("message") + frame.getBody()).contains(text);
    }

    @ParameterizedTest
    @CsvSource({"client, c", "client-individual, a c"})
    void ackScopeDependsOnAckMode(String mode, String left) throws Exception {
        var client = subscribed(queue + " ack:" + mode);
        client.send(queue, "a", "b", "c");

        client.confirm("ACK" + ackHeaders(client.receive(3).get(1)));
        client.confirm("UNSUBSCRIBE id:1");

        assertThat(drain(queue)).containsExactly(left.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"1.2, client, a b", "1.2, client-individual, b", "1.1, client-individual, b"})
    void nackRedeliversMessage(String version, String mode, String redelivered) throws Exception {
        var client = connect(Port.CORE, user, version);
        client.confirm("SUBSCRIBE id:1 ack:" + mode + " " + queue);
        client.send(queue, "a", "b", "c");

        client.confirm("NACK" + ackHeaders(client.receive(3).get(1)));

        for (var body : redelivered.split(" ", -1)) {
            var message = client.receive();
            assertThat(message.getBody()).isEqualTo(body);
            assertThat(message.getHeaders()).containsEntry("redelivered", "true");
        }
        client.confirm("UNSUBSCRIBE id:1");
        assertThat(drain(queue)).containsExactly("a", "b", "c");
    }

    @Test
    void unacknowledgedMessagesAreFlaggedAfterUnsubscribing() throws Exception {
        var client = connect(Port.CORE, user, "1.2");
        client.confirm("SUBSCRIBE id:1 ack:client " + queue);
        client.send(queue, "a", "b");
        assertThat(client.receive(2))
                .allSatisfy(message -> assertThat(message.getHeaders()).containsEntry("redelivered", "false"));

        client.confirm("UNSUBSCRIBE id:1");

        assertThat(subscribed(queue).receive(2))
                .allSatisfy(message -> assertThat(message.getHeaders()).containsEntry("redelivered", "true"));
    }

    /** Runs with and without {@code rewindSeconds}, which causes the messages to be paged. */
    @ParameterizedTest
    @ValueSource(ints = {0, 600})
    void messageNackedTooOftenIsDeadLettered(int rewindSeconds) throws Exception {
        user.call("CreateQueue queueName=" + name + "-dead");
        user.call(
                "CreateQueue queueName=%1$s deadLetterQueueName=%1$s-dead policy=0 maxReceiveCount=3 rewindSeconds=%2$d"
                        .formatted(name, rewindSeconds));
        var client = subscribed(queue + " ack:client-individual consumer-window-size:0");
        client.send(queue, "poison");

        for (var attempt = 0; attempt < 3; attempt++) {
            client.confirm("NACK" + ackHeaders(client.receive()));
        }

        assertThat(subscribed(queue + "-dead").bodies(1)).containsExactly("poison");
    }

    @ParameterizedTest
    @CsvSource({
        "ACK, ABORT, input, ''",
        "ACK, COMMIT, '', output",
        "NACK, ABORT, input, ''",
        "NACK, COMMIT, input, output"
    })
    void transactionCoversSendsAcksAndNacks(String settle, String end, String input, String output) throws Exception {
        var client = subscribed(queue + " ack:client-individual");
        client.send(queue, "input");
        client.confirm("BEGIN transaction:t");
        client.confirm(settle + " transaction:t" + ackHeaders(client.receive()));
        client.send(queue + "-out transaction:t", "output");

        client.confirm(end + " transaction:t");

        if (!input.isEmpty()) {
            assertThat(client.bodies(1)).containsExactly(input);
        }
        client.confirm("UNSUBSCRIBE id:1");
        assertThat(String.join("", drain(queue))).isEqualTo(input);
        assertThat(String.join("", drain(queue + "-out"))).isEqualTo(output);
    }

    @Test
    void transactionCanAckBeyondWindowAndRollsBackOnDisconnect() throws Exception {
        var client = subscribed(queue + " ack:client consumer-window-size:0");
        client.send(queue, "a", "b", "c");
        client.confirm("BEGIN transaction:t");
        for (var i = 0; i < 3; i++) {
            client.confirm("ACK transaction:t" + ackHeaders(client.receive()));
        }

        client.close();

        assertThat(subscribed(queue).bodies(3)).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void ackThatNamesAnotherSubscriptionIsRejected() throws Exception {
        var client = connect(Port.CORE, user, "1.1");
        client.confirm("SUBSCRIBE id:1 ack:client " + queue);
        client.send(queue, "kept");
        var headers = ackHeaders(client.receive()).replace("subscription:1", "subscription:2");

        assertError(client.request("ACK" + headers, ""), "was not sent to the subscription '2'");

        client.confirm("UNSUBSCRIBE id:1");
        assertThat(drain(queue)).containsExactly("kept");
    }

    @Test
    void sendInUnknownTransactionIsRejected() throws Exception {
        assertError(connect().request("SEND transaction:typo " + queue, "x"), "Transaction typo is not open");
    }

    /** Covers both versions, because 1.2 closes the connection after an error and 1.1 does not. */
    @ParameterizedTest
    @ValueSource(strings = {"1.1", "1.2"})
    void transactionWithRejectedFrameStoresNothing(String version) throws Exception {
        var client = connect(Port.CORE, user, version);

        client.writeRaw(
                frame("BEGIN transaction:t", ""),
                frame("SEND transaction:t " + queue, "first"),
                frame("SEND transaction:t priority:high " + queue, "second"),
                frame("COMMIT transaction:t receipt:c", ""));

        assertError(client.response(), "Error handling send");
        if (version.equals("1.1")) {
            assertError(client.response(), "rolled back");
        }
        assertThat(drain(queue)).isEmpty();
    }

    @Test
    void receiptsArriveInOrderAndConfirmedFramesSurviveRestart() throws Exception {
        var subscriber = subscribed(topic + " durable-subscription-name:news");
        subscriber.confirm("UNSUBSCRIBE id:1");
        var consumer = subscribed(queue + "-in ack:client-individual");
        consumer.send(queue + "-in", "acked", "uncommitted", "nacked", "unsettled");
        var received = consumer.receive(4);
        consumer.confirm("BEGIN transaction:open");
        consumer.confirm("ACK" + ackHeaders(received.get(0)));
        consumer.confirm("ACK transaction:open" + ackHeaders(received.get(1)));
        consumer.confirm("NACK" + ackHeaders(received.get(2)));
        var producer = connect();

        producer.writeRaw(
                frame("SEND receipt:0 " + queue, "plain"),
                frame("BEGIN receipt:1 transaction:t", ""),
                frame("SEND receipt:2 transaction:t " + queue, "transacted"),
                frame("COMMIT receipt:3 transaction:t", ""),
                frame("SEND " + topic, "published"),
                frame("DISCONNECT receipt:4", ""));

        for (var receipt = 0; receipt <= 4; receipt++) {
            assertThat(producer.response().getHeaders()).containsEntry("receipt-id", Integer.toString(receipt));
        }
        shared.node.restartAfter(Duration.ZERO);
        assertThat(drain(queue)).containsExactly("plain", "transacted");
        assertThat(drain(queue + "-in")).containsExactly("uncommitted", "nacked", "unsettled");
        assertThat(subscribed(topic + " durable-subscription-name:news").bodies(1))
                .containsExactly("published");
    }

    @Test
    void prefetchWindowDoesNotStallAutoAckSubscription() throws Exception {
        var client = subscribed(queue + " activemq.prefetchSize:1");

        client.send(queue, "a", "b");

        assertThat(client.bodies(2)).containsExactly("a", "b");
    }

    @Test
    void withoutPrefixesEverySubscriberOfATopicGetsEveryMessage() throws Exception {
        var client = connect(Port.AMQP, user, "1.2");
        var bare = "destination:" + name;
        client.confirm("SUBSCRIBE id:1 subscription-type:MULTICAST " + bare);
        client.confirm("SUBSCRIBE id:2 subscription-type:MULTICAST durable-subscription-name:d " + bare);
        client.confirm("SUBSCRIBE id:3 " + bare);

        client.send(bare + " destination-type:MULTICAST", "typed");
        client.send(bare, "untyped");

        assertThat(client.receive(6))
                .map(message -> message.getHeaders().get("subscription") + message.getBody())
                .containsExactlyInAnyOrder("1typed", "2typed", "3typed", "1untyped", "2untyped", "3untyped");
    }

    @Test
    void prefixesNeedNoOption() throws Exception {
        var jms = user.session(SharedTenantNode.Jms.AMQP);
        var worker = jms.createConsumer(jms.createQueue(name));
        var subscriber = jms.createConsumer(jms.createTopic(name + "-news"));

        var client = connect(Port.AMQP, user, "1.2");
        client.send(queue, "work");
        client.send(topic + "-news", "news");

        assertThat(SharedTenantNode.text(worker)).isEqualTo("work");
        assertThat(SharedTenantNode.text(subscriber)).isEqualTo("news");
    }

    @Test
    void storedQueueWhoseNameBeginsWithAPrefixKeepsItsClients() throws Exception {
        var jms = user.session(SharedTenantNode.Jms.AMQP);
        shared.node.command("queue create /topic/" + name);
        jms.createProducer(jms.createQueue("/topic/" + name)).send(jms.createTextMessage("stored"));

        var client = connect(Port.AMQP, user, "1.2");
        client.send(topic, "sent");
        client.confirm("SUBSCRIBE id:1 " + topic);

        assertThat(client.receive(2))
                .allSatisfy(frame -> assertThat(frame.getHeaders()).containsEntry("destination", "/topic/" + name))
                .map(StompFrame::getBody)
                .containsExactly("stored", "sent");
    }

    @Test
    void optionMakesAPrefixApplyEvenIfAStoredNameBeginsWithIt() throws Exception {
        var jms = user.session(SharedTenantNode.Jms.AMQP);
        shared.node.command("queue create /queue/" + name);
        var literal = jms.createConsumer(jms.createQueue("/queue/" + name));
        var plain = jms.createConsumer(jms.createQueue(name));

        connect(Port.AMQP, user, "1.2").send(queue, "without prefixes");
        connect().send(queue, "with prefixes");

        assertThat(SharedTenantNode.text(literal)).isEqualTo("without prefixes");
        assertThat(SharedTenantNode.text(plain)).isEqualTo("with prefixes");
    }

    @Test
    void queueAndTopicWithSameNameStaySeparate() throws Exception {
        var worker = subscribed(queue);
        var one = subscribed(topic);
        var two = subscribed(topic + " selector:n='2' no-local:true");

        two.send(topic + " n:2", "own");
        worker.send(queue, "work");
        worker.send(topic + " n:1", "first");
        worker.send(topic + " n:2", "second");

        assertThat(worker.bodies(1)).containsExactly("work");
        assertThat(one.bodies(3)).containsExactly("own", "first", "second");
        assertThat(two.bodies(1)).containsExactly("second");
        one.confirm("UNSUBSCRIBE id:1");
        two.confirm("UNSUBSCRIBE id:1");
        assertThat(user.outcome("PublishMessage msgBody=x topicName=" + name)).isNotEqualTo("ok");
    }

    @Test
    void tenantCanResumeAndDeleteDurableSubscription() throws Exception {
        var tenant = shared.tenant("");
        var news = "destination:/topic/" + tenant.address("news");
        var subscribe = "SUBSCRIBE id:1 durable-subscription-name:d " + news;
        var client = connect(Port.CORE, tenant, "1.2");
        client.confirm(subscribe);
        client.confirm("UNSUBSCRIBE id:1");
        client.send(news, "kept");

        client.confirm(subscribe + " ack:client");
        assertThat(client.bodies(1)).containsExactly("kept");
        client.confirm("UNSUBSCRIBE id:1 durable-subscription-name:d");

        client.confirm(subscribe);
        client.send(news, "new");
        assertThat(client.bodies(1)).containsExactly("new");
    }

    @ParameterizedTest
    @CsvSource({
        "selector:n=1, the selector \"n=1\"",
        "no-local:true selector:n=1, (n=1) AND",
        "no-local:false, no selector"
    })
    void durableSubscriptionRejectsAnotherSelector(String first, String shown) throws Exception {
        var subscribe = "SUBSCRIBE id:1 durable-subscription-name:d " + topic + " ";
        var client = connect();
        client.confirm(subscribe + first);
        client.confirm("UNSUBSCRIBE id:1");

        var error = client.request(subscribe + "selector:n=2", "");

        assertError(error, shown);
        assertError(error, "instead of \"n=2\". Unsubscribe it first");
    }

    @ParameterizedTest
    @CsvSource({"selector:(JMSType='a')", "no-local:true selector:JMSType='a'", "ack:auto"})
    void durableSubscriptionIsResumedWithAnotherSpellingOrWithoutSelector(String second) throws Exception {
        var subscribe = "SUBSCRIBE id:1 durable-subscription-name:d " + topic + " ";
        var client = connect();
        client.confirm(subscribe + "selector:JMSType='a'");
        client.confirm("UNSUBSCRIBE id:1");
        client.send(topic + " type:b", "other");
        client.send(topic + " type:a", "kept");

        client.confirm(subscribe + second);

        assertThat(client.bodies(1)).containsExactly("kept");
    }

    @Test
    void durableSubscriptionStoredAsAnycastIsRepaired() throws Exception {
        var stored = "destination:/queue/%1$s\\c\\c%1$sapp.d".formatted(name);
        var client = subscribed(stored + " ack:client");
        client.send(stored, "stored");
        client.receive();
        client.confirm("UNSUBSCRIBE id:1");

        client.confirm("SUBSCRIBE id:1 durable-subscription-name:d " + topic);
        client.send(topic, "published");

        assertThat(client.bodies(2)).containsExactly("stored", "published");
    }

    @Test
    void unsubscribeDoesNotDeleteQueueWithSameName() throws Exception {
        var client = connect();
        client.send(queue + "app.orders", "order");

        assertError(client.request("UNSUBSCRIBE durable-subscription-name:orders", ""), "is a queue");

        assertThat(drain(queue + "app.orders")).containsExactly("order");
    }

    @Test
    void jmsServiceRepliesToStompRequest() throws Exception {
        var client = subscribed(queue + "-replies");
        client.send(queue + " reply-to:/queue/" + name + "-replies", "question");

        var jms = user.session(SharedTenantNode.Jms.CORE);
        var request = jms.createConsumer(jms.createQueue(name)).receive(SharedTenantNode.PATIENCE);
        var answer = jms.createTextMessage("answer");
        answer.setJMSReplyTo(jms.createTopic("news"));
        jms.createProducer(request.getJMSReplyTo()).send(answer);

        assertThat(client.receive().getHeaders())
                .containsEntry("destination", "/queue/" + name + "-replies")
                .containsEntry("reply-to", "/topic/news");
    }

    @Test
    void bodiesAndHeadersOfOtherProtocolsAreReadable() throws Exception {
        user.call("CreateQueue queueName=" + name);
        user.call("CreateTopic topicName=" + name + "-t");
        user.call("Subscribe topicName=%1$s-t subscriptionName=s protocol=queue endpoint=%1$s".formatted(name));
        user.call("PublishMessage msgBody=copy topicName=" + name + "-t");
        var jms = user.session(SharedTenantNode.Jms.CORE);
        var map = jms.createMapMessage();
        map.setInt("count", 1);
        map.setJMSCorrelationIDAsBytes(new byte[] {1, 2, 3});
        jms.createProducer(jms.createQueue(name)).send(map);

        var received = subscribed(queue).receive(2);

        assertThat(received).map(StompFrame::getBody).containsExactly("copy", "{\"count\":1}");
        assertThat(received.get(0).getHeaders().toString()).doesNotContain("QMQ", "[B@");
        assertThat(received.get(1).getHeaders()).containsEntry("correlation-id", "AQID");
    }

    @Test
    void largeMessageIsStored() throws Exception {
        var body = "0123456789".repeat(2_000_000);
        var client = connect();

        client.send(queue + " content-length:" + body.length(), body);

        assertThat(subscribed(queue).receive().getBody().equals(body)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"2000000000", "2147483647", "1 content-length:2147483647", "-5", "many"})
    void invalidContentLengthIsRejectedImmediately(String length) throws Exception {
        assertError(connect().request("SEND " + queue + " content-length:" + length, "x"), "A frame may have up to");

        var anonymous = open(Port.CORE);
        anonymous.writeRaw(frame("CONNECT content-length:" + length, "x").replace("\n", "\r\n"));
        assertError(anonymous.response(), "A frame may have up to");
    }

    @Test
    void oversizedTransactionIdSelectorOrHeaderGetsAnError() throws Exception {
        assertError(connect().request("BEGIN transaction:" + "t".repeat(3_000), ""), "name-length-max=2048");

        var nested = "(".repeat(201) + "a=1" + ")".repeat(201);
        assertError(connect().request("SUBSCRIBE id:1 " + queue + " selector:" + nested, ""), "nested too deeply");

        var client = connect();
        client.writeRaw("SEND\nnote:" + "x".repeat(1 << 20));
        assertError(client.response(), "The headers are too large");
    }

    @Test
    void firstHeaderWithoutColonGetsAnError() throws Exception {
        assertError(connect().request("SEND colonless " + queue, "x"), "a name, a colon and a value");
    }

    @Test
    void misplacedCarriageReturnGetsAnError() throws Exception {
        assertError(connect().request("SEND a:b\r\r " + queue, "x"), "two consecutive CRs");
    }

    @Test
    void tenantCannotSendToAnEmptyQueueName() throws Exception {
        var tenant = shared.tenant("");

        assertError(
                connect(Port.CORE, tenant, "1.2").request("SEND destination:/queue/" + tenant.tenant + ".q\\c\\c", "x"),
                "AMQ229216");
    }

    @Test
    void tenantAtConnectionLimitGetsErrorNamingTheLimit() throws Exception {
        var tenant = shared.tenant("maxConnections=1");
        connect(Port.CORE, tenant, "1.2");

        var response = open(Port.CORE).connect(tenant.id, "1.2", "");

        assertThat(response.getAction()).isEqualTo("ERROR");
        assertThat(response.getHeaders().get("message")).contains("maxConnections=1");
    }
}
