/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.queues.SharedTenantNode.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.queues.SharedTenantNode.Jms;
import io.quorummq.queues.SharedTenantNode.User;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Scanner;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateQueueMessage;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.protonj2.client.Client;
import org.apache.qpid.protonj2.client.ConnectionOptions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that two tenants that use the same names are isolated from each other. */
@Tag("slow")
final class TenantIsolationTest extends SharedNodeTestBase {
    @Test
    void namesListsAndCountsAreIsolatedAndSurviveFailover() throws Exception {
        var both = List.of(shared.tenant("maxQueues=7"), shared.tenant(""));
        for (var user : both) {
            user.call("CreateQueue queueName=orders trace=1");
            user.call("CreateQueue queueName=only-" + user.tenant);
            user.call("CreateTopic topicName=news");
            user.call("Subscribe topicName=news subscriptionName=all protocol=queue endpoint=orders");
        }
        shared.node.restartAfter(Duration.ZERO);
        both.forEach(user -> user.call("PublishMessage topicName=NEWS msgBody=" + user.tenant));
        for (var user : both) {
            assertThat(user.list("ListQueue", "queueList", "queueName"))
                    .containsExactly("DLQ", "ExpiryQueue", "only-" + user.tenant, "orders")
                    .isEqualTo(user.list("DescribeQueues", "queueList", "queueName"));
            assertThat(user.list("ListTopic", "topicList", "topicName"))
                    .containsExactly("news")
                    .isEqualTo(user.list("DescribeTopics", "topicList", "topicName"));
            assertThat(user.list("DescribeTenants", "tenantList", "tenantName")).containsExactly(user.tenant);
            assertThat(user.call("DescribeOverview").number("messages")).isEqualTo(1);
            var message = user.call("ReceiveMessage queueName=Orders");
            assertThat(message.text("msgBody")).isEqualTo(user.tenant);
            await().untilAsserted(
                            () -> assertThat(user.list("QueryMessageTrace queueName=orders", "eventList", "msgId"))
                                    .containsOnly(message.text("msgId")));
        }
        assertThat(shared.user("default", "").list("DescribeQueues", "queueList", "queueName"))
                .noneMatch(name -> name.contains("orders"));
    }

    @Test
    void otherTenantsResourcesAreInvisibleOverHttp() throws Exception {
        var owner = shared.tenant("");
        var other = shared.tenant("");
        owner.call("CreateQueue queueName=secret");
        owner.session(Jms.AMQP);
        var move = owner.call("DiscardMessages queueName=secret").text("moveId");
        other.call("CreateTopic topicName=news");
        for (var name : List.of("secret", owner.address("secret"), "DLQ::" + owner.address("secret"))) {
            for (var action : List.of(
                    "BrowseMessages queueName=",
                    "PurgeQueue queueName=",
                    "ListQuarantined queueName=",
                    "ExportQuarantined msgId=1 queueName=",
                    "RetryQuarantined all=1 queueName=",
                    "DiscardQuarantined all=1 queueName=",
                    "RemoveQueue queueName=",
                    "DescribeConsumers queueName=",
                    "PutMessage msgBody=x queueName=",
                    "MoveMessages queueName=DLQ targetQueue=")) {
                assertThat(other.outcome(action + name)).as(action + name).isEqualTo("4440/10100");
            }
        }
        assertThat(other.outcome("Subscribe topicName=news subscriptionName=s protocol=queue endpoint=secret"))
                .isEqualTo("4440/10100");
        assertThat(other.outcome("CreateQueue queueName=q deadLetterQueueName=secret policy=0 maxReceiveCount=1"))
                .isEqualTo("4000/10730");
        assertThat(other.outcome("CancelMove moveId=" + move)).isEqualTo(other.outcome("CancelMove moveId=0"));
        assertThat(List.of("DescribeMoves", "DescribeConnections"))
                .allMatch(action -> other.call(action).number("totalCount") == 0);
        assertThat(List.of(
                        "ListQueue tenant=" + owner.tenant,
                        "ListQueue tenant=nobody",
                        "ListQueue tenant=default",
                        "CreateTenant tenantName=mine",
                        "SetTenantAttributes maxQps=none tenantName=" + other.tenant))
                .map(other::outcome)
                .containsOnly("4000/10461");
        owner.call("ListQuarantined queueName=secret");
        shared.command("quarantine list " + owner.address("secret") + " --tenant " + owner.tenant);
        assertThat(other.outcome("ListQuarantined queueName=$sys.mqtt.sessions"))
                .isEqualTo("4440/10100");
        shared.command("send secret by-operator --tenant " + owner.tenant);
        assertThat(owner.call("ReceiveMessage queueName=secret").text("msgBody"))
                .isEqualTo("by-operator");
    }

