/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.queues.SharedTenantNode.Jms;
import io.quorummq.queues.SharedTenantNode.User;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that {@code config apply} disconnects the OpenWire, STOMP and MQTT consumers that lose their permission, and
 * that the remaining consumer gets their messages. {@code ConfigurationReloadTest} covers core and AMQP.
 */
final class RemovedPermissionTest extends SharedNodeTestBase {
    private static final Duration PATIENCE = Duration.ofMillis(SharedTenantNode.PATIENCE);

    private User admin;
    private User leaver;
    private User stayer;

    @Override
    String brokerXml(String usual) {
        return usual.replace("<address-settings>", """
            <security-settings>
              <security-setting match="#"><permission type="consume" roles="stayer"/></security-setting>
            </security-settings>
            <address-settings>""");
    }

    @BeforeEach
    void allowBothRoles() throws IOException {
        allow("leaver,stayer");
        admin = shared.user("default", "--role=quorummq-admin");
        leaver = shared.user("default", "--role=leaver");
        stayer = shared.user("default", "--role=stayer");
    }

    @Test
    void openWireConsumerLosesItsConnectionAndItsMessage() throws Exception {
        fill("classic");
        // The node closes this connection, after which closing it here would fail.
        var leaving = ClassicClient.at("tcp://127.0.0.1:" + port() + "?jms.watchTopicAdvisories=false")
                .createConnection(leaver.id, SharedTenantNode.KEY);
        var lost = new CompletableFuture<JMSException>();
        leaving.setExceptionListener(lost::complete);
        assertThat(SharedTenantNode.text(consumer(leaving, "classic"))).isEqualTo("held");
        var staying = consumer(stayer.connect(Jms.OPENWIRE), "classic");

        allow("stayer");

        assertThat(lost).succeedsWithin(PATIENCE);
        assertThat(SharedTenantNode.text(staying)).isEqualTo("held");
    }

    @Test
    void stompConsumerLosesItsConnectionAndItsMessage() throws Exception {
        fill("stomp");
        try (var leaving = new StompTestClient(port());
                var staying = new StompTestClient(port())) {
            subscribe(leaving, leaver);
            assertThat(leaving.bodies(1)).containsExactly("held");
            subscribe(staying, stayer);

            allow("stayer");

            var error = leaving.response();
            assertThat(error.getAction()).isEqualTo("ERROR");
            assertThat(error.getHeaders().get("message")).contains("no longer has permission");
            assertThat(staying.bodies(1)).containsExactly("held");
        }
    }

    @Test
    void mqttConsumerLosesItsConnectionAndItsMessage() throws Exception {
        fill("mqtt");
        var leaving = new MqttClient("tcp://127.0.0.1:" + port(), "leaving", new MemoryPersistence());
        var staying = new MqttClient("tcp://127.0.0.1:" + port(), "staying", new MemoryPersistence());
        try {
            assertThat(subscribe(leaving, leaver)).succeedsWithin(PATIENCE);
            var redelivered = subscribe(staying, stayer);
            assertThat(redelivered).isNotDone();

            allow("stayer");

            await().atMost(PATIENCE).until(() -> !leaving.isConnected());
            assertThat(redelivered).succeedsWithin(PATIENCE).isEqualTo("held");
            assertThat(staying.isConnected()).isTrue();
        } finally {
            close(leaving);
            close(staying);
        }
    }

    private void allow(String roles) throws IOException {
        var home = shared.node.home();
        var xml = Files.readString(home.brokerXml()).replace("roles=\"stayer\"", "roles=\"" + roles + "\"");
        shared.command("config apply " + Files.writeString(home.directory().resolve("next.xml"), xml));
    }

    private void fill(String queue) {
        admin.call("CreateQueue queueName=" + queue);
        admin.call("SendMessage queueName=" + queue + " msgBody=held");
    }

    private int port() {
        return shared.node.port(Port.CORE);
    }

    private static MessageConsumer consumer(Connection connection, String queue) throws JMSException {
        connection.start();
        var session = connection.createSession(false, Session.CLIENT_ACKNOWLEDGE);
        return session.createConsumer(session.createQueue(queue));
    }

    private static void subscribe(StompTestClient client, User user) throws Exception {
        client.connect(user.id, "1.2", "");
        client.confirm("SUBSCRIBE id:1 ack:client destination:/queue/stomp");
    }

    /** Returns the body of the first message, which is never acknowledged. */
    private static CompletableFuture<String> subscribe(MqttClient client, User user) throws MqttException {
        var options = new MqttConnectOptions();
        options.setUserName(user.id);
        options.setPassword(SharedTenantNode.KEY.toCharArray());
        var received = new CompletableFuture<String>();
        client.setManualAcks(true);
        client.connect(options);
        client.subscribe("mqtt", 1, (topic, message) -> received.complete(new String(message.getPayload(), UTF_8)));
        return received;
    }

    private static void close(MqttClient client) throws MqttException {
        if (client.isConnected()) {
            client.disconnect(0);
        }
        client.close(true);
    }
}
