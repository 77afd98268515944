/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.MqttReturnCode;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;

/** Uses MQTT 5 with QoS 1 and sessions that end with their connection. */
public record MqttClient(String endpoint, Credential login) implements Client {
    private static final int QOS = 1;

    @Override
    public void send(Destination to, Outgoing outgoing) throws Exception {
        var message = new MqttMessage(outgoing.body().getBytes(UTF_8), QOS, false, new MqttProperties());
        if (!outgoing.timeToLive().isZero()) {
            message.getProperties()
                    .setMessageExpiryInterval(outgoing.timeToLive().toSeconds());
        }
        var client = connect();
        try {
            var token = client.publish(topicOf(to), message);
            token.waitForCompletion(PATIENCE.toMillis());
            if (IntStream.of(token.getReasonCodes())
                    .anyMatch(code -> code >= MqttReturnCode.RETURN_CODE_UNSPECIFIED_ERROR)) {
                throw new RejectedException("reason code " + token.getReasonCodes()[0]);
            }
        } catch (MqttException e) {
            throw new RejectedException(e);
        } finally {
            close(client);
        }
    }

    @Override
    public List<Received> receive(Destination from, int count, Outcome outcome, Duration wait) throws Exception {
        var arrivals = new LinkedBlockingQueue<MqttMessage>();
        var received = new ArrayList<Received>();
        var client = connect();
        try {
            var properties = new MqttProperties();
            properties.setSubscriptionIdentifiers(List.of(0));
            client.setManualAcks(true);
            client.subscribe(
                            new MqttSubscription(topicOf(from), QOS),
                            null,
                            null,
                            (topic, message) -> arrivals.add(message),
                            properties)
                    .waitForCompletion(PATIENCE.toMillis());
            while (received.size() < count) {
                var message = arrivals.poll(wait.toMillis(), TimeUnit.MILLISECONDS);
                if (message == null) {
                    break;
                }
                var values = message.getProperties().getUserProperties().stream()
                        .collect(Collectors.toMap(UserProperty::getKey, UserProperty::getValue));
                received.add(Received.of(new String(message.getPayload(), UTF_8), values::get));
                client.messageArrivedComplete(message.getId(), QOS);
            }
            // Its confirmation follows the acknowledgements.
            client.unsubscribe(topicOf(from)).waitForCompletion(PATIENCE.toMillis());
            return received;
        } finally {
            close(client);
        }
    }

    private static String topicOf(Destination destination) {
        return destination.address().replace('.', '/');
    }

    public MqttAsyncClient connect() throws MqttException {
        var options = new MqttConnectionOptions();
        options.setConnectionTimeout((int) PATIENCE.toSeconds());
        options.setUserName(login.secretId());
        options.setPassword(login.secretKey().getBytes(UTF_8));
        var client = new MqttAsyncClient("tcp://" + endpoint, UUID.randomUUID().toString(), new MemoryPersistence());
        client.connect(options).waitForCompletion(PATIENCE.toMillis());
        return client;
    }

    public static void close(MqttAsyncClient client) throws MqttException {
        client.disconnectForcibly(0, 1000, client.isConnected());
        client.close(true);
    }
}
