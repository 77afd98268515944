/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static io.quorummq.cli.RestrictedClients.ADD_USER;
import static io.quorummq.cli.RestrictedClients.USER;
import static io.quorummq.cli.RestrictedClients.assertDenied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.config.Port;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.TestNode;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the user that {@code credential add --send --consume} creates on an instance without security settings. */
@Tag("slow")
final class RestrictedUserTest {
    private static final String DEFAULT_PROTOCOLS = "protocols=CORE,AMQP;";
    static final String ALL_PROTOCOLS = "protocols=CORE,AMQP,OPENWIRE,STOMP,MQTT;";

    @TempDir
    private Path directory;

    @Test
    void userIsRestrictedOverEveryProtocol() throws Exception {
        try (var node = new TestNode(directory, xml -> xml.replace(DEFAULT_PROTOCOLS, ALL_PROTOCOLS))) {
            new CliRunner(node).out(ADD_USER);

            new RestrictedClients(node.port(Port.CORE), node.port(Port.CMQ), TestNode.CREDENTIAL).verify(directory);

            try (var classic = ClassicClient.at("tcp://127.0.0.1:" + node.port(Port.CORE))
                    .createConnection(USER.secretId(), USER.secretKey())) {
                classic.setClientID("billing");
                assertDenied(() ->
                        classic.createSession(false, Session.AUTO_ACKNOWLEDGE).unsubscribe("eu"));
                var session = classic.createSession(false, Session.AUTO_ACKNOWLEDGE);
                assertDenied(() -> session.createConsumer(session.createTopic("ActiveMQ.Advisory.TempQueue")));
            }
            try (var locator = ActiveMQClient.createServerLocator("tcp://127.0.0.1:" + node.port(Port.CORE));
                    var factory = locator.createSessionFactory();
                    var core = factory.createSession(USER.secretId(), USER.secretKey(), false, true, true, false, 0)) {
                for (var routing : RoutingType.values()) {
                    assertDenied(() -> core.createQueue(
                            QueueConfiguration.of("orders::tap").setRoutingType(routing)));
                }
                assertDenied(() -> core.createQueue(QueueConfiguration.of("billing.us")
                        .setRoutingType(RoutingType.ANYCAST)
                        .setFilterString("a=1")));
                assertDenied(
                        () -> core.createQueue(QueueConfiguration.of("#::all").setRoutingType(RoutingType.MULTICAST)));
                assertDenied(() -> core.deleteQueue("billing.eu"));
                assertDenied(() -> core.createProducer("activemq.management").send(core.createMessage(true)));
            }
        }
    }

