/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An Eclipse Paho client with a persistent session that publishes and subscribes with QoS 2. */
abstract class MqttTestClient {
    static final String WILL = "offline";
    static final int QOS = 2;

    /** The keep alive of a client with a will. A new leader publishes the will after 1.5 times as long. */
    static final int WILL_KEEP_ALIVE_SECONDS = 5;

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    /** Paho has a separate library for each version. */
    enum Version {
        MQTT3,
        MQTT5;

        MqttTestClient connect(String url, String clientId, Credential credential, @Nullable String willTopic)
                throws Exception {
            return this == MQTT3
                    ? new Mqtt3TestClient(url, clientId, credential, willTopic)
                    : new Mqtt5TestClient(url, clientId, credential, willTopic);
        }
    }

    abstract boolean isSessionPresent();

    abstract void subscribe(String topic) throws Exception;

    /** Returns when the broker has sent PUBCOMP. */
    abstract void publish(String topic, String body, boolean retain) throws Exception;

    /** Does nothing if the client is not connected. */
    abstract void disconnect() throws Exception;

    final void arrived(byte[] payload, boolean isRetained) {
        received.add(new String(payload, UTF_8) + (isRetained ? " (retained)" : ""));
    }

    final List<String> receive(int count) throws InterruptedException {
        var bodies = new ArrayList<String>();
        while (bodies.size() < count) {
            var body = received.poll(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(body).as("the message after %s", bodies).isNotNull();
            bodies.add(body);
        }
        return bodies;
    }
}
