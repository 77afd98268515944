/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPubAckMessage;
import io.quorummq.core.artemis.engine.MqttTestFixture;
import java.nio.file.Path;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTInterceptor;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the interceptors of an Artemis configuration get the packet classes that they expect. */
final class MqttInterceptorTest {
    @Test
    void outgoingAcknowledgementHasTheClassThatArtemisUses(@TempDir Path home) throws Exception {
        var packets = new CopyOnWriteArrayList<MqttMessage>();
        try (var mqtt = new MqttTestFixture(home, xml -> xml)) {
            mqtt.engine.server().getRemotingService().addOutgoingInterceptor(new MQTTInterceptor() {
                @Override
                public boolean intercept(MqttMessage packet, RemotingConnection connection) {
                    return packets.add(packet);
                }
            });

            mqtt.connect().publish("news", "hello");
        }

        assertThat(packets)
                .filteredOn(packet -> packet.fixedHeader().messageType() == MqttMessageType.PUBACK)
                .singleElement()
                .isInstanceOf(MqttPubAckMessage.class);
    }
}
