/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.OPERATOR;
import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cli.SpreadTenant;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.openwire.ClassicClient;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests forwarding between the shards of a running node, and what operators see and back up of it. */
@Tag("slow")
final class ForwardingBackupTest {
    private static final String LARGE = "x".repeat(700_000);

    @Test
    void waitingMessagesAreVisibleAndSurviveABackup(@TempDir Path directory) throws Exception {
        var backup = directory.resolve("backup").toString();
        try (var cluster = create(directory.resolve("original"))) {
            cluster.start("n1");
            SpreadTenant.splitOff(cluster, "default", "orders");
            cluster.command("queue", "create", "orders");
            cluster.command(
                    "credential",
                    "add",
                    "AKIDorders",
                    "--secret-key=keyOfTheTestUser",
                    "--near=orders",
                    "--role=quorummq-full-access");
            assertThat(cluster.command("shard", "outboxes")).contains("No messages are waiting");

            var classic = ClassicClient.at("tcp://127.0.0.1:" + cluster.port("n1", Port.CORE));
            try (var connection = classic.createConnection(OPERATOR.secretId(), OPERATOR.secretKey())) {
                send(connection, "first", "second");
            }
            try (var connection = cluster.amqp("n1", OPERATOR)) {
                send(connection, LARGE);
            }

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.command("shard", "outboxes"))
                            .containsPattern("orders +0 +1 +2 +[0-9]+ s +.*orders"));
            assertThat(cluster.metrics("n1")).contains("quorummq_outbox_messages{shard=\"0\"} 2.0");
            assertThat(cluster.command("backup", backup)).contains("Backed up all 2 shards");
        }

        try (var restored = create(directory.resolve("restored"))) {
            assertThat(restored.commandOn("n1", "restore", backup).exitCode()).isZero();
            restored.start("n1");
            restored.command("cluster", "resume");
            try (var producer = restored.amqp("n1", OPERATOR);
                    var connection = restored.amqp("n1", new Credential("AKIDorders", "keyOfTheTestUser"))) {
                send(producer, "last");

                var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                var consumer = session.createConsumer(session.createQueue("orders"));
                for (var body : List.of("first", "second", LARGE, "last")) {
                    assertThat(consumer.receive(PATIENCE.toMillis()).getBody(String.class))
                            .isEqualTo(body);
                }
            }
        }
    }

    /** Creates a node on which the queue {@code orders} has room for one message. A divert's copies wait for room. */
    private static ShardedCluster create(Path directory) throws IOException {
        var cluster = new ShardedCluster(directory, 1, 1);
        var brokerXml = new BrokerXmlEditor(cluster.home("n1").directory());
        brokerXml.replace("protocols=CORE,AMQP;", "protocols=CORE,AMQP,OPENWIRE;");
        brokerXml.replace(
                "</address-settings>",
                "<address-setting match='orders'><max-size-bytes>1</max-size-bytes>"
                        + "<address-full-policy>FAIL</address-full-policy></address-setting>$0");
        brokerXml.replace(
                "</address-settings>",
                "$0<diverts><divert name='in'><address>inbox</address><forwarding-address>orders</forwarding-address>"
                        + "<exclusive>true</exclusive></divert></diverts>");
        return cluster;
    }

    private static void send(Connection connection, String... bodies) throws JMSException {
        var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        var producer = session.createProducer(session.createQueue("inbox"));
        for (var body : bodies) {
            producer.send(session.createTextMessage(body));
        }
    }
}