    @ParameterizedTest
    @EnumSource
    void clientIdsAndSubscriptionsAreIsolated(Jms client) throws Exception {
        var both = List.of(shared.tenant(""), shared.tenant(""));
        var sessions =
                List.of(both.get(0).session(client, "billing"), both.get(1).session(client, "billing"));
        assertThatThrownBy(() -> both.get(0).session(client, "billing")).isInstanceOf(JMSException.class);
        var consumers = new ArrayList<MessageConsumer>();
        for (var i = 0; i < 2; i++) {
            consumers.add(sessions.get(i)
                    .createDurableSubscriber(
                            sessions.get(i).createTopic(both.get(i).address("news")), "all"));
        }
        for (var i = 0; i < 2; i++) {
            var user = both.get(i);
            user.call("PublishMessage topicName=news msgBody=" + user.tenant);
            assertThat(text(consumers.get(i))).isEqualTo(user.tenant);
            consumers.get(i).close();
            var session = sessions.get(i);
            await().ignoreExceptions().untilAsserted(() -> session.unsubscribe("all"));
            await().until(() ->
                    user.list("DescribeQueues", "queueList", "queueName").equals(List.of("DLQ", "ExpiryQueue")));
        }
    }

    @Test
    void openWireNoLocalSubscriberMissesOnlyItsOwnMessages() throws Exception {
        var user = shared.tenant("");
        var session = user.session(Jms.OPENWIRE, "chat");
        var topic = session.createTopic(user.address("news"));
        var subscriber = session.createConsumer(topic, null, true);

        session.createProducer(topic).send(session.createTextMessage("own"));
        user.call("PublishMessage topicName=news msgBody=other");

        assertThat(text(subscriber)).isEqualTo("other");
    }

