/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_3_1_1;
import static io.quorummq.core.artemis.engine.RawMqttClient.message;
import static io.quorummq.core.artemis.engine.RawMqttClient.persistent;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.quorummq.core.artemis.engine.MqttTestFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests a very large MQTT message. It runs in isolation, because the client and the broker together hold several copies
 * of the message.
 */
@Isolated
@Tag("slow")
final class MqttLargeMessageTest {
    @Test
    void messageOf50MegabytesIsDeliveredIntactAfterRestart(@TempDir Path home) throws Exception {
        var body = new byte[50 << 20];
        for (var i = 0; i < body.length; i++) {
            body[i] = (byte) (i % 251);
        }
        try (var mqtt = new MqttTestFixture(home, xml -> xml)) {
            var subscriber = mqtt.connect(persistent(MQTT_3_1_1, "subscriber"));
            subscriber.subscribe("large", 2);
            subscriber.disconnect();
            var publisher = mqtt.connect(persistent(MQTT_3_1_1, "publisher"));

            publisher.send(message("large", 2, "")
                    .payload(Unpooled.wrappedBuffer(body))
                    .build());
            publisher.expect(MqttMessageType.PUBREC);
            mqtt.engine.restart();

            var received = mqtt.connect(persistent(MQTT_3_1_1, "subscriber")).receive();
            assertThat(received.payload()).isEqualTo(Unpooled.wrappedBuffer(body));
        }
    }
}
