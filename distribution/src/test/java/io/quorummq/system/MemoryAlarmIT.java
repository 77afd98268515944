/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.TestNode;
import jakarta.jms.DeliveryMode;
import jakarta.jms.TextMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node whose memory alarm threshold is lower than the heap that it needs when idle. */
final class MemoryAlarmIT {
    private static final String SETTING = "memory-alarm-percent";
    private static final String USER = TestNode.CREDENTIAL.secretId();
    private static final String KEY = TestNode.CREDENTIAL.secretKey();

    @Test
    void alarmIsVisibleToOperatorsAndClients(@TempDir Path directory) throws Exception {
        var launcher = DistributionLauncher.assembled(directory)
                .with(Map.of("QUORUMMQ_SECRET_ID", USER, "QUORUMMQ_SECRET_KEY", KEY, "QUORUMMQ_JAVA_OPTS", "-Xmx256m"));
        var offset = ReservedPorts.offset(1);
        assertThat(launcher.run("create", "home", "--port-offset=" + offset).exitCode())
                .isZero();
        lowerThreshold(directory.resolve("home/etc/broker.xml"));
        var endpoint = "127.0.0.1:" + (Port.CORE.defaultNumber() + offset);

        try (var node = RunningNode.start(launcher, directory, List.of(), "--home=home")) {
            await().atMost(TestCluster.PATIENCE).until(() -> metrics(node).contains("quorummq_memory_alarm 2.0"));

            assertThat(launcher.run("cluster", "status", "--home=home").out())
                    .contains("warning: n1: the memory alarm is raised", "producers are rejected");
            assertThat(launcher.run("cluster", "status", "--json", "--home=home")
                            .out())
                    .containsPattern("\"memoryAlarm\": ?\"rejecting\"")
                    .containsPattern("\"state\": ?\"ok\"");
            assertThat(launcher.run("send", "DLQ", "rejected", "--home=home").err())
                    .contains(SETTING);
            try (var amqp = new JmsConnectionFactory("amqp://" + endpoint).createContext(USER, KEY)) {
                assertThatThrownBy(() -> amqp.createProducer().send(amqp.createQueue("DLQ"), "rejected"))
                        .hasMessageContaining(SETTING);
            }
            sendAndReceiveByOpenWire(endpoint);

            assertThat(Files.readString(directory.resolve("home/log/quorummq.log")))
                    .containsOnlyOnce("Memory alarm raised")
                    .doesNotContain("Message to DLQ rejected");
        }
    }

    private static void sendAndReceiveByOpenWire(String endpoint) throws Exception {
        try (var connection = ClassicClient.at("tcp://" + endpoint).createConnection(USER, KEY)) {
            connection.start();
            var session = connection.createSession();
            var queue = session.createQueue("DLQ");
            var producer = session.createProducer(queue);

            assertThatThrownBy(() -> producer.send(session.createTextMessage("rejected")))
                    .hasMessageContaining(SETTING);
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            producer.send(session.createTextMessage("unconfirmed"));

            assertThat(((TextMessage) session.createConsumer(queue).receive(30_000)).getText())
                    .isEqualTo("unconfirmed");
        }
    }

    private static void lowerThreshold(Path brokerXml) throws IOException {
        Files.writeString(
                brokerXml,
                TestNode.withOpenWire(Files.readString(brokerXml))
                        .replace(
                                "QueuePlugin\"/>",
                                "QueuePlugin\"><property key=\"" + SETTING + "\" value=\"2\"/>"
                                        + "<property key=\"memory-alarm-throttle-seconds\" value=\"0\"/></broker-plugin>"));
    }

    private static String metrics(RunningNode node) throws IOException {
        try (var page = node.adminEndpoint().resolve("/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }
}
