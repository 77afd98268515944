/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.queues.SharedTenantNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.SharedTenantNode.Jms;
import io.quorummq.queues.SharedTenantNode.User;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that subscription queues and temporary destinations belong to the users who created them. */
@Tag("slow")
final class QueueOwnersTest extends SharedNodeTestBase {
    private static final String SETTINGS = """
            <security-settings>
              <security-setting match="set.#">
                <permission type="consume" roles="reader,named,everywhere"/>
                <permission type="deleteDurableQueue" roles="reader"/>
              </security-setting>
              <security-setting match="set.news::kept"><permission type="consume" roles="named"/></security-setting>
              <security-setting match="#">
                <permission type="consume" roles="everywhere"/>
                <permission type="createNonDurableQueue" roles="everywhere"/>
              </security-setting>
            </security-settings>
            <address-settings>""";

    @Override
    String brokerXml(String usual) {
        return usual.replace("<address-settings>", SETTINGS);
    }

    @ParameterizedTest
    @EnumSource
    void consumerOfATopicNeedsAGrantForTheSubscriptionOfAnotherUser(Jms client) throws Exception {
        var topic = "news" + client;
        var queue = "audit" + client + ".all";
        var owner = user("--send " + topic + " --consume " + topic + " --consume " + queue)
                .session(Jms.CORE, "audit" + client);
        owner.createDurableSubscriber(owner.createTopic(topic), "all").close();
        owner.createProducer(owner.createTopic(topic)).send(owner.createTextMessage("one"));
        var other = user("--consume " + topic);

        assertDenied(() -> consume(other.session(client), client, topic + "::" + queue));
        assertThat(List.of("BrowseMessages", "PurgeQueue", "DiscardMessages", "ListQuarantined"))
                .map(action -> other.outcome(action + " queueName=" + queue))
                .containsOnly("4000/10461");
        try (var stomp = new StompTestClient(shared.node.port(Port.CORE))) {
            stomp.connect(new Credential(other.id, SharedTenantNode.KEY), "1.2", "");
            assertThatThrownBy(() -> stomp.confirm("SUBSCRIBE id:1 destination:" + topic + "::" + queue))
                    .hasMessageContaining("ERROR");
        }

        var colleague = user("--consume " + topic + " --consume " + queue);
        assertThat(colleague.outcome("BrowseMessages queueName=" + queue)).isEqualTo("ok");
        assertThat(consume(colleague.session(client), client, topic + "::" + queue))
                .isEqualTo("one");
    }

    private static String consume(Session session, Jms client, String name) throws JMSException {
        return text(session.createConsumer(client == Jms.AMQP ? session.createTopic(name) : session.createQueue(name)));
    }

    @Test
    void securitySettingsShareASubscriptionOnlyIfTheyCoverItsName() throws Exception {
        var owner = user("--consume set.news --consume kept --consume other").session(Jms.CORE);
        for (var name : List.of("kept", "other")) {
            owner.createSharedDurableConsumer(owner.createTopic("set.news"), name)
                    .close();
        }
        var reader = user("--role reader").session(Jms.CORE);
        var named = user("--role named").session(Jms.CORE);
        var everywhere = user("--role everywhere").session(Jms.CORE);

        assertDenied(() -> reader.createConsumer(reader.createQueue("set.news::other")));
        assertDenied(() -> reader.unsubscribe("other"));
        named.createConsumer(named.createQueue("set.news::kept"));
        everywhere.createConsumer(everywhere.createQueue("set.news::other"));
    }

