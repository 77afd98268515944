/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.jspecify.annotations.Nullable;

/** Paho's client for MQTT 3.1.1. */
final class Mqtt3TestClient extends MqttTestClient {
    private final MqttClient client;
    private final boolean isSessionPresent;

    Mqtt3TestClient(String url, String clientId, Credential credential, @Nullable String willTopic)
            throws MqttException {
        var options = new MqttConnectOptions();
        options.setUserName(credential.secretId());
        options.setPassword(credential.secretKey().toCharArray());
        options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
        options.setCleanSession(false);
        if (willTopic != null) {
            options.setWill(willTopic, WILL.getBytes(UTF_8), QOS, false);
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
            public void connectionLost(Throwable cause) {}

            @Override
            public void deliveryComplete(IMqttDeliveryToken token) {}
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
