/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static io.quorummq.cli.ShardedCluster.OPERATOR;
import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.config.Port;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the JMS clients of a real tenant reach its shard. */
final class ShardLoginTest {
    @Test
    void tenantOnADataShardExchangesMessagesBetweenAllJmsClients(@TempDir Path directory)
            throws IOException, JMSException {
        try (var cluster = new ShardedCluster(directory, 1, 2)) {
            new BrokerXmlEditor(cluster.home("n1").directory())
                    .replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE;");
            cluster.start("n1");
            cluster.command("tenant", "create", "acme", "--shard=1");
            cluster.command(
                    "credential",
                    "add",
                    "AKIDacme",
                    "--secret-key=keyOfTheTestUser",
                    "--tenant=acme",
                    "--role=quorummq-full-access");
            var endpoint = "127.0.0.1:" + cluster.port("n1", Port.CORE);
            var classic = "tcp://" + endpoint + "?jms.watchTopicAdvisories=false";
            var clients = List.<ConnectionFactory>of(
                    ClassicClient.at(classic),
                    ClassicClient.at(classic + "&wireFormat.tightEncodingEnabled=false"),
                    new ActiveMQConnectionFactory("tcp://" + endpoint),
                    new JmsConnectionFactory("amqp://" + endpoint));

            for (var i = 0; i < clients.size(); i++) {
                try (var sender = clients.get(i).createConnection("AKIDacme", "keyOfTheTestUser");
                        var receiver = clients.get((i + 1) % clients.size())
                                .createConnection("AKIDacme", "keyOfTheTestUser")) {
                    var sending = sender.createSession(false, Session.AUTO_ACKNOWLEDGE);
                    sending.createProducer(sending.createQueue("acme.orders")).send(sending.createTextMessage("m" + i));
                    var receiving = receiver.createSession(false, Session.AUTO_ACKNOWLEDGE);
                    receiver.start();

                    var message = receiving
                            .createConsumer(receiving.createQueue("acme.orders"))
                            .receive(PATIENCE.toMillis());

                    assertThat(((TextMessage) message).getText()).isEqualTo("m" + i);
                }
            }
            try (var operator = clients.get(0).createConnection(OPERATOR.secretId(), OPERATOR.secretKey())) {
                var session = operator.createSession(false, Session.AUTO_ACKNOWLEDGE);
                var queue = session.createQueue("acme.orders");

                assertThatThrownBy(() -> session.createProducer(queue)).hasMessageContaining("--near acme.orders");
                assertThatThrownBy(() -> session.createConsumer(queue)).hasMessageContaining("--near acme.orders");
            }
        }
    }
}
