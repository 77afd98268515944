/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cli.SpreadTenant;
import io.quorummq.cli.plugin.Senders.Protocol;
import io.quorummq.cli.plugin.Senders.Way;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.system.ExternalClientProgram;
import io.quorummq.testing.LongGroup;
import jakarta.jms.JMSException;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the policies see each send exactly once, and that a rejection stores nothing, on a node with two shards. */
@LongGroup.Shards
final class MessagePolicyIT {
    private static final RecordingPlugin.Log FIRST = RecordingPlugin.log("first");
    private static final RecordingPlugin.Log SECOND = RecordingPlugin.log("second");

    @TempDir
    static Path directory;

    private static ShardedCluster cluster;
    private static Senders senders;

    @BeforeAll
    static void start() throws IOException {
        cluster = new ShardedCluster(directory.resolve("cluster"), 1, 1);
        RecordingPlugin.addTo(cluster.home("n1"), "first");
        RecordingPlugin.addTo(cluster.home("n1"), "second");
        new BrokerXmlEditor(cluster.home("n1").directory())
                .replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE,STOMP,MQTT;");
        new BrokerXmlEditor(cluster.home("n1").directory())
                .replace(
                        "<addresses>",
                        "<security-settings><security-setting match='#'><permission type='browse' roles='reader'/>"
                                + "<permission type='send' roles='shop'/><permission type='createAddress' roles='shop'/>"
                                + "<permission type='createDurableQueue' roles='shop'/></security-setting></security-settings>$0");
        cluster.start("n1");
        senders = new Senders(cluster, ShardedCluster.OPERATOR);
        for (var queue : List.of("here", "there", "half-messages", "queries")) {
            senders.call(
                    "CreateQueue",
                    Map.of(
                            "queueName",
                            queue,
                            "maxMsgSize",
                            "1048576",
                            "transaction",
                            queue.equals("half-messages") ? "1" : "0"));
        }
        SpreadTenant.splitOff(cluster, "default", "there");
        senders.call("CreateTopic", Map.of("topicName", Senders.TOPIC));
        senders.call(
                "Subscribe",
                Map.of(
                        "topicName",
                        Senders.TOPIC,
                        "subscriptionName",
                        "all",
                        "protocol",
                        "queue",
                        "endpoint",
                        "there",
                        "notifyContentFormat",
                        "SIMPLIFIED"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        await().until(() -> FIRST.open.get() == 0);
    }

    static Stream<Arguments> sends() {
        return Stream.of(Protocol.values())
                .flatMap(protocol -> Stream.of(Way.values())
                        .filter(way -> way.isOfferedBy(protocol))
                        .map(way -> Arguments.of(protocol, way)));
    }

    @ParameterizedTest
    @MethodSource("sends")
    void policiesSeeEachSendOnceAndRejectionStoresNothing(Protocol protocol, Way way) throws Exception {
        var word = protocol + "-" + way;

        assertThatThrownBy(() -> senders.send(protocol, way, "bad-" + word))
                .hasStackTraceContaining("rejected by plugin RecordingPlugin: this is bad-" + word);
        senders.send(protocol, way, word);

        assertOnlyAcceptedArrives(way, word);
    }

    @Test
    void policiesSeeEachSendOfTheTcpSdkOnce() throws Exception {
        var ways = Stream.of(Way.values())
                .filter(way -> way.isOfferedBy(Protocol.CMQ))
                .toList();
        var arguments = new ArrayList<>(List.of(
                senders.endpoint().toString(),
                ShardedCluster.OPERATOR.secretId(),
                ShardedCluster.OPERATOR.secretKey()));
        ways.forEach(way -> arguments.add(way + ":" + way.destination()));

        var outcome = ExternalClientProgram.compiled("cmq-sdk", directory)
                .run(List.of("-Duser.home=" + directory), "TcpSdkSends", arguments.toArray(String[]::new));

        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        var received = new ArrayList<String>();
        for (var queue : List.of("here", "half-messages", "there")) {
            var count = ways.stream()
                    .filter(way -> way.queue.equals(queue))
                    .mapToInt(way -> way == Way.BATCHED ? 2 : 1)
                    .sum();
            received.addAll(receive(queue, count));
        }
        for (var way : ways) {
            assertThat(outcome.out()).contains("rejected by plugin RecordingPlugin: this is bad-TCP-" + way);
            assertThat(received).containsOnlyOnce("TCP-" + way);
            assertSeenOnce(way, "TCP-" + way);
        }
    }

    @Test
    void replyToTemporaryQueueOfAnotherShardIsCheckedOnce() throws Exception {
        cluster.command(
                "credential",
                "add",
                "AKIDnear",
                "--secret-key=secretKeyNearThere",
                "--near",
                "there",
                "--role=quorummq-full-access");
        try (var requester = cluster.amqp("n1", new Credential("AKIDnear", "secretKeyNearThere"));
                var replier = cluster.amqp("n1", ShardedCluster.OPERATOR)) {
            var receiving = requester.createSession();
            var replies = receiving.createTemporaryQueue();
            var consumer = receiving.createConsumer(replies);
            var session = replier.createSession();
            var producer = session.createProducer(replies);

            assertThatThrownBy(() -> producer.send(session.createTextMessage("bad-reply")))
                    .hasMessageContaining("this is bad-reply");
            producer.send(session.createTextMessage("reply"));

            assertThat(consumer.receive(30_000).getStringProperty("checked")).isEqualTo("first;second;");
            assertThat(FIRST.seen("reply")).hasSize(1);
        }
    }

    @ParameterizedTest
    @EnumSource(value = Protocol.class, mode = EnumSource.Mode.EXCLUDE, names = "REST")
    void policyDoesNotSeeSendWithoutPermission(Protocol protocol) {
        var reader = new Credential("AKIDreader" + protocol, "secretKeyOfTheReader");
        cluster.command(
                "credential", "add", reader.secretId(), "--secret-key=" + reader.secretKey(), "--role", "reader");

        assertThatThrownBy(() -> new Senders(cluster, reader).send(protocol, Way.SINGLE, "forbidden-" + protocol));

        assertThat(FIRST.seen("forbidden-" + protocol)).isEmpty();
    }

    @Test
    void policySeesTenantAndAllProperties() throws Exception {
        cluster.command("tenant", "create", "acme");
        cluster.command(
                "credential",
                "add",
                "AKIDacme",
                "--secret-key=secretKeyOfTenantAcme",
                "--tenant",
                "acme",
                "--role",
                "shop");
        try (var connection = cluster.amqp("n1", new Credential("AKIDacme", "secretKeyOfTenantAcme"))) {
            var session = connection.createSession();
            var message = session.createTextMessage("of-acme");
            message.setIntProperty("items", 3);
            session.createProducer(session.createQueue("orders")).send(message);
            message.setStringProperty("padding", "x".repeat(70_000));

            assertThatThrownBy(() -> session.createProducer(session.createQueue("orders"))
                            .send(message))
                    .hasMessageContaining("cannot be checked");
        }

        assertThat(FIRST.seen("of-acme"))
                .containsExactly(
                        new RecordingPlugin.Seen("of-acme", 7, "acme", "AKIDacme", "acme.orders", Map.of("items", 3)));
    }

    @Test
    void mqttSubscriberGetsThePropertyOfThePolicyAndNoUncheckedRetainedMessage() throws Exception {
        var client = senders.mqtt("subscriber");
        try {
            var received = new CompletableFuture<List<UserProperty>>();
            client.subscribe(
                            new MqttSubscription("sensors", 1),
                            null,
                            null,
                            (topic, message) ->
                                    received.complete(message.getProperties().getUserProperties()),
                            subscriptionProperties())
                    .waitForCompletion();
            var properties = new MqttProperties();
            properties.setUserProperties(
                    List.of(new UserProperty("checked", "forged;"), new UserProperty("unit", "K")));
            client.publish("sensors", new MqttMessage("reading".getBytes(UTF_8), 1, true, properties))
                    .waitForCompletion();

            assertThat(received.get(30, TimeUnit.SECONDS))
                    .containsExactly(
                            new UserProperty("unit", "K"), new UserProperty("checked", "forged;first;second;"));
            client.disconnect().waitForCompletion();
        } finally {
            client.close(true);
        }
    }

    /** Paho reads the first identifier even if there is none. */
    private static MqttProperties subscriptionProperties() {
        var properties = new MqttProperties();
        properties.setSubscriptionIdentifiers(List.of(0));
        return properties;
    }

    private static void assertOnlyAcceptedArrives(Way way, String word) throws JMSException {
        var expected = way == Way.BATCHED || way == Way.TRANSACTED ? List.of("companion", word) : List.of(word);
        assertThat(receive(way.queue, expected.size())).isEqualTo(expected);
        assertSeenOnce(way, word);
    }

    private static void assertSeenOnce(Way way, String word) {
        assertThat(FIRST.seen("bad-" + word)).hasSize(1);
        assertThat(SECOND.seen("bad-" + word)).isEmpty();
        assertThat(SECOND.seen(word)).hasSize(1);
        assertThat(FIRST.seen(word)).singleElement().satisfies(seen -> {
            assertThat(seen.bodyBytes()).isEqualTo(way.body(word).length());
            assertThat(List.of(seen.tenant(), seen.user(), seen.destination()))
                    .containsExactly("default", ShardedCluster.OPERATOR.secretId(), way.destination());
        });
    }

    /** Returns the first words of the messages, which must have passed both policies and be all that the queue has. */
    private static List<String> receive(String queue, int count) throws JMSException {
        var words = new ArrayList<String>();
        try (var connection = cluster.amqp("n1", ShardedCluster.OPERATOR)) {
            var session = connection.createSession();
            var consumer = session.createConsumer(session.createQueue(queue));
            while (words.size() < count) {
                var message = consumer.receive(30_000);
                assertThat(message).as("the message after %s", words).isNotNull();
                var body = message instanceof TextMessage text
                        ? text.getText()
                        : new String(message.getBody(byte[].class), UTF_8);
                words.add(body.split(" ", 2)[0]);
                assertThat(message.getStringProperty("checked"))
                        .as(words.toString())
                        .isEqualTo("first;second;");
            }
        }
        await().untilAsserted(() -> {
            var counts = senders.call("GetQueueAttributes", Map.of("queueName", queue));
            assertThat(Stream.of("activeMsgNum", "inactiveMsgNum", "delayMsgNum")
                            .map(counts::number))
                    .containsOnly(0L);
        });
        return words;
    }
}
