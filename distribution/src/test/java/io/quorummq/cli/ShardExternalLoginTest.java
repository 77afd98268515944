/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.config.Port;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node admits external users only on request, and routes them to the shard of their tenant. */
final class ShardExternalLoginTest {
    private static final String PLUGIN = """
            <broker-plugins>
              <broker-plugin class-name="io.quorummq.core.artemis.LoginPlugin">
                <property key="external-logins" value="true"/>
                <property key="group.acme" value="roles=quorummq-admin tenant=acme"/>
              </broker-plugin>
            """;

    @Test
    void externalUsersReachTheirTenantOnceTheOperatorEnablesThem(@TempDir Path directory) throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 2)) {
            var home = cluster.home("n1");
            var brokerXml = new BrokerXmlEditor(home.directory());
            brokerXml.replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE;");
            Files.writeString(
                    home.etc().resolve("login.config"),
                    "activemq { " + TeamLoginModule.class.getName() + " required; };");
            cluster.start("n1");
            cluster.command("tenant", "create", "acme", "--shard=1");
            var endpoint = "127.0.0.1:" + cluster.port("n1", Port.CORE);
            var clients = List.<ConnectionFactory>of(
                    new ActiveMQConnectionFactory("tcp://" + endpoint),
                    new JmsConnectionFactory("amqp://" + endpoint),
                    ClassicClient.at("tcp://" + endpoint + "?jms.watchTopicAdvisories=false"));
            requireRejected(clients.get(0), "alice@acme", TeamLoginModule.PASSWORD);

            cluster.stop("n1");
            brokerXml.replace("<broker-plugins>", PLUGIN);
            cluster.start("n1");

            for (var client : clients) {
                sendAndReceive(client);
                requireRejected(client, "alice@acme", "wrong");
                requireRejected(client, "bob@unmapped", TeamLoginModule.PASSWORD);
            }
            assertThat(cluster.metrics("n1"))
                    .containsPattern("quorummq_login_verifications_total\\{.*result=\"accepted\".*} [1-9]");
        }
    }

    private static void sendAndReceive(ConnectionFactory client) throws JMSException {
        try (var connection = client.createConnection("alice@acme", TeamLoginModule.PASSWORD)) {
            connection.start();
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var queue = session.createQueue("acme.orders");
            session.createProducer(queue).send(session.createTextMessage("hello"));

            var message = session.createConsumer(queue).receive(ShardedCluster.PATIENCE.toMillis());

            assertThat(((TextMessage) message).getText()).isEqualTo("hello");
        }
    }

    /** The client of ActiveMQ Classic throws the exceptions of {@code javax.jms}, so only the text is checked. */
    private static void requireRejected(ConnectionFactory client, String user, String password) {
        assertThatThrownBy(() -> {
                    try (var connection = client.createConnection(user, password)) {
                        connection.start();
                    }
                })
                .hasStackTraceContaining("Security");
    }
}
