/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.quorummq.core.credential.Credential;
import io.quorummq.model.Client.RejectedException;
import io.quorummq.model.MqttClient;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.buffers.impl.ChannelBufferWrapper;
import org.apache.activemq.artemis.reader.MapMessageUtil;
import org.apache.activemq.artemis.reader.StreamMessageUtil;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttClientException;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.jspecify.annotations.Nullable;

/** Uses MQTT 5 with QoS 1. */
final class MqttLink implements Link {
    private final MqttAsyncClient client;
    private final BlockingQueue<MqttMessage> arrivals = new LinkedBlockingQueue<>();
    private boolean isSubscribed;
    private @Nullable MqttMessage received;

    MqttLink(String endpoint, Credential login) throws MqttException {
        client = new MqttClient(endpoint, login).connect();
    }

    @Override
    public void send(String queue, Specimen message) throws Exception {
        var content = message.content();
        var fields = new MqttProperties();
        content.properties()
                .forEach((name, value) -> fields.getUserProperties().add(new UserProperty(name, (String) value)));
        fields.setContentType(content.text("content-type"));
        if (content.text("correlation-id") != null) {
            fields.setCorrelationData(content.text("correlation-id").getBytes(UTF_8));
        }
        if (content.parts().get(Content.TTL) instanceof Integer millis) {
            fields.setMessageExpiryInterval(millis / 1000L);
        }
        publish(queue, ((ByteBuffer) content.body()).array(), fields);
    }

    @Override
    public Map<String, Object> shown() throws Exception {
        var shown = new HashMap<String, Object>();
        received.getProperties().getUserProperties().forEach(pair -> shown.put(pair.getKey(), pair.getValue()));
        return shown;
    }

    @Override
    public void forward(String queue) throws Exception {
        received.getProperties().setSubscriptionIdentifiers(List.of());
        publish(queue, received.getPayload(), received.getProperties());
    }

    private void publish(String queue, byte[] payload, MqttProperties fields) throws Exception {
        try {
            var token = client.publish(queue, new MqttMessage(payload, 1, false, fields));
            token.waitForCompletion(PATIENCE.toMillis());
            if (IntStream.of(token.getReasonCodes()).anyMatch(code -> code >= 0x80)) {
                throw new RejectedException(Arrays.toString(token.getReasonCodes()));
            }
        } catch (MqttException e) {
            throw e.getReasonCode() == MqttClientException.REASON_CODE_CLIENT_TIMEOUT
                    ? e
                    : new RejectedException(e.toString());
        }
    }

    @Override
    public List<Content> poll(String queue) throws Exception {
        if (!isSubscribed) {
            var options = new MqttProperties();
            options.setSubscriptionIdentifiers(List.of(0));
            client.subscribe(
                    new MqttSubscription(queue, 1), null, null, (topic, message) -> arrivals.add(message), options);
            isSubscribed = true;
        }
        var message = arrivals.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (message == null) {
            assertThat(client.isConnected()).as("the subscriber is connected").isTrue();
            return List.of();
        }
        received = message;
        var fields = message.getProperties();
        var content = new Content()
                .withBody(ByteBuffer.wrap(message.getPayload()))
                .put("content-type", fields.getContentType());
        fields.getUserProperties().forEach(property -> content.putProperty(property.getKey(), property.getValue()));
        var correlation = fields.getCorrelationData();
        return List.of(content.put("correlation-id", correlation == null ? null : new String(correlation, UTF_8)));
    }

    /** Reads the core encoding of a map, stream or object. A malformed payload yields the exception, which matches no body. */
    static Object decode(ByteBuffer payload, @Nullable Object sent) {
        var in = new ChannelBufferWrapper(Unpooled.wrappedBuffer(payload));
        var items = new ArrayList<Object>();
        try {
            if (sent instanceof Content.Serialized) {
                return in.readInt() == in.readableBytes()
                        ? in.toByteBuffer()
                        : new IllegalStateException("wrong length");
            } else if (sent instanceof Map) {
                MapMessageUtil.readBodyMap(in)
                        .forEach((key, value) -> Collections.addAll(items, plain(key), plain(value)));
                return in.readable() ? new IllegalStateException("bytes after the map") : AmqpDecoder.map(items);
            } else if (sent instanceof List) {
                while (in.readable()) {
                    items.add(plain(StreamMessageUtil.streamReadObject(in)));
                }
                return items;
            }
            return payload;
        } catch (RuntimeException malformed) {
            return malformed;
        }
    }

    private static @Nullable Object plain(@Nullable Object value) {
        return value instanceof byte[] bytes
                ? ByteBuffer.wrap(bytes)
                : value instanceof SimpleString ? value.toString() : value;
    }

    @Override
    public void close() throws MqttException {
        MqttClient.close(client);
    }
}
