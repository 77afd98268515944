/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.queues.MessageClient.PROPERTY;
import static io.quorummq.queues.SharedTenantNode.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.queues.MessageClient.Bytes;
import io.quorummq.queues.SharedTenantNode.Jms;
import io.quorummq.queues.SharedTenantNode.User;
import jakarta.jms.Session;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.eclipse.paho.mqttv5.client.IMqttMessageListener;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the header fields and properties of a message pass between all protocols and through all features. */
final class MessageFieldsTest extends SharedNodeTestBase {
    private static final String TRACEPARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    /** A text message with every field and every type of property. */
    private static final Map<String, Object> COMPLETE = Map.ofEntries(
            Map.entry("msgBody", "{\"grüße\": \"世界😀\"}"),
            Map.entry("correlationId", "order:4711/ü"),
            Map.entry("replyTo", "replies"),
            Map.entry("replyToType", "queue"),
            Map.entry("msgType", "OrderPlaced"),
            Map.entry("priority", 7),
            Map.entry("ttlSeconds", MessageClient.TTL_SECONDS),
            Map.entry("groupId", "customer-7"),
            Map.entry("contentType", "application/json"),
            Map.entry("traceparent", TRACEPARENT),
            Map.entry("tracestate", "congo=t61rcWkgMzE,rojo=00f067aa0ba902b7"),
            Map.entry(PROPERTY + "aString", "north: \"süd\"\n世"),
            Map.entry(PROPERTY + "digits", "42"),
            Map.entry(PROPERTY + "aBoolean", true),
            Map.entry(PROPERTY + "aByte", Byte.MIN_VALUE),
            Map.entry(PROPERTY + "aShort", Short.MAX_VALUE),
            Map.entry(PROPERTY + "anInt", Integer.MIN_VALUE),
            Map.entry(PROPERTY + "aLong", Long.MAX_VALUE),
            Map.entry(PROPERTY + "smallLong", 3L),
            Map.entry(PROPERTY + "aFloat", 0.1f),
            Map.entry(PROPERTY + "infiniteFloat", Float.NEGATIVE_INFINITY),
            Map.entry(PROPERTY + "aDouble", 0.1 + 0.2),
            Map.entry(PROPERTY + "wholeDouble", 2.0),
            Map.entry(PROPERTY + "notANumber", Double.NaN),
            Map.entry(PROPERTY + "bytes", new Bytes("00FF10")));

    private static final Map<String, Object> BINARY = Map.of(
            "msgBody", new Bytes("FF00C3280A"),
            "contentType", "image/png",
            "replyTo", "events",
            "replyToType", "topic",
            "priority", 0);

    private static final Map<String, Object> PLAIN = Map.of("msgBody", "only a body");
    private static final Map<String, Object> NOTHING = Map.of();

    private User user;
    private CmqMessageClient cmq;

    @BeforeAll
    void createTenant() {
        user = shared.tenant("");
        cmq = new CmqMessageClient(shared.node.cmq(new Credential(user.id, SharedTenantNode.KEY)));
        createQueues("replies", "untouched");
    }

    @AfterAll
    void closeClient() {
        cmq.cmq().close();
    }

    @Test
    void everyFieldPassesFromEveryProtocolToEveryProtocol() throws Exception {
        var softly = new SoftAssertions();
        try (var stomp = new StompMessageClient(user, shared.node.port(Port.CORE))) {
            var clients = new LinkedHashMap<String, MessageClient>(Map.of("CMQ", cmq, "STOMP", stomp));
            clients.put("REST", new RestMessageClient(user, shared.node.port(Port.CMQ)));
            for (var library : Jms.values()) {
                clients.put(library.name(), new JmsMessageClient(user, library));
            }
            createQueues("matrix");
            for (var from : clients.entrySet()) {
                for (var to : clients.entrySet()) {
                    for (var message : List.of(COMPLETE, BINARY, PLAIN)) {
                        from.getValue().send("matrix", message);

                        softly.assertThat(to.getValue().receive("matrix"))
                                .as("from %s to %s", from.getKey(), to.getKey())
                                .containsExactlyInAnyOrderEntriesOf(
                                        to.getValue().asReceived(from.getValue().asSent(message)));
                    }
                }
            }
        }
        softly.assertAll();
    }

