/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.quorummq.core.thread.OffsetClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionState;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTStateManager;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.protocol.mqtt.SubscriptionItem;

/** A test fixture that runs an engine with MQTT enabled and manages the clients of one test. */
public final class MqttTestFixture implements AutoCloseable {
    public final OffsetClock clock = new OffsetClock(InstantSource.system());
    public final TestEngine engine;
    private final List<RawMqttClient> clients = new ArrayList<>();

    public MqttTestFixture(Path home, UnaryOperator<String> edit) {
        engine = TestEngine.withBrokerXml(
                home,
                clock,
                xml -> edit.apply(RawProducer.withProtocols(xml))
                        .replace(
                                "<acceptors>",
                                "<mqtt-session-scan-interval>20</mqtt-session-scan-interval><acceptors>"));
    }

    public RawMqttClient connect(MqttMessageBuilders.ConnectBuilder connect) throws IOException {
        var client = new RawMqttClient(engine, connect);
        clients.add(client);
        return client;
    }

    /** Connects a client with a clean session and a broker-assigned client id. */
    public RawMqttClient connect() throws IOException {
        return connect(RawMqttClient.clean(MqttVersion.MQTT_5, ""));
    }

    public RawMqttClient subscriber(String filter) throws IOException {
        var client = connect();
        client.subscribe(filter, 1);
        return client;
    }

    public boolean hasQueue(String name) {
        return engine.engine().server().locateQueue(name) != null;
    }

    /** Stores a persistent session as releases before 0.3.0 did, without an owner or an escaped id, and restarts the engine. */
    public void storeSessionOfAnEarlierRelease(String clientId, String filter) throws Exception {
        var server = engine.server();
        var storage = server.getStorageManager();
        var state = new MQTTSessionState(clientId);
        state.addSubscription(SubscriptionItem.of(new MqttTopicSubscription(filter, MqttQoS.AT_LEAST_ONCE), null));
        MQTTUtil.sendMessageDirectlyToQueue(
                storage,
                server.getPostOffice(),
                MQTTStateManager.serializeState(state, storage.generateID()),
                server.locateQueue(MQTTUtil.MQTT_SESSION_STORE),
                null);
        engine.restart();
    }

    @Override
    public void close() throws IOException {
        engine.close();
        for (var client : clients) {
            client.close();
        }
    }
}
