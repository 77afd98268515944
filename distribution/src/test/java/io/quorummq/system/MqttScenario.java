/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** MQTT: persistent sessions with their QoS 2 messages, retained messages and wills survive a failover. */
final class MqttScenario implements FailoverScenario {
    private final Credential credential;
    private final MqttTestClient.Version version;
    private final List<MqttTestClient> clients = new ArrayList<>();

    MqttScenario(Credential credential, MqttTestClient.Version version) {
        this.credential = credential;
        this.version = version;
    }

    @Override
    public void prepare(LocalNode leader) throws Exception {
        for (var name : List.of("orders", "status")) {
            var subscriber = connect(leader, name, null);
            assertThat(subscriber.isSessionPresent()).isFalse();
            subscriber.subscribe(topic(name));
            subscriber.disconnect();
        }
        var publisher = connect(leader, "publisher", null);
        publisher.publish(topic("orders"), "first", false);
        publisher.publish(topic("orders"), "second", false);
        publisher.publish(topic("price"), "old", true);
        publisher.publish(topic("price"), "new", true);
        connect(leader, "sensor", topic("status"));
    }

    @Override
    public void verify(LocalNode newLeader) throws Exception {
        var publisher = connect(newLeader, "publisher", null);
        publisher.publish(topic("orders"), "third", false);
        var subscriber = connect(newLeader, "orders", null);
        assertThat(subscriber.isSessionPresent()).isTrue();
        assertThat(subscriber.receive(3)).containsExactly("first", "second", "third");

        subscriber.subscribe(topic("price"));
        assertThat(subscriber.receive(1)).containsExactly("new (retained)");

        // The sensor has not come back.
        assertThat(connect(newLeader, "status", null).receive(1)).containsExactly(MqttTestClient.WILL);
    }

    private String topic(String name) {
        return version + "/" + name;
    }

    private MqttTestClient connect(LocalNode node, String name, @Nullable String willTopic) throws Exception {
        var client = version.connect("tcp://" + node.at(Port.CORE), version + "-" + name, credential, willTopic);
        clients.add(client);
        return client;
    }

    @Override
    public void close() {
        for (var client : clients) {
            try {
                client.disconnect();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