    @Test
    void qpidJmsNeedsNoPrefix() throws Exception {
        var user = shared.tenant("");
        var session = user.session(Jms.AMQP);
        session.createProducer(session.createQueue("orders")).send(session.createTextMessage("plain"));
        assertThat(user.call("ReceiveMessage queueName=orders").text("msgBody")).isEqualTo("plain");
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "OPENWIRE"})
    void otherTenantsAddressFailsLikeNonexistentOne(Jms client) throws Exception {
        var owner = shared.tenant("");
        var other = shared.tenant("");
        owner.call("CreateQueue queueName=here");
        assertThat(errors(other, client, owner.address("here")).replace("here", "gone"))
                .isEqualTo(errors(other, client, owner.address("gone")).replace("here", "gone"));
        for (var name : List.of("DLQ", "activemq.management")) {
            errors(other, client, name);
        }
        for (var name : List.of("#", ">", "*.news", "activemq.notifications", "ActiveMQ.Advisory.Connection")) {
            var session = other.session(client);
            assertThatThrownBy(() -> session.createConsumer(session.createTopic(name)), name)
                    .isInstanceOf(JMSException.class);
        }
        var session = other.session(client);
        attempt(() -> session.createProducer(session.createQueue(other.address("DLQ::") + owner.address("here")))
                .send(session.createTextMessage("x")));
        assertThat(owner.call("DescribeOverview").number("messages")).isZero();
    }

    private static String errors(User user, Jms client, String name) throws JMSException {
        var session = user.session(client);
        var queue = session.createQueue(name);
        var all = Arrays.asList(
                catchThrowable(() -> session.createProducer(queue).send(session.createTextMessage("x"))),
                catchThrowable(() -> session.createConsumer(queue)));
        assertThat(all).as(name).doesNotContainNull();
        return all.toString();
    }

    @Test
    void otherTenantsAddressIsNotFoundOverPlainAmqp() throws Exception {
        var owner = shared.tenant("");
        var other = shared.tenant("");
        owner.call("CreateQueue queueName=here");
        try (var client = Client.create();
                var connection = client.connect(
                        "127.0.0.1",
                        shared.node.port(Port.AMQP),
                        new ConnectionOptions().user(other.id).password(SharedTenantNode.KEY))) {
            connection.openSender(other.address("here")).openFuture().get();
            for (var name : List.of(owner.address("here"), owner.address("gone"), "#", "activemq.management", "DLQ")) {
                assertThatThrownBy(
                                () -> connection.openSender(name).openFuture().get(), name)
                        .hasMessageContaining("amqp:not-found");
                assertThatThrownBy(
                                () -> connection.openReceiver(name).openFuture().get(), name)
                        .hasMessageContaining("amqp:not-found");
            }
        }
    }

    @Test
    void stompHidesOtherTenantsAndMqttRejectsTenantUsers() throws Exception {
        var owner = shared.tenant("");
        var other = shared.tenant("");
        owner.call("CreateQueue queueName=some");
        assertThat(stomp(other, other.address("some"))).contains("RECEIPT");
        assertThat(stomp(other, owner.address("some")))
                .contains("ERROR")
                .isEqualTo(stomp(other, owner.address("none")).replace("none", "some"));
        assertThat(List.of(other, shared.user("default", "")))
                .map(this::canConnectOverMqtt)
                .containsExactly(false, true);
    }

    private String stomp(User user, String address) throws IOException {
        try (var socket = new Socket("127.0.0.1", shared.node.port(Port.CORE))) {
            var frames = new Scanner(socket.getInputStream(), UTF_8).useDelimiter("\0");
            socket.getOutputStream()
                    .write(("CONNECT\nlogin:" + user.id + "\npasscode:" + SharedTenantNode.KEY + "\n\n\0")
                            .getBytes(UTF_8));
            assertThat(frames.next()).contains("CONNECTED");
            socket.getOutputStream().write(("SEND\nreceipt:1\ndestination:" + address + "\n\nx\0").getBytes(UTF_8));
            return frames.next();
        }
    }

    private boolean canConnectOverMqtt(User user) throws IOException {
        try (var socket = new Socket("127.0.0.1", shared.node.port(Port.CORE))) {
            var connect = "\0\4MQTT\4\302\0\0\0\1c\0" + (char) user.id.length() + user.id + "\0"
                    + (char) SharedTenantNode.KEY.length() + SharedTenantNode.KEY;
            socket.getOutputStream()
                    .write(("\20" + (char) connect.length() + connect).getBytes(StandardCharsets.ISO_8859_1));
            return Arrays.equals(socket.getInputStream().readNBytes(4), new byte[] {0x20, 2, 0, 0});
        }
    }

    @ParameterizedTest
    @EnumSource
    void temporaryQueuesAndWildcardsStayInTheirTenant(Jms client) throws Exception {
        var owner = shared.tenant("");
        var other = shared.tenant("");
        var session = owner.session(client);
        var foreign = other.session(client);
        for (var temporary : List.of(session.createTemporaryQueue(), session.createTemporaryTopic())) {
            var consumer = session.createConsumer(temporary);
            attempt(() -> foreign.createProducer(temporary).send(foreign.createTextMessage("foreign")));
            session.createProducer(temporary).send(session.createTextMessage("own"));
            assertThat(text(consumer)).isEqualTo("own");
        }
        var all = session.createConsumer(session.createTopic(owner.address(client == Jms.OPENWIRE ? ">" : "#")));
        foreign.createProducer(foreign.createTopic(other.address("news"))).send(foreign.createTextMessage("foreign"));
        session.createProducer(session.createTopic(owner.address("news"))).send(session.createTextMessage("own"));
        assertThat(text(all)).isEqualTo("own");
    }

    @Test
    void craftedNamesCannotEscapeTenant() throws Exception {
        var user = shared.tenant("");
        var other = shared.tenant("");
        try (var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + shared.node.port(Port.CORE));
                var factory = locator.createSessionFactory();
                var core = factory.createSession(user.id, SharedTenantNode.KEY, false, true, true, false, 0)) {
            assertThatThrownBy(() -> core.createQueue(QueueConfiguration.of("*|*.*|x-1-1-1:1:1")
                            .setDurable(false)
                            .setTemporary(true)))
                    .hasMessageContaining("there is no address");
            for (var depth = 0; depth < 8; depth++) {
                var name = user.address("x::").repeat(depth) + other.address("q");
                attempt(() -> core.createQueue(QueueConfiguration.of(name).setAddress(user.address("x"))));
            }
        }
        shared.node.restartAfter(Duration.ZERO);
        assertThat(other.outcome("CreateQueue queueName=q")).isEqualTo("ok");
    }

    @Test
    void coreSubscriberResumesOnNextLeader() throws Exception {
        var user = shared.tenant("");
        try (var factory = new ActiveMQConnectionFactory(
                        "tcp://127.0.0.1:" + shared.node.port(Port.CORE) + "?reconnectAttempts=-1&retryInterval=100");
                var connection = factory.createConnection(user.id, SharedTenantNode.KEY)) {
            connection.start();
            var session = connection.createSession();
            var consumer = session.createSharedDurableConsumer(session.createTopic(user.address("news")), "all");
            shared.node.restartAfter(Duration.ZERO);
            user.call("PublishMessage topicName=news msgBody=after");
            assertThat(text(consumer)).isEqualTo("after");
        }
    }

    @Test
    void otherTenantsOpenXaBranchIsInvisible() throws Exception {
        var xid = new XidImpl(new byte[] {1}, 1, new byte[] {2});
        try (var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + shared.node.port(Port.CORE));
                var own = factory.createXAConnection(shared.tenant("").id, SharedTenantNode.KEY);
                var foreign = factory.createXAConnection(shared.tenant("").id, SharedTenantNode.KEY)) {
            var branch = own.createXASession().getXAResource();
            branch.start(xid, XAResource.TMNOFLAGS);
            branch.end(xid, XAResource.TMSUCCESS);
            assertThatThrownBy(() -> foreign.createXASession().getXAResource().rollback(xid))
                    .isInstanceOf(XAException.class);
            branch.commit(xid, true);
        }
    }

    @Test
    void queueCannotBeCreatedWithoutSession() throws Exception {
        var user = shared.tenant("");
        try (var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + shared.node.port(Port.CORE));
                var factory = locator.createSessionFactory()) {
            var name = SimpleString.of(user.address("planted"));
            ((CoreRemotingConnection) factory.getConnection())
                    .getChannel(1, -1)
                    .send(new CreateQueueMessage(name, name, null, true, false, false));
            factory.createSession(user.id, SharedTenantNode.KEY, false, true, true, false, 0)
                    .close();
        }
        assertThat(user.list("DescribeQueues", "queueList", "queueName")).containsExactly("DLQ", "ExpiryQueue");
    }

    /**
     * Runs the operation and ignores any failure. Not every client is notified of a rejection; what matters is that the
     * operation has no effect.
     */
    private static void attempt(ThrowingCallable deed) {
        var unused = catchThrowable(deed);
    }
}
