/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.OPERATOR;
import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static io.quorummq.node.ShardSplitTest.leader;
import static io.quorummq.node.ShardSplitTest.pagedAddresses;
import static io.quorummq.node.ShardSplitTest.queuesOn;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.config.Port;
import io.quorummq.core.Limits;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.MisroutedException;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.testing.LongGroup;
import jakarta.jms.JMSSecurityException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.MqttSecurityException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster whose default tenant leaves shard 0. One node is enough for that. */
@Tag("slow")
final class DefaultTenantSplitTest {
    private static final Credential UNKNOWN = new Credential("AKIDunknown", "key");

    /** The role app may do everything except manage the broker, so its credentials are not operators. */
    private static final String SETTINGS = """
            <security-settings>
              <security-setting match="#">
                <permission type="send" roles="app"/>
                <permission type="consume" roles="app"/>
                <permission type="browse" roles="app"/>
                <permission type="manage" roles="app"/>
                <permission type="createAddress" roles="app"/>
                <permission type="createDurableQueue" roles="app"/>
              </security-setting>
              <security-setting match="activemq.management">
                <permission type="manage" roles="nobody"/>
              </security-setting>
            </security-settings>
            <diverts>
              <divert name="auditing"><address>eu.orders</address><forwarding-address>audit</forwarding-address></divert>
            </diverts>
            $0""";

    @Test
    @LongGroup.Shards
    void defaultTenantMovesTwiceWithEverythingAndSurvivesARestore(@TempDir Path directory) throws Exception {
        var backup = directory.resolve("backup").toString();
        try (var cluster = configured(directory.resolve("split"))) {
            cluster.start("n1");
            cluster.command("tenant", "create", "globex");
            var moving = filled(cluster, "default");
            var staying = filled(cluster, "globex");
            moving.call("CreateQueue queueName=audit");
            moving.call("CreateQueue queueName=eu.orders rewindSeconds=3600");
            moving.call("SendMessage queueName=eu.orders msgBody=dotted");
            storeMqttState(cluster);

            assertThat(cluster.command("shard", "split", "--tenant=default")).contains("Tenant default is on shard 1");

            shardZeroHasOnlyTheOtherTenant(cluster);
            loginsAreAcceptedOrRejectedAsBefore(cluster);
            tenantsAndDefaultAddressesCannotOverlap(cluster);
            cluster.command("tenant", "set", "default", "maxQueues=77");
            var neighbor = filled(cluster, "acme");

            assertThat(cluster.command("shard", "split", "--tenant=default")).contains("Tenant default is on shard 2");

            assertThat(queuesOn(cluster, 1)).contains("acme.leases").allMatch(queue -> queue.startsWith("acme."));
            reportsFollowTheTenant(cluster, moving, directory);
            reservationsAreRepairedAfterARestart(cluster);
            for (var tenant : List.of(moving, staying, neighbor)) {
                tenant.verify();
            }
            assertThat(moving.drain("eu.orders")).containsExactly("dotted");
            moving.drain("audit");
            moving.call("SendMessage queueName=eu.orders msgBody=diverted");
            assertThat(moving.drain("audit")).containsExactly("diverted");
            verifyMqttState(cluster);
            cluster.node("n1").advanceClock(Duration.ofSeconds(901));
            assertThat(moving.drain("delays")).containsExactly("default");
            assertThat(staying.drain("delays")).containsExactly("globex");
            cluster.command("backup", backup);
        }
        try (var restored = configured(directory.resolve("restored"))) {
            assertThat(restored.commandOn("n1", "restore", backup).exitCode()).isZero();
            restored.start("n1");

            assertThat(restored.command("queue", "browse", "eu.orders")).contains("diverted");
            assertThat(queuesOn(restored, 0)).allMatch(queue -> queue.startsWith("globex."));
        }
    }

    private static ShardedCluster configured(Path directory) throws IOException {
        var cluster = new ShardedCluster(directory, 1, 1);
        var brokerXml = new BrokerXmlEditor(cluster.home("n1").directory());
        brokerXml.replace("<acceptors>", SETTINGS);
        brokerXml.replace("protocols=CORE,AMQP", "$0,MQTT");
        return cluster;
    }

    private static SplitTenant filled(ShardedCluster cluster, String name) throws Exception {
        var tenant = new SplitTenant(cluster, name);
        cluster.command("credential", "set", "AKID" + name, "--role=app");
        tenant.fill();
        return tenant;
    }

    private static void shardZeroHasOnlyTheOtherTenant(ShardedCluster cluster) throws IOException {
        assertThat(queuesOn(cluster, 0)).contains("globex.DLQ").allMatch(queue -> queue.startsWith("globex."));
        assertThat(queuesOn(cluster, 1)).contains("DLQ", "eu.orders").noneMatch(queue -> queue.startsWith("globex."));
        assertThat(pagedAddresses(cluster, 0)).containsExactly("globex.history");
        assertThat(pagedAddresses(cluster, 1)).containsExactlyInAnyOrder("history", "eu.orders");
        var queues = new CmqQueueService(
                () -> Optional.of(leader(cluster, 0).broker().broker()), Limits.DEFAULT);
        assertThatThrownBy(() -> queues.as(OPERATOR.secretId())).isInstanceOf(MisroutedException.class);
    }

    private static void loginsAreAcceptedOrRejectedAsBefore(ShardedCluster cluster) throws Exception {
        cluster.amqp("n1", OPERATOR).close();
        for (var login : List.of(UNKNOWN, new Credential(OPERATOR.secretId(), "wrong"))) {
            assertThatThrownBy(() -> cluster.amqp("n1", login)).isInstanceOf(JMSSecurityException.class);
            assertThatThrownBy(() -> SplitTenant.xa(cluster, login)).isInstanceOf(JMSSecurityException.class);
            assertThatThrownBy(() -> new MqttDevice(cluster, "stranger", login))
                    .isInstanceOf(MqttSecurityException.class);
        }
    }

