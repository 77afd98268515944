/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.jspecify.annotations.Nullable;

/** Paho's client for MQTT 5. */
final class Mqtt5TestClient extends MqttTestClient {
    private final MqttClient client;
    private final boolean isSessionPresent;

    Mqtt5TestClient(String url, String clientId, Credential credential, @Nullable String willTopic)
            throws MqttException {
        var options = new MqttConnectionOptions();
        options.setUserName(credential.secretId());
        options.setPassword(credential.secretKey().getBytes(UTF_8));
        options.setCleanStart(false);
        options.setSessionExpiryInterval(3600L);
        if (willTopic != null) {
            options.setWill(willTopic, new MqttMessage(WILL.getBytes(UTF_8), QOS, false, new MqttProperties()));
            options.setKeepAliveInterval(WILL_KEEP_ALIVE_SECONDS);
        }
        client = new MqttClient(url, clientId, new MemoryPersistence());
        client.setTimeToWait(TestCluster.PATIENCE.toMillis());
        client.setCallback(new MqttCallback() {
            @Override
            public void messageArrived(String topic, MqttMessage message) {
                arrived(message.getPayload(), message.isRetained());
            }

            @Override
            public void disconnected(MqttDisconnectResponse response) {}

            @Override
            public void mqttErrorOccurred(MqttException exception) {}

            @Override
            public void deliveryComplete(IMqttToken token) {}

            @Override
            public void connectComplete(boolean reconnect, String url) {}

            @Override
            public void authPacketArrived(int reasonCode, MqttProperties properties) {}
        });
        isSessionPresent = client.connectWithResult(options).getSessionPresent();
    }

    @Override
    boolean isSessionPresent() {
        return isSessionPresent;
    }

    @Override
    void subscribe(String topic) throws MqttException {
        client.subscribe(topic, QOS);
    }

    @Override
    void publish(String topic, String body, boolean retain) throws MqttException {
        client.publish(topic, body.getBytes(UTF_8), QOS, retain);
    }

    @Override
    void disconnect() throws MqttException {
        if (client.isConnected()) {
            client.disconnect(0);
        }
    }
}
