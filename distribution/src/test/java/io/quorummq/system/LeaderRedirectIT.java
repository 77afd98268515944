/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.jms.QuorumMqConnectionFactory;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.testing.LongGroup;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the JMS adapter follows the leader over TLS, although it knows only the address of a follower. */
@LongGroup.Failover
final class LeaderRedirectIT {
    private static final String PASSWORD = "changeit1";

    @Test
    void clientMovesToEachNewLeader(@TempDir Path directory) throws Exception {
        var keyStore = TestKeyStore.create(directory, PASSWORD);
        TestCluster.in(directory).use(cluster -> {
            cluster.disableLeaderBalancing();
            for (var node : cluster.nodes()) {
                new BrokerXmlEditor(node.home())
                        .replace(
                                "protocols=AMQP;",
                                "$0sslEnabled=true;keyStorePath=%s;keyStorePassword=%s;amqpRedirectAddress=%s;"
                                        .formatted(keyStore, PASSWORD, node.at(Port.AMQP)));
            }
            cluster.startAll();
            cluster.awaitHealthy(PATIENCE);
            var first = cluster.awaitLeader(PATIENCE);
            var followers = cluster.followers();
            var login = cluster.access().credential();
            var uri =
                    "quorummqs://%s?jms.clientID=billing&transport.trustStoreLocation=%s&transport.trustStorePassword=%s"
                            .formatted(followers.get(0).at(Port.AMQP), keyStore, PASSWORD);

            try (var context =
                    new QuorumMqConnectionFactory(uri, login.secretId(), login.secretKey()).createContext()) {
                var queue = context.createQueue("orders");
                send(context, "first");
                awaitDirectClient(first);

                cluster.shards().transfer(0, followers.get(1));

                awaitDirectClient(followers.get(1));
                send(context, "second");
                var consumer = context.createConsumer(queue);
                assertThat(consumer.receiveBody(String.class, PATIENCE.toMillis()))
                        .isEqualTo("first");
                assertThat(consumer.receiveBody(String.class, PATIENCE.toMillis()))
                        .isEqualTo("second");
            }
        });
    }

    private static void send(JMSContext context, String body) {
        context.createProducer().send(context.createQueue("orders"), body);
    }

    private static void awaitDirectClient(LocalNode leader) {
        await().atMost(PATIENCE)
                .until(() -> connections(leader, "local") == 1 && connections(leader, "relayed_in") == 0);
    }

    private static double connections(LocalNode node, String state) throws Exception {
        return node.metric("quorummq_gateway_connections{state=\"" + state + "\"");
    }
}
