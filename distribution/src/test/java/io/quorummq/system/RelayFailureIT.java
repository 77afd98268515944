/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static io.quorummq.system.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients of followers during failures that close no connection: dropped packets and a frozen leader. */
@LongGroup.Failover
final class RelayFailureIT {
    private static final String QUEUE = "orders";

    /** Shorter than the minute after which the broker and the client would give up an idle connection by themselves. */
    private static final Duration NOTICED_MAX = Duration.ofSeconds(45);

    @Test
    void clientsOfFollowersDoNotWaitForTheirOwnTimeouts(@TempDir Path directory) throws Exception {
        TestCluster.in(directory).with(Set.of(FaultPrerequisite.NETWORK)).use(cluster -> {
            followersRefuseClientsUntilTheFirewallAllowsTheRelayPort(cluster);
            clientsLeaveAFrozenLeader(cluster);
            bothEndsGiveUpTheConnectionsOfACutOffFollower(cluster);
        });
    }

    private static void followersRefuseClientsUntilTheFirewallAllowsTheRelayPort(LocalCluster cluster)
            throws Exception {
        for (var node : cluster.nodes()) {
            node.network().blockPort(node.socketAddress(Port.RELAY).getPort());
        }
        cluster.startAll();
        cluster.awaitHealthy(PATIENCE);
        var follower = cluster.followers().get(0);

        assertRefuses(cluster, follower);
        assertThat(follower.output()).contains(":17400 of the leader", "check that the firewall allows it");
        connect(cluster, cluster.awaitLeader(PATIENCE)).close();

        for (var node : cluster.nodes()) {
            node.network().heal();
        }
        for (var node : cluster.nodes()) {
            awaitConnection(cluster, node).close();
        }
    }

    private static void clientsLeaveAFrozenLeader(LocalCluster cluster) throws Exception {
        var leader = cluster.awaitLeader(PATIENCE);
        var follower = cluster.followers().get(0);
        try (var before = connect(cluster, follower)) {
            var failure = failureOf(before);

            leader.pause();

            // The follower still relays to the frozen leader, and must pass this client on to the next one.
            try (var during = connect(cluster, follower)) {
                var session = during.createSession();
                session.createProducer(session.createQueue(QUEUE)).send(session.createTextMessage("order"));
            }
            assertThat(failure).succeedsWithin(NOTICED_MAX);
        } finally {
            leader.resume();
        }
        cluster.awaitHealthy(PATIENCE);
    }

    private static void bothEndsGiveUpTheConnectionsOfACutOffFollower(LocalCluster cluster) throws Exception {
        var leader = cluster.awaitLeader(PATIENCE);
        var follower = cluster.followers().get(0);
        try (var stranded = awaitConnection(cluster, follower);
                var other = connect(cluster, leader)) {
            var failure = failureOf(stranded);
            assertThat(receiveWithoutAcknowledging(stranded)).isEqualTo("order");

            follower.network().isolateFromPeers();

            assertThat(receiveWithoutAcknowledging(other))
                    .as("released by the leader")
                    .isEqualTo("order");
            assertThat(failure).succeedsWithin(NOTICED_MAX);
            await().atMost(PATIENCE).until(() -> !follower.isReady());
            assertRefuses(cluster, follower);
        }
    }

    private static Connection connect(LocalCluster cluster, LocalNode node) throws JMSException {
        var login = cluster.access().credential();
        var connection = new JmsConnectionFactory("amqp://" + node.at(Port.AMQP) + "?jms.connectTimeout=60000")
                .createConnection(login.secretId(), login.secretKey());
        connection.start();
        return connection;
    }

    private static Connection awaitConnection(LocalCluster cluster, LocalNode node) {
        return await().atMost(PATIENCE).ignoreExceptions().until(() -> connect(cluster, node), connection -> true);
    }

    private static void assertRefuses(LocalCluster cluster, LocalNode node) {
        assertThatThrownBy(() -> connect(cluster, node)).hasRootCauseInstanceOf(ConnectException.class);
    }

    private static CompletableFuture<JMSException> failureOf(Connection connection) throws JMSException {
        var failure = new CompletableFuture<JMSException>();
        connection.setExceptionListener(failure::complete);
        return failure;
    }

    private static String receiveWithoutAcknowledging(Connection connection) throws JMSException {
        var session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        var message = session.createConsumer(session.createQueue(QUEUE)).receive(NOTICED_MAX.toMillis());
        assertThat(message).isNotNull();
        return message.getBody(String.class);
    }
}
