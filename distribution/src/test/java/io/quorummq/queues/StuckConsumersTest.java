/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.config.Port;
import io.quorummq.queues.SharedTenantNode.Jms;
import io.quorummq.queues.SharedTenantNode.User;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests with the clients of every protocol that a consumer's messages can be taken away, and that queues pause. */
final class StuckConsumersTest extends SharedNodeTestBase {
    private static final String ADMIN = "--role=quorummq-admin";
    private static final Duration PATIENCE = Duration.ofMillis(SharedTenantNode.PATIENCE);

    @Override
    String brokerXml(String usual) {
        return usual.replace("<address-settings>", """
            <security-settings>
              <security-setting match="shared"><permission type="consume" roles="worker"/></security-setting>
            </security-settings>
            <address-settings>""");
    }

    @Test
    void timeoutReleasesTheMessagesOfEveryProtocolInAndOutsideOfTransactions() throws Exception {
        var user = shared.user("default", ADMIN); // MQTT serves only this tenant.
        var queues = new ArrayList<String>();
        for (var client : Jms.values()) {
            for (var mode : List.of(Session.CLIENT_ACKNOWLEDGE, Session.SESSION_TRANSACTED)) {
                var queue = client + "-" + mode;
                fill(user, queue, "held");
                assertThat(consumer(user, client, mode, queue).receive(PATIENCE.toMillis()))
                        .isNotNull();
                queues.add(queue);
            }
        }
        var mqtt = new MqttClient("tcp://127.0.0.1:" + shared.node.port(Port.CORE), "meter", new MemoryPersistence());
        try (var stomp = new StompTestClient(shared.node.port(Port.CORE))) {
            fill(user, "stomp", "held");
            stomp.connect(user.id, "1.2", "");
            stomp.confirm("SUBSCRIBE id:1 ack:client destination:/queue/stomp");
            stomp.receive();
            queues.add("stomp");
            queues.add(holdOverMqtt(user, mqtt));

            for (var queue : queues) {
                assertThat(describe(user, queue).number("leased")).as(queue).isEqualTo(1);
                shared.command("queue set " + queue + " ackTimeoutSeconds=1");
            }

            for (var queue : queues) {
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(describe(user, queue).members())
                                .as(queue)
                                .containsEntry("visible", 1)
                                .containsEntry("consumers", 0));
            }
        } finally {
            mqtt.close(true);
        }
        assertThat(user.call("ReceiveMessage queueName=stomp").text("msgBody")).isEqualTo("held");
    }

    /** Receives a message without acknowledging it, and returns the name of the subscription. */
    private static String holdOverMqtt(User user, MqttClient mqtt) throws Exception {
        var options = new MqttConnectOptions();
        options.setUserName(user.id);
        options.setPassword(SharedTenantNode.KEY.toCharArray());
        options.setCleanSession(false);
        var received = new CompletableFuture<String>();
        mqtt.setManualAcks(true);
        mqtt.connect(options);
        mqtt.subscribe("readings", 1, (topic, message) -> received.complete(topic));
        mqtt.publish("readings", "held".getBytes(UTF_8), 1, false);
        assertThat(received).succeedsWithin(PATIENCE);
        return user.list("DescribeQueues searchWord=readings", "queueList", "queueName")
                .get(0);
    }

    @ParameterizedTest
    @EnumSource
    void closedConsumerLosesItsMessagesAndOnlyTheOldestCountsAsAttempt(Jms client) throws Exception {
        var user = tenantAdmin();
        var ids = fill(user, "jobs", "done", "oldest", "prefetched");
        var consumer = consumer(user, client, Session.CLIENT_ACKNOWLEDGE, "jobs");
        consumer.receive(PATIENCE.toMillis()).acknowledge();
        assertThat(SharedTenantNode.text(consumer)).isEqualTo("oldest");
        var listed = await().atMost(PATIENCE)
                .until(
                        () -> consumers(user, "jobs").get(0),
                        row -> row.number("held") == 2
                                && row.text("oldestMsgId").equals(ids.get(1)));
        assertThat(listed.number("lastAcknowledgedMillis")).isPositive();

        shared.command("queue consumers jobs --close " + listed.text("consumerId") + " --tenant " + user.tenant);

        await().atMost(PATIENCE).until(() -> describe(user, "jobs").number("visible") == 2);
        assertThat(user.list("BrowseMessages queueName=jobs", "msgList", "attempts"))
                .containsExactly("1", "0");
        await().atMost(PATIENCE)
                .until(() -> user.call("DescribeConnections").number("totalCount") == (client == Jms.AMQP ? 1 : 0));
    }

    @Test
    void durableSubscriptionSurvivesTheCloseOfItsAmqpConsumer() throws Exception {
        var user = tenantAdmin();
        var session = user.session(Jms.AMQP, "billing");
        session.createDurableConsumer(session.createTopic(user.address("news")), "all");
        var name = user.list("DescribeQueues searchWord=billing", "queueList", "queueName")
                .get(0);

        var id = consumers(user, name).get(0).text("consumerId");
        var closed = user.call("CloseConsumer queueName=" + name + " consumerId=" + id);
        // The response to this request follows the client's response to the detach.
        session.createProducer(session.createTopic(user.address("news"))).send(session.createTextMessage("kept"));

        assertThat(closed.is("connectionClosed")).isFalse();
        await().atMost(PATIENCE).until(() -> describe(user, name).number("visible") == 1);
    }

    @Test
    void onlyTheOwnerAndManagersOfItsTenantCanCloseAClient() throws Exception {
        var manager = shared.user("default", ADMIN);
        var owner = shared.user("default", "--role=worker");
        var colleague = shared.user("default", "--role=worker");
        var stranger = tenantAdmin();
        manager.call("CreateQueue queueName=shared");
        for (var i = 0; i < 2; i++) {
            var session = owner.session(Jms.CORE);
            session.createConsumer(session.createQueue("shared"));
        }
        var listed = consumers(colleague, "shared");
        var closeFirst = "CloseConnection connectionId=" + listed.get(0).text("connectionId");
        var closeSecond =
                "CloseConsumer queueName=shared consumerId=" + listed.get(1).text("consumerId");

        assertThat(List.of(colleague, stranger))
                .map(user -> user.outcome(closeFirst))
                .containsOnly("4000/10110");
        assertThat(List.of(closeSecond, "PauseQueue queueName=shared", "ResumeQueue queueName=shared"))
                .allSatisfy(request -> {
                    assertThat(colleague.outcome(request)).isEqualTo("4000/10461");
                    assertThat(stranger.outcome(request)).isEqualTo("4440/10100");
                });
        assertThat(consumers(manager, "shared")).hasSize(2);

        assertThat(owner.call(closeFirst).text("user")).isEqualTo(owner.id);
        manager.call(closeSecond);
        await().atMost(PATIENCE).until(() -> consumers(manager, "shared").isEmpty());
    }

    @Test
    void pausedQueueAcceptsMessagesAndDeliversThemOnlyWhenResumedEvenAfterARestart() throws Exception {
        var user = tenantAdmin();
        fill(user, "jobs");
        user.call("DeclareQueue queueName=latest lastValueKey=key");
        shared.command("queue pause jobs --tenant " + user.tenant);
        user.call("PauseQueue queueName=latest");
        user.call("SetAckTimeout queueName=latest ackTimeoutSeconds=600");
        shared.node.restartAfter(Duration.ZERO);
        var received = new ArrayList<CompletableFuture<Message>>();
        for (var client : Jms.values()) {
            var message = new CompletableFuture<Message>();
            consumer(user, client, Session.AUTO_ACKNOWLEDGE, "jobs").setMessageListener(message::complete);
            received.add(message);
        }
        for (var i = 0; i < 30; i++) {
            user.call("SendMessage queueName=jobs msgBody=" + i);
        }

        assertThat(user.outcome("ReceiveMessage queueName=jobs pollingWaitSeconds=1"))
                .isEqualTo("7000/10200");
        assertThat(describe(user, "jobs").members()).containsEntry("visible", 30);
        assertThat(describe(user, "latest").members()).containsEntry("ackTimeoutSeconds", 600);
        assertThat(user.call("DescribeOverview").members()).containsEntry("pausedQueues", List.of("jobs", "latest"));

        shared.command("queue resume jobs --tenant " + user.tenant);

        assertThat(received).allSatisfy(message -> assertThat(message).succeedsWithin(PATIENCE));
    }

    private User tenantAdmin() {
        return shared.user(shared.tenant("").tenant, ADMIN);
    }

    private static MessageConsumer consumer(User user, Jms client, int mode, String queue) throws JMSException {
        var connection = user.connect(client);
        connection.start();
        var session = connection.createSession(mode == Session.SESSION_TRANSACTED, mode);
        return session.createConsumer(session.createQueue(user.tenant.equals("default") ? queue : user.address(queue)));
    }

    /** Creates a queue with these messages and returns their IDs. */
    private static List<String> fill(User user, String queue, String... bodies) {
        user.call("CreateQueue queueName=" + queue);
        return List.of(bodies).stream()
                .map(body -> user.call("SendMessage queueName=" + queue + " msgBody=" + body)
                        .text("msgId"))
                .toList();
    }

    private static ResponseRow describe(User user, String queue) {
        return user.call("DescribeQueues queueName=" + queue).rows("queueList").get(0);
    }

    private static List<ResponseRow> consumers(User user, String queue) {
        return user.call("DescribeConsumers queueName=" + queue).rows("consumerList");
    }
}