    @Test
    void messageWithOnlyABodyHasNoFurtherMembers() throws Exception {
        createQueues("plain");
        cmq.send("plain", PLAIN);
        new JmsMessageClient(user, Jms.CORE).send("plain", PLAIN);

        for (var message : List.of(cmq.take("plain"), cmq.take("plain"))) {
            assertThat(message.members().keySet())
                    .isSubsetOf(("code message codeDesc requestId clientRequestId msgBody msgId receiptHandle"
                                    + " enqueueTime firstDequeueTime nextVisibleTime dequeueCount")
                            .split(" "));
        }
    }

    @ParameterizedTest
    @EnumSource
    void binaryBodyIsABytesMessageWhateverItsContentType(Jms library) throws Exception {
        var queue = "bytes-" + library;
        var jms = new JmsMessageClient(user, library);
        createQueues(queue);
        for (var type : List.of("text/plain", "application/x-java-serialized-object")) {
            var message = Map.<String, Object>of("msgBody", new Bytes("6869"), "contentType", type);

            cmq.send(queue, message);

            assertThat(jms.receive(queue)).isEqualTo(message);
        }
    }

    @ParameterizedTest
    @EnumSource
    void jmsServiceRepliesToAnHttpRequestByItsMessageId(Jms library) throws Exception {
        var queue = "service-" + library;
        var jms = new JmsMessageClient(user, library);
        createQueues(queue);

        var sent = cmq.call("SendMessage", PLAIN, "queueName=" + queue, "replyTo=replies");
        var request = jms.session.createConsumer(jms.queue(queue)).receive(PATIENCE);
        var reply = jms.session.createTextMessage("done");
        reply.setJMSCorrelationID(request.getJMSMessageID());
        jms.session.createProducer(request.getJMSReplyTo()).send(reply);

        assertThat(cmq.take("replies").text("correlationId")).isEqualTo(sent.text("msgId"));
    }

    @ParameterizedTest
    @EnumSource
    void httpServiceRepliesToTheTemporaryQueueOfAJmsRequest(Jms library) throws Exception {
        var queue = "http-service-" + library;
        var jms = new JmsMessageClient(user, library);
        createQueues(queue);
        var temporary = jms.session.createTemporaryQueue();
        var replies = jms.session.createConsumer(temporary);
        var request = jms.session.createTextMessage("question");
        request.setJMSReplyTo(temporary);
        jms.session.createProducer(jms.queue(queue)).send(request);

        var received = cmq.take(queue);
        var replyTo = received.text("replyTo");
        cmq.send(
                replyTo,
                Map.of("msgBody", "answer", "correlationId", received.text("producerMsgId"), "replyTo", "replies"));

        assertThat(jms.fields(replies.receive(PATIENCE)))
                .containsEntry("correlationId", request.getJMSMessageID())
                .containsEntry("replyTo", "replies");
        assertThat(shared.tenant("").outcome("SendMessage msgBody=x queueName=" + replyTo))
                .startsWith("4440");
        try (var ofDefaultTenant = shared.node.cmq()) {
            var outsider = new CmqMessageClient(ofDefaultTenant);
            outsider.call("CreateQueue", NOTHING, "queueName=" + queue);
            outsider.send(queue, Map.of("msgBody", "x", "replyTo", "answers." + replyTo));
            assertThat(outsider.take(queue).text("replyTo"))
                    .as("a name that only ends like a temporary queue")
                    .isEqualTo("answers." + replyTo);
        }

        // The service can also pass the request on to a JMS service.
        for (var other : Jms.values()) {
            cmq.send(queue, Map.of("msgBody", "question", "replyTo", replyTo));
            var service = new JmsMessageClient(user, other);
            try (var requests = service.session.createConsumer(service.queue(queue))) {
                service.session
                        .createProducer(requests.receive(PATIENCE).getJMSReplyTo())
                        .send(service.session.createTextMessage("from " + other));
            }
            assertThat(SharedTenantNode.text(replies)).isEqualTo("from " + other);
        }
    }