    private static void tenantsAndDefaultAddressesCannotOverlap(ShardedCluster cluster) {
        assertThat(failure(cluster, "tenant", "create", "eu")).contains("conflicts with", "eu.orders");
        assertThat(failure(cluster, "tenant", "create", "globex")).contains("already exists");
        assertThat(failure(cluster, "queue", "create", "globex.stray")).contains("CreateQueue rejected");
        for (var shard : List.of("0", "1")) {
            var name = "on" + shard;
            cluster.command("tenant", "create", name, "--shard=" + shard);
            assertThat(failure(cluster, "queue", "create", name + ".orders")).contains("CreateQueue rejected");
            cluster.command("tenant", "delete", name);
            cluster.command("queue", "create", name + ".orders");
        }
        cluster.command("tenant", "create", "acme");
        assertThat(tenants(cluster, 0).get(new TenantName("acme")).shard())
                .as("shard 0 gets no new tenants")
                .isEqualTo(1);
    }

    private static void reportsFollowTheTenant(ShardedCluster cluster, SplitTenant moved, Path directory)
            throws IOException {
        assertThat(cluster.command("tenant", "list")).contains("acme", "default", "globex");
        assertThat(moved.call("DescribeTenants").rows("tenantList"))
                .singleElement()
                .satisfies(own -> assertThat(own.text("tenantName")).isEqualTo("default"));
        assertThat(cluster.command("tenant", "list", "--json")).containsPattern("\"maxQueues\": ?77");
        assertThat(cluster.command("shard", "list").lines().filter(line -> line.contains("default")))
                .singleElement()
                .asString()
                .startsWith("2");
        assertThat(cluster.metrics("n1")).contains("queue=\"leases\"").doesNotContain("globex");
        var file = directory.resolve("definitions.json");
        cluster.command("definitions", "export", file.toString(), "--no-users");
        assertThat(file).content().contains("eu.orders");
        cluster.command("definitions", "import", file.toString());
    }

    /** Produces the two differences that a restored backup can have. */
    private static void reservationsAreRepairedAfterARestart(ShardedCluster cluster) {
        var existing = tenants(cluster, 0).get(new TenantName("globex"));
        var neverCreated = new Tenant(new TenantName("ghost"), Map.of(), 1, 0);
        var ownership = tenants(cluster, 2).ownership();
        ownership.releaseName(existing).toCompletableFuture().join();
        ownership.reserveName(neverCreated).toCompletableFuture().join();

        cluster.stop("n1");
        cluster.start("n1");

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(tenants(cluster, 2).ownership().records())
                        .extracting(tenant -> tenant.name().value())
                        .containsExactlyInAnyOrder("default", "acme", "globex"));
    }

    private static void storeMqttState(ShardedCluster cluster) throws MqttException {
        try (var device = new MqttDevice(cluster, "device", OPERATOR)) {
            device.client.subscribe("plant/orders", 1);
        }
        try (var publisher = new MqttDevice(cluster, "publisher", OPERATOR)) {
            publisher.client.publish("plant/orders", "queued".getBytes(UTF_8), 1, false);
            publisher.client.publish("plant/state", "retained".getBytes(UTF_8), 1, true);
        }
    }

    private static void verifyMqttState(ShardedCluster cluster) throws MqttException {
        try (var device = new MqttDevice(cluster, "device", OPERATOR)) {
            assertThat(device.isSessionPresent).isTrue();
            device.client.subscribe("plant/state", 1);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(device.received).containsExactlyInAnyOrder("queued", "retained"));
        }
    }

    @Test
    void splitIsRejectedIfBrokerXmlHasAFeatureOfShardZero(@TempDir Path directory) throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            new BrokerXmlEditor(cluster.home("n1").directory())
                    .replace("<acceptors>", "$0<acceptor name='plugins'>vm://9</acceptor>");
            cluster.start("n1");

            assertThat(failure(cluster, "shard", "split", "--tenant=default"))
                    .contains("the in-VM acceptor plugins", "only on shard 0");
        }
    }

    private static String failure(ShardedCluster cluster, String... words) {
        var result = cluster.commandOn("n1", words);
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.output();
    }

    private static Tenants tenants(ShardedCluster cluster, int shard) {
        return leader(cluster, shard).broker().broker().tenants().orElseThrow();
    }

    /** A connected MQTT client with a persistent session. */
    private static final class MqttDevice implements MqttCallback, AutoCloseable {
        private final List<String> received = new CopyOnWriteArrayList<>();
        private final MqttClient client;
        private final boolean isSessionPresent;

        MqttDevice(ShardedCluster cluster, String clientId, Credential login) throws MqttException {
            var options = new MqttConnectOptions();
            options.setUserName(login.secretId());
            options.setPassword(login.secretKey().toCharArray());
            options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
            options.setCleanSession(false);
            client = new MqttClient(
                    "tcp://127.0.0.1:" + cluster.port("n1", Port.CORE), clientId, new MemoryPersistence());
            client.setTimeToWait(PATIENCE.toMillis());
            client.setCallback(this);
            isSessionPresent = client.connectWithResult(options).getSessionPresent();
        }

        @Override
        public void messageArrived(String topic, MqttMessage message) {
            received.add(new String(message.getPayload(), UTF_8));
        }

        @Override
        public void connectionLost(Throwable cause) {}

        @Override
        public void deliveryComplete(IMqttDeliveryToken token) {}

        @Override
        public void close() throws MqttException {
            client.disconnect(0);
            client.close();
        }
    }
}