    @Test
    void nonDurableSubscriptionIsPrivateDespiteItsGeneratedName() throws Exception {
        var name = UUID.randomUUID().toString();
        try (var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + shared.node.port(Port.CORE));
                var factory = locator.createSessionFactory();
                var owner = factory.createSession(
                        user("--consume live").id, SharedTenantNode.KEY, false, true, true, false, 0);
                var other = factory.createSession(
                        user("--consume live").id, SharedTenantNode.KEY, false, true, true, false, 0)) {
            owner.createQueue(subscription(name, "live"));

            assertDenied(() -> other.createConsumer("live::" + name));
            assertDenied(() -> other.createConsumer("live::" + name, true));
            assertDenied(() -> other.deleteQueue("live::" + name));
            owner.createConsumer(name).close();
            owner.deleteQueue(name);
        }
    }

    private static QueueConfiguration subscription(String name, String topic) {
        return QueueConfiguration.of(name)
                .setAddress(topic)
                .setRoutingType(RoutingType.MULTICAST)
                .setDurable(false)
                .setTemporary(true);
    }

    @Test
    void mqttClientNeedsAGrantToJoinTheSharedSubscriptionOfAnotherUser() throws Exception {
        shared.command("topic create sensors");
        var clients = List.of(
                mqtt(user("--consume sensors")),
                mqtt(user("--consume sensors")),
                mqtt(user("--consume sensors --consume workers.sensors")));

        var granted = new int[clients.size()];
        for (var i = 0; i < granted.length; i++) {
            granted[i] = clients.get(i)
                    .subscribeWithResponse("$share/workers/sensors", 1)
                    .getGrantedQos()[0];
        }

        for (var client : clients) {
            client.disconnect(0);
            client.close();
        }
        assertThat(granted).containsExactly(1, MqttException.REASON_CODE_SUBSCRIBE_FAILED, 1);
    }

    private MqttClient mqtt(User user) throws MqttException {
        var options = new MqttConnectOptions();
        options.setUserName(user.id);
        options.setPassword(SharedTenantNode.KEY.toCharArray());
        var client = new MqttClient("tcp://127.0.0.1:" + shared.node.port(Port.CORE), user.id, new MemoryPersistence());
        client.connect(options);
        return client;
    }

    @ParameterizedTest
    @EnumSource
    void anotherUserCanReplyToATemporaryDestinationButNotConsumeFromIt(Jms client) throws Exception {
        var owner = user("--send requests").session(client);
        var queue = owner.createTemporaryQueue();
        var topic = owner.createTemporaryTopic();

        try (var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + shared.node.port(Port.CORE));
                var factory = locator.createSessionFactory()) {
            for (var stranger : List.of(user("--send zzz"), user("--role everywhere"))) {
                var core = factory.createSession(stranger.id, SharedTenantNode.KEY, false, true, true, false, 0);
                assertThatThrownBy(() -> core.createConsumer(queue.getQueueName()))
                        .isInstanceOf(ActiveMQSecurityException.class);
                assertDenied(
                        () -> core.createQueue(subscription(UUID.randomUUID().toString(), topic.getTopicName())));
                assertThat(stranger.outcome("PurgeQueue queueName=" + queue.getQueueName()))
                        .isEqualTo("4000/10461");
            }
        }
        var responder = user("--consume requests").session(client);
        for (var temporary : List.of(queue, topic)) {
            var replies = owner.createConsumer(temporary);
            responder.createProducer(temporary).send(responder.createTextMessage("reply"));
            assertThat(text(replies)).isEqualTo("reply");
        }
    }

    @Test
    void ownerConsumesFromItsTemporaryQueueAfterAFailover() throws Exception {
        var requester = user("--send requests");
        var url = "tcp://127.0.0.1:" + shared.node.port(Port.CORE);
        try (var connection = ClassicClient.at(
                        "failover:(" + url + ")?maxReconnectDelay=200&jms.watchTopicAdvisories=false")
                .createConnection(requester.id, SharedTenantNode.KEY)) {
            connection.start();
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var replies = session.createTemporaryQueue();
            var consumer = session.createConsumer(replies);

            shared.node.restartAfter(Duration.ZERO);
            // This call blocks until the client has reconnected and restored its temporary queue.
            session.createTemporaryTopic();
            var responder = user("--consume requests").session(Jms.OPENWIRE);
            responder.createProducer(replies).send(responder.createTextMessage("reply"));

            assertThat(text(consumer)).isEqualTo("reply");
        }
    }

    private User user(String options) {
        return shared.user("default", options);
    }

    private static void assertDenied(ThrowingCallable operation) {
        assertThatThrownBy(operation).hasMessageFindingMatch("permission|not authorized");
    }
}
