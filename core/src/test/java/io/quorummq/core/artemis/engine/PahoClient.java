/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.function.Consumer;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** An Eclipse Paho client with a persistent session, configured as an application would use it. */
public final class PahoClient implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final MqttAsyncClient client;
    private final MqttConnectOptions options = new MqttConnectOptions();

    public PahoClient(TestEngine engine, String clientId, Consumer<String> bodies) throws MqttException {
        client = new MqttAsyncClient("tcp://127.0.0.1:" + engine.port(), clientId, new MemoryPersistence());
        client.setCallback(new MqttCallback() {
            @Override
            public void messageArrived(String topic, org.eclipse.paho.client.mqttv3.MqttMessage message) {
                bodies.accept(new String(message.getPayload(), UTF_8));
            }

            @Override
            public void connectionLost(Throwable cause) {}

            @Override
            public void deliveryComplete(IMqttDeliveryToken token) {}
        });
        options.setUserName(TestEngine.CREDENTIAL.secretId());
        options.setPassword(TestEngine.CREDENTIAL.secretKey().toCharArray());
        options.setCleanSession(false);
        options.setMaxInflight(10_000);
        reconnect();
    }

    /**
     * Connects with retries, because Paho rejects the attempt until it has noticed that the previous connection is
     * lost.
     */
    public void reconnect() {
        await().pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .ignoreException(MqttException.class)
                .until(() -> {
                    client.connect(options).waitForCompletion();
                    return true;
                });
    }

    public void subscribe(String filter, int qos) throws MqttException {
        client.subscribe(filter, qos).waitForCompletion(PATIENCE.toMillis());
    }

    /** Publishes without waiting for the acknowledgement. */
    public void publish(String topic, int qos, String body) throws MqttException {
        client.publish(topic, body.getBytes(UTF_8), qos, false);
    }

    @Override
    public void close() throws MqttException {
        if (client.isConnected()) {
            client.disconnect(0).waitForCompletion(PATIENCE.toMillis());
        }
        client.close();
    }
}