    @ParameterizedTest
    @EnumSource
    void selectorsSeeTheFields(Jms library) throws Exception {
        var queue = "selected-" + library;
        var jms = new JmsMessageClient(user, library);
        createQueues(queue);
        cmq.call("SendMessage", PLAIN, "queueName=" + queue, "priority=9");
        cmq.send(queue, COMPLETE);

        var consumer = jms.session.createConsumer(
                jms.queue(queue),
                "JMSType = 'OrderPlaced' AND JMSCorrelationID LIKE 'order:%' AND JMSPriority = 7"
                        + " AND JMSXGroupID = 'customer-7' AND aBoolean AND smallLong = 3 AND aDouble > 0.3");

        assertThat(jms.fields(consumer.receive(PATIENCE))).isEqualTo(jms.asReceived(COMPLETE));
    }

    @Test
    void fieldsOfABatchApplyToAllMessagesUnlessTheyHaveASuffix() {
        createQueues("batch");

        user.call("BatchSendMessage queueName=batch msgBody.1=a msgBody.2=/w== msgBodyEncoding.2=base64"
                + " msgType=all msgType.2=second properties.1={\"n\":1} propertyTypes={\"n\":\"long\"}");

        assertThat(cmq.receive("batch")).isEqualTo(Map.of("msgBody", "a", "msgType", "all", PROPERTY + "n", 1L));
        assertThat(cmq.receive("batch")).isEqualTo(Map.of("msgBody", new Bytes("FF"), "msgType", "second"));
    }

    @Test
    void topicCopiesKeepTheFields() throws Exception {
        createQueues("copies");
        user.call("SetQueueAttributes queueName=copies maxMsgSize=1024");
        user.call("CreateTopic topicName=published");
        user.call("Subscribe topicName=published subscriptionName=copies protocol=queue endpoint=copies");
        var jms = new JmsMessageClient(user, Jms.CORE);
        var subscriber = jms.session.createConsumer(jms.topic("published"), "smallLong = 3");
        var largestBinary = Map.<String, Object>of("msgBody", new Bytes("FF".repeat(1024)));

        cmq.call("PublishMessage", COMPLETE, "topicName=published", "msgTag.1=new");
        cmq.call("PublishMessage", largestBinary, "topicName=published");

        assertThat(cmq.receive("copies")).isEqualTo(COMPLETE);
        assertThat(cmq.receive("copies")).isEqualTo(largestBinary);
        assertThat(jms.fields(subscriber.receive(PATIENCE))).isEqualTo(COMPLETE);
    }

    @Test
    void deadLettersKeepTheFieldsExceptTheExpirationAndSoDoMovedMessages() throws Exception {
        createQueues("dead", "moved");
        user.call("CreateQueue queueName=failing deadLetterQueueName=dead policy=0 maxReceiveCount=1");
        cmq.call("PutMessage", COMPLETE, "queueName=failing");
        var connection = user.connect(Jms.CORE);
        connection.start();
        var session = connection.createSession(Session.SESSION_TRANSACTED);
        assertThat(session.createConsumer(session.createQueue(user.address("failing")))
                        .receive(PATIENCE))
                .isNotNull();

        session.rollback();

        var browsed = await().atMost(Duration.ofMillis(PATIENCE))
                .until(() -> user.call("BrowseMessages queueName=dead").rows("msgList"), rows -> !rows.isEmpty())
                .get(0);
        assertThat(browsed.members())
                .containsEntry("replyTo", "replies")
                .containsEntry("msgType", "OrderPlaced")
                .containsEntry("traceparent", TRACEPARENT);
        assertThat(browsed.members().get("propertyTypes").toString()).contains("smallLong=long", "anInt=int");
        user.call("MoveMessages queueName=dead targetQueue=moved");
        var expected = new TreeMap<>(COMPLETE);
        expected.remove("ttlSeconds");
        assertThat(cmq.receive("moved")).isEqualTo(expected);
    }

