/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_3_1_1;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_5;
import static io.quorummq.core.artemis.engine.RawMqttClient.clean;
import static io.quorummq.core.artemis.engine.RawMqttClient.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttProperties.MqttPropertyType;
import io.quorummq.core.artemis.engine.MqttTestFixture;
import io.quorummq.core.artemis.engine.RawMqttClient;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.credential.Credential;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the acceptor options that the replacements of Artemis' MQTT handlers must honor. */
final class MqttAcceptorOptionsTest {
    private static final String OPTIONS =
            "?allowLinkStealing=false;closeMqttConnectionOnPublishAuthorizationFailure=false;"
                    + "defaultMaximumInFlightPublishMessages=1;defaultMqttSessionExpiryInterval=5;maximumPacketSize=500;"
                    + "serverKeepAlive=50;topicAliasMaximum=2;";
    private static final String PERMISSIONS = """
            <security-settings><security-setting match="#">
              <permission type="send" roles="senders"/>
            </security-setting></security-settings>
            """;

    private static MqttTestFixture mqtt;

    @BeforeAll
    static void start(@TempDir Path home) {
        mqtt = new MqttTestFixture(
                home,
                xml -> xml.replace("?", OPTIONS).replace("<address-settings>", PERMISSIONS + "<address-settings>"));
    }

    @AfterAll
    static void stop() throws IOException {
        mqtt.close();
    }

    @Test
    void limitsAreAnnouncedAndEnforced() throws IOException {
        var client = mqtt.connect();
        var announced = client.connAckProperties();
        assertThat(announced
                        .getProperty(MqttPropertyType.SERVER_KEEP_ALIVE.value())
                        .value())
                .isEqualTo(50);

        client.send(message("topic", 1, "x".repeat(600)).build());
        assertThat(client.disconnectReason()).contains("mqttMaxPacketSize=500");

        var other = mqtt.connect();
        other.send(message("topic", 1, "x")
                .properties(RawMqttClient.property(MqttPropertyType.TOPIC_ALIAS, 3))
                .build());
        assertThat(other.disconnectReason()).contains("between 1 and 2");
    }

    @Test
    void clientIdStaysWithItsFirstConnection() throws IOException {
        var first = mqtt.connect(clean(MQTT_5, "taken"));

        assertThat(mqtt.connect(clean(MQTT_5, "taken")).returnCode())
                .isNotEqualTo(MqttConnectReturnCode.CONNECTION_ACCEPTED);
        first.publish("topic", "still connected");
    }

    @Test
    void deniedPublishLeavesTheConnectionOpen() throws IOException {
        var guest = new Credential("AKIDguest", "secretKeyOfTheGuest").withRoles(List.of("guests"));
        mqtt.engine.credentials().put(guest.secretId(), guest);
        var subscriber = mqtt.subscriber("denied");
        var client = mqtt.connect(RawMqttClient.as(guest, clean(MQTT_3_1_1, "guest")));

        client.publish("denied", "first");
        client.publish("denied", "second");

        assertThat(subscriber.takeAll("denied")).isEmpty();
    }

    @Test
    void defaultsApplyToAnMqtt3Session() throws IOException {
        var client = mqtt.connect(RawMqttClient.persistent(MQTT_3_1_1, "old"));
        client.subscribe("news", 1);
        client.publish("news", "first");
        client.publish("news", "second");
        client.receive();
        var queue = mqtt.engine.gate("old.news");
        await().until(() -> queue.getMessageCount() == 2);
        TestEngine.awaitExecutor(queue);
        assertThat(queue.getDeliveringCount()).isOne();

        client.disconnect();
        await().until(() -> {
            mqtt.clock.advance(Duration.ofSeconds(5));
            return !mqtt.hasQueue("old.news");
        });
    }
}