    @Test
    void userCannotShapeOrTakeTheQueuesOfOthers() throws Exception {
        try (var node = new TestNode(directory, xml -> xml);
                var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE))) {
            new CliRunner(node).out(ADD_USER);
            try (var shop = factory.createContext(USER.secretId(), USER.secretKey());
                    var other =
                            factory.createContext(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey())) {
                for (var attribute : List.of(
                        "ring-size=1",
                        "purge-on-no-consumers=true",
                        "last-value-key=k",
                        "max-consumers=0",
                        "enabled=false",
                        "auto-delete-message-count=-1")) {
                    assertDenied(() -> shop.createProducer().send(shop.createQueue("orders?" + attribute), "x"));
                }
                other.createConsumer(other.createQueue("orders::warehouse"));
                assertDenied(() -> shop.createProducer().send(shop.createQueue("orders"), "x"));

                var topic = shop.createTopic("billing.news");
                assertDenied(() -> shop.createSharedDurableConsumer(topic, "payments"));
                shop.createSharedConsumer(topic, "payments").close();
                other.createSharedDurableConsumer(topic, "audit").close();
                assertDenied(() -> shop.createSharedDurableConsumer(topic, "audit"));
                assertDenied(() -> shop.unsubscribe("audit"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "acme"})
    void classicClientRepliesInATransactionWithoutLearningOtherTemporaryQueues(String tenant) throws Exception {
        try (var node = new TestNode(directory, xml -> xml.replace(DEFAULT_PROTOCOLS, ALL_PROTOCOLS))) {
            var shell = new CliRunner(node);
            shell.out("tenant create acme");
            shell.out("credential add client --secret-key=keyOfTheTestUser --send jobs --tenant " + tenant);
            shell.out("credential add server --secret-key=keyOfTheTestUser --consume jobs --tenant " + tenant);
            var factory = ClassicClient.at("tcp://127.0.0.1:" + node.port(Port.CORE));
            try (var client = factory.createConnection("client", "keyOfTheTestUser");
                    var server = factory.createConnection("server", "keyOfTheTestUser");
                    var later = factory.createConnection("server", "keyOfTheTestUser")) {
                client.start();
                server.start();
                var asking = client.createSession(false, Session.AUTO_ACKNOWLEDGE);
                var jobs = asking.createQueue(tenant.equals("acme") ? "acme.jobs" : "jobs");
                var unrelated = asking.createTemporaryQueue();
                var request = asking.createTextMessage("x".repeat(600_000));
                request.setJMSReplyTo(asking.createTemporaryQueue());
                var replies = asking.createConsumer(request.getJMSReplyTo());
                asking.createProducer(jobs).send(request);
                var received = (TextMessage) server.createSession(false, Session.AUTO_ACKNOWLEDGE)
                        .createConsumer(jobs)
                        .receive(ShardedCluster.PATIENCE.toMillis());
                assertThat(received.getText()).hasSameSizeAs(request.getText());

                for (var connection : List.of(server, later)) {
                    var session = connection.createSession(true, Session.SESSION_TRANSACTED);
                    session.createProducer(received.getJMSReplyTo()).send(session.createMessage());
                    session.commit();
                    assertThat(replies.receive(ShardedCluster.PATIENCE.toMillis()))
                            .isNotNull();
                    assertThatThrownBy(() -> session.createProducer(unrelated).send(session.createMessage()))
                            .hasMessageContaining("deleted");
                }
            }
        }
    }

    @Test
    void restrictionClosesConnectionsSurvivesAnExportAndCannotBeLiftedByAccident() throws Exception {
        try (var node = new TestNode(directory, xml -> xml)) {
            var shell = new CliRunner(node);
            var url = "--endpoint=" + node.cmqEndpoints().get(0);
            shell.out("credential add app --secret-key=keyOfTheTestUser --role=quorummq-full-access");
            try (var connection = new JmsConnectionFactory("amqp://127.0.0.1:" + node.port(Port.AMQP))
                    .createConnection("app", "keyOfTheTestUser")) {
                var closed = new CompletableFuture<Exception>();
                connection.setExceptionListener(closed::complete);
                connection.createSession();
                shell.out("credential set app --send orders", url);
                assertThat(closed).succeedsWithin(ShardedCluster.PATIENCE);
            }
            for (var option : List.of("--send=", "--send=orders-*", "--send=a,quorummq-admin")) {
                shell.runExpecting(2, "credential set app " + option);
            }
            shell.out("credential add ops --role quorummq-admin");
            shell.out("credential add plain --role=quorummq-full-access");
            var exported = shell.out("definitions export");
            List.of("app", "ops", "plain").forEach(user -> shell.out("credential remove " + user));

            // The second import finds the users that the first has created.
            for (var i = 0; i < 2; i++) {
                shell.withInput(exported).out("definitions import -", url);
                assertThat(shell.out("credential list").lines()).contains("ops roles=quorummq-full-access");
            }
            shell.withInput(exported).out("definitions import - --grant-admin", url);

            assertThat(shell.out("credential list").lines())
                    .contains(
                            "app roles=quorummq-send:orders",
                            "ops roles=quorummq-admin",
                            "plain roles=quorummq-full-access");
        }
    }

    @Test
    @LongGroup.Shards
    void userIsRestrictedOnOtherShards() throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            new BrokerXmlEditor(cluster.home("n1").directory()).replace(DEFAULT_PROTOCOLS, ALL_PROTOCOLS);
            cluster.start("n1");
            cluster.command("shard", "split", "--spread", "--yes", "--tenant=default", "--prefix=zz");
            cluster.command((ADD_USER + " --near=zz").split(" "));

            new RestrictedClients(cluster.port("n1", Port.CORE), cluster.port("n1", Port.CMQ), ShardedCluster.OPERATOR)
                    .verify(directory);
        }
    }
}