    @Test
    void pagedAndReplayedMessagesKeepTheFields() {
        user.call("CreateQueue queueName=replayed rewindSeconds=600");
        var before = Instant.now().getEpochSecond() - 1;
        cmq.send("replayed", COMPLETE);
        assertThat(cmq.receive("replayed")).isEqualTo(COMPLETE);

        user.call("RewindQueue queueName=replayed startConsumeTime=" + before);

        assertThat(cmq.receive("replayed")).isEqualTo(COMPLETE);
    }

    @Test
    void delayedHalfMessageKeepsTheFields() {
        user.call("CreateQueue queueName=halves transaction=1");
        var id = cmq.call("SendMessage", COMPLETE, "queueName=halves", "transaction=1", "delaySeconds=1")
                .text("msgId");

        user.call("ConfirmTransaction queueName=halves state=commit msgId=" + id);

        assertThat(cmq.receive("halves")).isEqualTo(COMPLETE);
    }

    @Test
    void expiredMessageIsNotDelivered() {
        createQueues("expiring");
        user.call("SendMessage queueName=expiring msgBody=short-lived ttlSeconds=1");
        user.call("SendMessage queueName=expiring msgBody=long-lived ttlSeconds=600 delaySeconds=1");

        var longLived = await().atMost(Duration.ofMillis(PATIENCE))
                .until(
                        () -> user.call("BrowseMessages queueName=expiring").rows("msgList").stream()
                                .filter(message -> message.text("body").equals("long-lived"))
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
        var shortLivedHasExpired = Instant.ofEpochSecond(longLived.number("expireTime") - 600 + 2);
        await().until(() -> Instant.now().isAfter(shortLivedHasExpired));

        assertThat(cmq.take("expiring").text("msgBody")).isEqualTo("long-lived");
    }

    @Test
    void largeMessagesKeepTheFields() throws Exception {
        user.call("CreateQueue queueName=large maxMsgSize=1048576");
        var message = new TreeMap<>(COMPLETE);
        message.put("msgBody", new Bytes("FF".repeat(200_000)));
        for (var library : List.of(Jms.AMQP, Jms.CORE)) {
            var jms = new JmsMessageClient(user, library);
            jms.send("large", message);
            assertThat(cmq.receive("large").equals(message))
                    .as("from " + library)
                    .isTrue();
        }
        message.put("msgBody", "x".repeat(1_000_000));

        var sent = cmq.call("SendMessage", message, "queueName=large");

        var received = cmq.take("large");
        assertThat(received.text("producerMsgId")).isEqualTo("ID:AMQP_ULONG:" + sent.text("msgId"));
        assertThat(CmqMessageClient.fields(received.members()).equals(message)).isTrue();
    }

    @Test
    void oversizedPropertiesOfAJmsMessageAreOmittedAndCounted() throws Exception {
        createQueues("oversized");
        var message = new HashMap<String, Object>(Map.of("msgBody", "x", PROPERTY + "small", 1));
        message.put(PROPERTY + "large", "x".repeat(70_000));
        message.put(PROPERTY + "n".repeat(300), 1);

        new JmsMessageClient(user, Jms.AMQP).send("oversized", message);

        assertThat(cmq.take("oversized").members())
                .containsEntry("properties", Map.of("small", 1))
                .containsEntry("omittedFields", 2);
    }

    @Test
    void lineBreakInAPropertyDoesNotStartAnotherHeaderInStomp10() throws Exception {
        createQueues("stomp10");
        cmq.send("stomp10", Map.of("msgBody", "x", PROPERTY + "note", "a\nforged:1", PROPERTY + "kept", "b"));

        try (var stomp = new StompTestClient(shared.node.port(Port.CORE))) {
            stomp.connect(user.id, "1.0", "");
            stomp.write("SUBSCRIBE id:1 destination:/queue/" + user.address("stomp10"));

            assertThat(stomp.receive().getHeaders()).containsEntry("kept", "b").doesNotContainKeys("forged", "note");
        }
    }

    @Test
    void stompContentTypeThatIsNotAsciiDoesNotCorruptTheMessageForAmqpConsumers() throws Exception {
        createQueues("stomp-type");
        try (var stomp = new StompMessageClient(user, shared.node.port(Port.CORE))) {
            stomp.send("stomp-type", Map.of("msgBody", "x", "contentType", "text/plain;name=😀", "groupId", "g"));
        }

        assertThat(new JmsMessageClient(user, Jms.AMQP).receive("stomp-type")).containsEntry("groupId", "g");
    }

    @Test
    void mqttClientsExchangeTheFieldsThatMqttHas() throws Exception {
        try (var ofDefaultTenant = shared.node.cmq()) {
            exchangeWithMqtt(new CmqMessageClient(ofDefaultTenant));
        }
    }

    private void exchangeWithMqtt(CmqMessageClient http) throws Exception {
        http.call("CreateTopic", NOTHING, "topicName=devices");
        http.call("CreateQueue", NOTHING, "queueName=readings");
        var message = Map.<String, Object>of(
                "msgBody",
                "21.5",
                "correlationId",
                "4711",
                "replyTo",
                "events",
                "replyToType",
                "topic",
                "contentType",
                "text/plain",
                "traceparent",
                TRACEPARENT,
                PROPERTY + "unit",
                "°C");
        var options = new MqttConnectionOptions();
        options.setUserName(TestNode.CREDENTIAL.secretId());
        options.setPassword(TestNode.CREDENTIAL.secretKey().getBytes(UTF_8));
        var arrived = new CompletableFuture<MqttMessage>();
        var mqtt = new MqttAsyncClient(
                "tcp://127.0.0.1:" + shared.node.port(Port.CORE), "device", new MemoryPersistence());
        try {
            mqtt.connect(options).waitForCompletion(PATIENCE);
            var identified = new MqttProperties();
            identified.setSubscriptionIdentifiers(new ArrayList<>(List.of(0)));
            IMqttMessageListener listener = (topic, received) -> arrived.complete(received);
            mqtt.subscribe(new MqttSubscription("devices", 1), null, null, listener, identified)
                    .waitForCompletion(PATIENCE);

            http.call("PublishMessage", message, "topicName=devices");

            var received = arrived.get(PATIENCE, TimeUnit.MILLISECONDS);
            assertThat(received.getProperties().getResponseTopic()).isEqualTo("events");
            assertThat(received.getProperties().getUserProperties())
                    .containsExactlyInAnyOrder(
                            new UserProperty("traceparent", TRACEPARENT), new UserProperty("unit", "°C"));
            mqtt.publish("readings", new MqttMessage(received.getPayload(), 1, false, received.getProperties()))
                    .waitForCompletion(PATIENCE);
            var stored = http.call("BrowseMessages", NOTHING, "queueName=readings")
                    .rows("msgList")
                    .get(0);
            assertThat(stored.members().get("properties")).asInstanceOf(MAP).containsEntry("traceparent", TRACEPARENT);
            assertThat(http.receive("readings")).isEqualTo(message);
        } finally {
            mqtt.disconnectForcibly(0, 0, false);
            mqtt.close();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            priority=10                                       | 10350 | priority=10, allowed: 0 to 9
            priority=high                                     | 10360 | priority=high
            ttlSeconds=-1                                     | 10350 | ttlSeconds=-1
            ttlSeconds=5 delaySeconds=5                       | 10110 | more than delaySeconds
            msgBodyEncoding=hex                               | 10350 | text, base64
            msgBodyEncoding=base64                            | 10360 | Base64
            replyToType=topic                                 | 10390 | replyTo
            replyTo=a replyToType=exchange                    | 10350 | queue, topic
            replyTo=topic://a                                 | 10350 | replyToType
            contentType=text/ü                                | 10350 | ASCII
            traceparent=00-1-2-01                             | 10350 | W3C
            groupId.1=a                                       | 10310 | groupId.1
            properties=[1]                                    | 10360 | one JSON object
            properties={"a":1}x                               | 10360 | one JSON object
            properties={"a":                                  | 10360 | one JSON object
            properties={"a":null}                             | 10360 | not null
            properties={"a":{}}                               | 10360 | arrays or objects
            properties={"a":1,"a":2}                          | 10110 | only once
            properties={"":1}                                 | 10350 | 1 to 256 bytes
            properties={"a\\nb":1}                            | 10350 | line breaks
            properties={"_AMQ_SCHED_DELIVERY":9000000000000}  | 10350 | reserved
            properties={"_AMQ_DUPL_ID":"a"}                   | 10350 | reserved
            properties={"JMSPriority":"a"}                    | 10350 | reserved
            properties={"CMQ_TAGS":"a"}                       | 10350 | reserved
            properties={"a":9223372036854775808}              | 10360 | a long
            properties={"a":1e999}                            | 10360 | range of a double
            properties={"a":"\\ud83d"}                        | 10360 | valid Unicode
            properties={"a":128} propertyTypes={"a":"byte"}   | 10360 | -128 to 127
            properties={"a":1.5} propertyTypes={"a":"int"}    | 10360 | an int
            properties={"a":1e39} propertyTypes={"a":"float"} | 10360 | range of a float
            properties={"a":1} propertyTypes={"a":"string"}   | 10360 | JSON string
            properties={"a":"!"} propertyTypes={"a":"binary"} | 10360 | Base64
            properties={"a":1} propertyTypes={"a":"date"}     | 10350 | string, boolean
            properties={"a":1} propertyTypes={"b":"long"}     | 10110 | propertyTypes=b
            """)
    @MethodSource("invalidTexts")
    void invalidFieldIsRejectedAndNothingIsStored(String parameters, int moduleCode, String explanation) {
        var words = ("queueName=untouched " + parameters).split(" ");

        assertThatThrownBy(() -> cmq.call("SendMessage", PLAIN, words))
                .cause()
                .isInstanceOfSatisfying(
                        CmqErrorResponseException.class,
                        error -> assertThat(error.moduleCode()).isEqualTo(moduleCode))
                .hasMessageContaining(explanation);
        assertUntouched();
    }

    static Stream<Arguments> invalidTexts() {
        var tooMany = IntStream.rangeClosed(0, 128)
                .mapToObj(i -> "\"p" + i + "\":1")
                .collect(Collectors.joining(",", "properties={", "}"));
        return Stream.concat(
                Stream.of("correlationId", "replyTo", "msgType", "groupId", "contentType", "tracestate")
                        .map(name -> Arguments.of(name + "=a\r\nb:c", 10350, name + "=a??b:c")),
                Stream.of(
                        Arguments.of(tooMany, 10350, "at most 128 properties"),
                        Arguments.of("correlationId=" + "x".repeat(1025), 10350, "1024 bytes"),
                        Arguments.of("properties={\"a\":\"" + "x".repeat(32_768) + "\"}", 10230, "at most 32768")));
    }

    @Test
    void invalidMessageRejectsItsWholeBatch() {
        var batch = "BatchSendMessage queueName=untouched msgBody.1=a ";

        assertThat(user.outcome(batch + "msgBody.2=b priority.2=10")).isEqualTo("4000/10350");
        assertThat(user.outcome(batch + "msgBody.2=b priority.3=1")).isEqualTo("4000/10310");
        assertThat(user.outcome(batch + "msgBody.2= groupId=g")).isEqualTo("4000/10120");
        assertUntouched();
    }

    @Test
    void fieldsExceptTheTraceContextCountTowardTheMessageSize() {
        user.call("CreateQueue queueName=small maxMsgSize=1024");
        var largest = "SendMessage queueName=small msgBody=" + "x".repeat(1024);

        assertThat(user.outcome(largest + " traceparent=" + TRACEPARENT)).isEqualTo("ok");
        assertThat(user.outcome(largest + " properties={\"a\":true}")).isEqualTo("4400/10230");
    }

    private void assertUntouched() {
        var queue = cmq.call("GetQueueAttributes", NOTHING, "queueName=untouched");
        assertThat(queue.number("activeMsgNum") + queue.number("delayMsgNum")).isZero();
    }

    private void createQueues(String... names) {
        for (var name : names) {
            cmq.call("CreateQueue", NOTHING, "queueName=" + name);
        }
    }
}
