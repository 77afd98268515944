/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.queues.SharedTenantNode.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.queues.SharedTenantNode.Jms;
import io.quorummq.queues.SharedTenantNode.User;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.ResourceAllocationException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.api.core.client.ClientRequestor;
import org.apache.activemq.artemis.api.core.management.ManagementHelper;
import org.apache.activemq.artemis.api.core.management.ResourceNames;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.JmsSendTimedOutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that requests that exceed the limits of a tenant or a queue are rejected without affecting others. */
@Tag("slow")
final class TenantAndQueueLimitsTest extends SharedNodeTestBase {
    @Test
    void countLimitsAreEnforcedOverHttp() {
        var user = shared.tenant("maxQueues=1 maxTopics=1 maxSubscriptions=1 maxDelayed=1 maxLeased=1");
        for (var step : List.of(
                "CreateQueue queueName=%s:4450/10220",
                "CreateTopic topicName=%s:4450/10610",
                "Subscribe topicName=a subscriptionName=%s protocol=queue endpoint=a:4500/10480",
                "SendMessage queueName=a msgBody=%s delaySeconds=900:6070/10690")) {
            var parts = step.split(":");
            user.call(parts[0].formatted("a"));
            assertThat(user.outcome(parts[0].formatted("b"))).isEqualTo(parts[1]);
        }
        assertThat(List.of("DeclareQueue queueName=x.y", "DeclareTopic topicName=x.y"))
                .map(user::outcome)
                .containsExactly("4450/10220", "4450/10610");
        user.call("BatchSendMessage queueName=a msgBody.0=x msgBody.1=y");
        var handles = user.list("BatchReceiveMessage queueName=a numOfMsg=2", "msgInfoList", "receiptHandle");
        assertThat(handles).hasSize(1);
        assertThat(user.outcome("ReceiveMessage queueName=DLQ")).isEqualTo("6070/10690");
        user.call("DeleteMessage queueName=a receiptHandle=" + handles.get(0));
        user.call("ReceiveMessage queueName=a");
        shared.command("tenant set " + user.tenant + " maxQueues=none");
        user.call("CreateQueue queueName=b");
    }

    @ParameterizedTest
    @EnumSource
    void countLimitsAreEnforcedOverJms(Jms client) throws Exception {
        var user = shared.tenant("maxQueues=1 maxTopics=0 maxConnections=1");
        var session = user.session(client);
        session.createConsumer(session.createQueue(user.address("a")));
        assertResourceError(client, () -> user.session(client), "maxConnections=1");
        assertThat(user.outcome("ReceiveMessage queueName=a pollingWaitSeconds=1"))
                .isEqualTo("4480/10460");
        assertResourceError(
                client, () -> session.createConsumer(session.createQueue(user.address("b"))), "maxQueues=1");
        assertResourceError(
                client, () -> session.createConsumer(session.createTopic(user.address("c"))), "maxTopics=0");
        shared.closeClients();
        await().ignoreExceptions().until(() -> user.session(client) != null);
    }

    /**
     * Asserts that the request fails with a resource error. Artemis' client throws only a generic exception for such
     * errors.
     */
    private static void assertResourceError(Jms client, ThrowingCallable request, String limit) {
        assertThatThrownBy(request)
                .isInstanceOf(client == Jms.CORE ? JMSException.class : ResourceAllocationException.class)
                .isNotInstanceOf(JMSSecurityException.class)
                .hasStackTraceContaining("Resource limit exceeded")
                .hasStackTraceContaining(limit);
    }

    @ParameterizedTest
    @EnumSource
    void usageTracksDeletionsAndSurvivesFailover(Jms client) throws Exception {
        var user = shared.tenant("");
        List.of(
                        "CreateQueue queueName=both",
                        "CreateTopic topicName=both",
                        "CreateTopic topicName=news",
                        "Subscribe topicName=news subscriptionName=s protocol=queue endpoint=both")
                .forEach(user::call);
        var session = user.session(client);
        session.createConsumer(session.createTemporaryQueue());
        session.createConsumer(session.createTemporaryTopic());
        // Artemis' client keeps a queue of its own at a temporary topic
        assertThat(used(user)).containsExactly(2L, 3L, client == Jms.CORE ? 3L : 2L);

        shared.closeClients();
        await().untilAsserted(() -> assertThat(used(user)).containsExactly(1L, 2L, 1L));
        user.call("DeleteTopic topicName=both");
        assertThat(used(user)).containsExactly(1L, 1L, 1L);
        shared.node.restartAfter(Duration.ZERO);
        assertThat(used(user)).containsExactly(1L, 1L, 1L);

        user.call("DeleteQueue queueName=both");
        user.call("DeleteTopic topicName=news");
        assertThat(used(user)).containsOnly(0L);
    }

