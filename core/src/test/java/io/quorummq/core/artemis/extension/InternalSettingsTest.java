/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_5;
import static io.quorummq.core.artemis.engine.RawMqttClient.body;
import static io.quorummq.core.artemis.engine.RawMqttClient.message;
import static io.quorummq.core.artemis.engine.RawMqttClient.persistent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ForwardingShards;
import io.quorummq.core.artemis.engine.MqttTestFixture;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestTopics;
import java.nio.file.Path;
import java.util.List;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that address settings for all addresses do not reach the broker's own state. */
@Tag("slow")
final class InternalSettingsTest {
    /** Users' messages keep their default limits. */
    private static final String SETTINGS = """
            <address-setting match="#">
              <default-ring-size>2</default-ring-size>
              <default-last-value-key>key</default-last-value-key>
              <default-consumers-before-dispatch>5</default-consumers-before-dispatch>
              <default-purge-on-no-consumers>true</default-purge-on-no-consumers>
              <auto-delete-queues>true</auto-delete-queues>
              <auto-delete-created-queues>true</auto-delete-created-queues>
              <auto-delete-queues-message-count>-1</auto-delete-queues-message-count>
              <auto-delete-queues-skip-usage-check>true</auto-delete-queues-skip-usage-check>
              <max-size-bytes>1</max-size-bytes>
              <address-full-policy>DROP</address-full-policy>
            </address-setting>
            <address-setting match="far.#">
              <default-consumers-before-dispatch>0</default-consumers-before-dispatch>
              <default-last-value-key></default-last-value-key>
              <max-size-bytes>10M</max-size-bytes>
            </address-setting>
            """;

    private static String withSettings(String xml) {
        return xml.replaceFirst(
                "(?s)<address-settings>.*</address-settings>", "<address-settings>" + SETTINGS + "</address-settings>");
    }

    @Test
    void mqttSessionsAndRetainedMessagesSurvive(@TempDir Path home) throws Exception {
        try (var mqtt = new MqttTestFixture(home, InternalSettingsTest::withSettings)) {
            for (var i = 0; i < 5; i++) {
                var client = mqtt.connect(persistent(MQTT_5, "device" + i));
                client.subscribe("far/commands/" + i, 1);
                client.publish(message("far/state/" + i, 1, "on").retained(true));
                client.disconnect();
            }
            assertThat(mqtt.engine.server().locateQueue("ExpiryQueue").isPurgeOnNoConsumers())
                    .isFalse();
            // An earlier release has stored its queues with the settings.
            var server = mqtt.engine.server();
            server.updateQueue(QueueConfiguration.of("$sys.mqtt.sessions").setRingSize(5L));
            server.updateQueue(
                    QueueConfiguration.of("$sys.mqtt.retain.far.state.0").setRingSize(0L));

            mqtt.engine.restart();
            mqtt.connect(persistent(MQTT_5, "device5")).subscribe("far/commands/5", 1);
            mqtt.engine.restart();

            for (var i = 0; i < 5; i++) {
                mqtt.connect().publish("far/commands/" + i, "off");
                assertThat(mqtt.connect(persistent(MQTT_5, "device" + i)).take())
                        .isEqualTo("off");
                assertThat(mqtt.subscriber("far/state/" + i).take()).isEqualTo("on");
            }
        }
    }

    @Test
    void outboxAndPushQueueKeepTheirMessages(@TempDir Path directory) throws Exception {
        var bodies = List.of("a", "b", "c", "d");
        try (var shards = new ForwardingShards(
                directory,
                home -> TestEngine.withBrokerXml(
                        home,
                        xml -> withSettings(xml)
                                .replace(
                                        "match=\"far.#\">", "match=\"*\"><default-ring-size>3</default-ring-size>")))) {
            shards.network = ForwardingShards.Network.LOSING_REQUESTS;
            var topics = new TestTopics(shards.source);
            topics.create("events");
            var hook = topics.subscribeHttp("events", "hook");

            for (var body : bodies) {
                shards.send("far", List.of(body));
                topics.publish("events", body);
            }

            await().untilAsserted(() -> assertThat(topics.pendingBodies(hook)).isEqualTo(bodies));
            assertThat(shards.awaitError("the request was lost").messages()).isEqualTo(bodies.size());
        }
    }
}
