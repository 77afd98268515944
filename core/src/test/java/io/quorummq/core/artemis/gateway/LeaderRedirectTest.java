/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import static io.quorummq.core.artemis.engine.GatewayCluster.HOST;
import static io.quorummq.core.artemis.engine.GatewayCluster.acceptor;
import static io.quorummq.core.artemis.engine.GatewayCluster.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.artemis.engine.FreePort;
import io.quorummq.core.artemis.engine.GatewayCluster;
import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.Connection;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.nio.file.Path;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the acceptor option that sends relayed AMQP clients to the leader. */
final class LeaderRedirectTest {
    private static final String ACCEPTOR = "redirecting";

    @TempDir
    Path home;

    @Test
    void clientOfAFollowerMovesToTheLeaderEachTimeThatItConnects() throws Exception {
        try (var cluster = clusterRedirectingTo(0)) {
            for (var n = 0; n < 20; n++) {
                try (var connection = connect(failoverUri(cluster))) {
                    exchangeMessage(connection);

                    assertThat(portOf(connection)).isEqualTo(portOf(cluster.leader()));
                    assertThatThrownBy(() -> connect(uri(cluster.leader())))
                            .isInstanceOf(InvalidClientIDException.class);
                }
                until(() -> cluster.engine().server().getConnectionCount() == 0);
            }
        }
    }

    @Test
    void clientThatCannotReachTheAddressIsRelayed() throws Exception {
        try (var cluster = clusterRedirectingTo(FreePort.next());
                var connection = connect(failoverUri(cluster))) {
            exchangeMessage(connection);

            assertThat(portOf(connection)).isEqualTo(portOf(cluster.follower()));
        }
    }

    @Test
    void onlyAnAmqpClientWithALoginLearnsTheAddress() throws Exception {
        var login = TestEngine.CREDENTIAL;
        try (var cluster = clusterRedirectingTo(0);
                var core = new ActiveMQConnectionFactory("tcp://" + HOST + ":" + portOf(cluster.follower()));
                var relayed = core.createConnection(login.secretId(), login.secretKey())) {
            exchangeMessage(relayed);
            var address = HOST + ":" + portOf(cluster.leader());

            assertThatThrownBy(() -> connect(uri(cluster.follower()))).hasMessageContaining("leader at " + address);
            assertThatThrownBy(() -> new JmsConnectionFactory(uri(cluster.follower()))
                            .createConnection(login.secretId(), "wrong")
                            .start())
                    .isInstanceOf(JMSSecurityException.class)
                    .hasMessageNotContaining(address);
        }
    }

    /** Port 0 stands for that of each node's acceptor. */
    private GatewayCluster clusterRedirectingTo(int port) throws Exception {
        var address = HOST + ":" + (port == 0 ? GatewayCluster.OWN_PORT : port);
        return new GatewayCluster(home, acceptor(ACCEPTOR, "protocols=CORE,AMQP;amqpRedirectAddress=" + address))
                .serve();
    }

    private static int portOf(Gateway node) {
        return node.port(ACCEPTOR).orElseThrow();
    }

    private static int portOf(Connection connection) {
        return ((JmsConnection) connection).getConnectedURI().getPort();
    }

    private static String uri(Gateway node) {
        return "amqp://" + HOST + ":" + portOf(node);
    }

    private static String failoverUri(GatewayCluster cluster) {
        return "failover:(" + uri(cluster.follower()) + ")?failover.startupMaxReconnectAttempts=5";
    }

    private static Connection connect(String uri) throws JMSException {
        var login = TestEngine.CREDENTIAL;
        var connection = new JmsConnectionFactory(uri).createConnection(login.secretId(), login.secretKey());
        try {
            connection.setClientID("billing");
        } catch (JMSException e) {
            connection.close();
            throw e;
        }
        return connection;
    }

    private static void exchangeMessage(Connection connection) throws JMSException {
        connection.start();
        var session = connection.createSession();
        var queue = session.createQueue("orders");
        session.createProducer(queue).send(session.createTextMessage("first"));
        assertThat(session.createConsumer(queue).receive(GatewayCluster.PATIENCE.toMillis()))
                .isNotNull();
    }
}