    @Test
    void queueConvertedToSubscriptionCountsAsSubscription() throws Exception {
        var user = shared.tenant("");
        user.call("CreateQueue queueName=both");
        user.call("CreateTopic topicName=both");
        assertThat(used(user)).containsExactly(1L, 1L, 0L);

        changeRouting(user.address("both"), RoutingType.MULTICAST);
        assertThat(used(user)).containsExactly(0L, 1L, 1L);
        changeRouting(user.address("both"), RoutingType.ANYCAST);
        assertThat(used(user)).containsExactly(1L, 1L, 0L);
    }

    private void changeRouting(String queue, RoutingType routing) throws Exception {
        var operator = TestNode.CREDENTIAL;
        try (var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + shared.node.port(Port.CORE));
                var factory = locator.createSessionFactory();
                var core =
                        factory.createSession(operator.secretId(), operator.secretKey(), false, true, true, false, 0)) {
            var management = new ClientRequestor(core, "activemq.management");
            core.start();
            var request = core.createMessage(false);
            var wanted = QueueConfiguration.of(queue).setRoutingType(routing);
            ManagementHelper.putOperationInvocation(request, ResourceNames.BROKER, "updateQueue", wanted.toJSON());
            var answer = management.request(request, SharedTenantNode.PATIENCE);
            assertThat(ManagementHelper.hasOperationSucceeded(answer))
                    .as("%s", ManagementHelper.getResult(answer))
                    .isTrue();
        }
    }

    private static List<Long> used(User user) {
        var own = user.call("DescribeTenants").rows("tenantList").get(0);
        return List.of(own.number("queues"), own.number("topics"), own.number("subscriptions"));
    }

    @Test
    void brokenConnectionIsNoLongerCounted() throws Exception {
        var user = shared.tenant("");
        var watcher = shared.user(user.tenant, "");
        for (var client : Jms.values()) {
            user.session(client);
        }
        Callable<Long> counted =
                () -> watcher.call("DescribeTenants").rows("tenantList").get(0).number("connections");
        assertThat(counted.call()).isEqualTo(3);
        shared.command("credential remove " + user.id);
        await().until(counted, count -> count == 0);
        await().ignoreExceptions().untilAsserted(shared::closeClients);
    }

    @Test
    void rateLimitsHaveOwnCodesAndSpareConsumersAndOtherTenants() {
        var user = shared.tenant("");
        var other = shared.tenant("");
        var send = "SendMessage queueName=q msgBody=" + "x".repeat(1000);
        user.call("CreateQueue queueName=q maxBps=1");
        other.call("CreateQueue queueName=q");
        assertThat(List.of(send, send, "ReceiveMessage queueName=q"))
                .map(user::outcome)
                .containsExactly("ok", "4420/10250", "ok");
        user.call("SetQueueAttributes queueName=q maxBps=none");
        shared.command("tenant set " + user.tenant + " maxBps=1");
        assertThat(List.of(send, send, "ReceiveMessage queueName=q"))
                .map(user::outcome)
                .containsExactly("ok", "4480/10460", "ok");
        assertThat(List.of(send, send)).map(other::outcome).containsOnly("ok");
        shared.command("tenant set " + user.tenant + " maxQps=1");
        await().until(() -> user.outcome("ListQueue").equals("4480/10460"));
    }

    @Test
    void amqpProducerGetsNoCreditWhileOverRateLimit() throws Exception {
        var user = shared.tenant("maxBps=1");
        var connection = (JmsConnection) user.connect(Jms.AMQP);
        var session = connection.createSession();
        var producer = session.createProducer(session.createQueue("q"));
        producer.send(session.createTextMessage("first"));
        connection.setSendTimeout(300);
        assertThatThrownBy(() -> producer.send(session.createTextMessage("second")))
                .isInstanceOf(JmsSendTimedOutException.class);
        connection.setSendTimeout(PATIENCE);
        shared.command("tenant set " + user.tenant + " maxBps=none maxQps=50");
        for (var i = 0; i < 100; i++) {
            producer.send(session.createTextMessage("paced"));
        }
        assertThat(user.call("DescribeOverview").number("messages")).isEqualTo(101);
    }

    @Test
    void coreProducerIsThrottledByCreditWithoutRejection() throws Exception {
        var user = shared.tenant("maxBps=200000");
        var session = user.session(Jms.CORE);
        var producer = session.createProducer(session.createQueue(user.address("q")));
        var message = session.createBytesMessage();
        message.writeBytes(new byte[50_000]);
        for (var i = 0; i < 20; i++) {
            producer.send(message);
        }
        assertThat(user.call("DescribeOverview").number("messages")).isEqualTo(20);
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "OPENWIRE"})
    void producerFarOverRateLimitIsRejected(Jms client) throws Exception {
        var user = shared.tenant("");
        user.call("CreateQueue queueName=q maxBps=1");
        var session = user.session(client);
        var producer = session.createProducer(session.createQueue(user.address("q")));
        producer.send(session.createTextMessage("first"));
        assertThatThrownBy(() -> producer.send(session.createTextMessage("second")))
                .hasMessageContaining("maxBps=1");
        assertThat(user.call("DescribeOverview").number("messages")).isEqualTo(1);
    }
}
