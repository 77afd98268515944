/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.OPERATOR;
import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static io.quorummq.node.ShardSplitTest.leader;
import static io.quorummq.node.ShardSplitTest.pagedAddresses;
import static io.quorummq.node.ShardSplitTest.queuesOn;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.cli.RootCommand;
import io.quorummq.cli.ShardedCluster;
import io.quorummq.cli.SpreadTenant;
import io.quorummq.cli.cluster.ShardCommand;
import io.quorummq.cluster.PeerConnector;
import io.quorummq.config.Port;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.BrokerXmlEditor;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests splits that move a range of a tenant's names. One node is enough for that. */
@Tag("slow")
final class RangeSplitTest {
    private static final TenantName ACME = new TenantName("acme");

    @Test
    void rangesMoveWithEverythingAndTenantsCanStillBeManaged(@TempDir Path directory) throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            new BrokerXmlEditor(cluster.home("n1").directory()).replace("protocols=CORE,AMQP", "$0,MQTT");
            cluster.start("n1");
            cluster.command("tenant", "create", "acme");
            tenantIsSpreadOnlyWithConsent(cluster);
            failedSplitDoesNotSpreadTheTenant(cluster);
            SpreadTenant.allow(cluster, "acme");
            var acme = new SplitTenant(cluster, "acme");
            acme.fill();
            assertThat(cluster.command("queue", "show", "leases", "--tenant=acme"))
                    .doesNotContain("shard");

            splitWaitsForTransactionsButNotForConsumers(cluster, acme);
            partIsSplitAgain(cluster);
            assertThat(acme.call("GetQueueAttributes queueName=history").members())
                    .doesNotContainKey("shard");
            impossibleChangesAreRejected(cluster);
            acme.verifyAfterCommit();
            cluster.node("n1").advanceClock(Duration.ofSeconds(901));
            assertThat(acme.drain("delays")).containsExactly("acme");

            defaultTenantIsSplit(cluster);
            tenantIsDeletedOnlyIfAllOfItsShardsAreEmpty(cluster, acme);
        }
    }

    private static void tenantIsSpreadOnlyWithConsent(ShardedCluster cluster) {
        var split = "shard split --tenant=acme --prefix=h";
        for (var options : List.of("", " --yes", " --dry-run")) {
            var result = answering(Optional::empty, cluster, split + options);
            assertThat(result.exitCode()).isOne();
            assertThat(result.output()).contains("tenant set acme spread=1", "--spread");
        }
        var declined = answering(() -> Optional.of(false), cluster, split + " --yes");
        assertThat(declined.exitCode()).isOne();
        assertThat(declined.output()).contains("cannot be undone", "tenant acme was not changed");
        assertThat(cluster.command((split + " --spread --dry-run").split(" ", -1)))
                .contains("Would spread tenant acme", "names with prefix h");

        assertThat(tenants(cluster, 0).get(ACME).isSpread()).isFalse();
    }

    private static void failedSplitDoesNotSpreadTheTenant(ShardedCluster cluster) throws IOException {
        var accepted = answering(() -> Optional.of(true), cluster, "shard split --tenant=acme --prefix=");

        assertThat(accepted.exitCode()).isOne();
        assertThat(accepted.output()).contains("Spreading tenant acme", "the range has all names");
        assertThat(tenants(cluster, 0).get(ACME).isSpread()).isFalse();

        var copy = cluster.home("n1").data().resolve("split-1");
        Files.createDirectories(copy.resolve("manifest-unreadable"));
        assertThat(failure(cluster, "shard split --tenant=acme --prefix=h --spread"))
                .contains("the split was cancelled", "Tenant acme is not spread");
        assertThat(tenants(cluster, 0).get(ACME).isSpread()).isFalse();
        await().atMost(PATIENCE).until(() -> Files.notExists(copy));
    }

    private static void splitWaitsForTransactionsButNotForConsumers(ShardedCluster cluster, SplitTenant acme)
            throws Exception {
        var split = "shard split --tenant=acme --from=Delays --to=o";
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(failure(cluster, split + " --dry-run")).contains("prepared XA transaction"));
        acme.commitPrepared();
        cluster.command("credential", "set", "AKIDacme", "--near=large");

        assertThat(cluster.command(split.split(" ", -1)))
                .contains("MB will be copied on n1", "Tenant acme (names from delays to o) is on shard 1");

        assertThat(queuesOn(cluster, 0).stream().filter(queue -> queue.startsWith("acme.")))
                .containsExactlyInAnyOrder("acme.copies", "acme.xa");
        assertThat(queuesOn(cluster, 1)).contains("acme.DLQ", "acme.leases").doesNotContain("acme.copies", "DLQ");
        assertThat(pagedAddresses(cluster, 0)).doesNotContain("acme.history");
        assertThat(pagedAddresses(cluster, 1)).contains("acme.history");
        assertThat(Long.parseLong(acme.call("SendMessage queueName=ExpiryQueue msgBody=new")
                        .text("msgId")))
                .as("the new shard has its own ids")
                .isGreaterThan(1L << 44);
        acme.drain("ExpiryQueue");
    }

    private static void partIsSplitAgain(ShardedCluster cluster) {
        assertThat(SpreadTenant.splitOff(cluster, "acme", "h")).isEqualTo(2);

        assertThat(queuesOn(cluster, 2)).containsExactlyInAnyOrder("acme.halves", "acme.history");
        assertThat(cluster.command("shard", "list"))
                .contains("acme (names from delays to h; names from i to o)", "acme (names with prefix h)");
        assertThat(cluster.command("queue", "show", "history", "--tenant=acme")).containsPattern("(?m)^shard +2$");
        assertThat(cluster.command("queue", "show", "copies", "--tenant=acme")).containsPattern("(?m)^shard +0$");
        await("the home to hear of the second split")
                .atMost(PATIENCE)
                .until(() -> tenants(cluster, 0).get(ACME).shardOf("history") == 2);
        assertThat(cluster.command("tenant", "show", "acme", "--json").replaceAll("\\s", ""))
                .contains("\"spread\":1", "\"queues\":7", "\"topics\":1");
    }

    private static void impossibleChangesAreRejected(ShardedCluster cluster) {
        assertThat(failure(cluster, "shard split --tenant=acme")).contains("cannot move as a whole");
        assertThat(failure(cluster, "shard split --tenant=acme --to=e")).contains("are on several shards");
        assertThat(failure(cluster, "shard split --tenant=acme --prefix=h")).contains("leaves some of them");
        assertThat(failure(cluster, "shard split --tenant=acme --from=z --to=y"))
                .contains("invalid --to");
        assertThat(failure(cluster, "tenant set acme spread=0")).contains("already on the shards [0, 1, 2]");
    }

    private static void defaultTenantIsSplit(ShardedCluster cluster) throws Exception {
        cluster.command("queue", "create", "plant.orders");
        useMqtt(cluster, "device", false, client -> {
            client.publish("plant/state", "moves".getBytes(UTF_8), 1, true);
            client.publish("yard/state", "stays".getBytes(UTF_8), 1, true);
            client.subscribe("plant/+/alarm", 1);
        });
        useMqtt(cluster, "sensor", true, client -> client.publish("plant/1/alarm", "before".getBytes(UTF_8), 1, false));
        assertThat(failure(cluster, "shard split --tenant=default --prefix=plant.o --yes --spread"))
                .contains("would miss the messages");

        assertThat(cluster.command("shard", "split", "--tenant=default", "--prefix=plant", "--spread", "--yes"))
                .contains("Spreading tenant default", "Tenant default (names with prefix plant) is on shard 3");
        cluster.leaderOf(0);
        cluster.leaderOf(3);

        assertThat(queuesOn(cluster, 3)).containsExactly("plant.orders");
        assertThat(queuesOn(cluster, 0)).contains("DLQ").doesNotContain("plant.orders");
        assertThat(retained(cluster, "yard/state")).isEqualTo("stays");
        assertThat(retained(cluster, "plant/state")).isEqualTo("moves");
        sessionKeepsTheSubscriptionThatHasMoved(cluster);
        cluster.command("credential", "set", OPERATOR.secretId(), "--near=plant", "--yes");
        assertThat(retained(cluster, "plant/state")).isEqualTo("moves");
        assertThat(failure(cluster, "tenant create plant")).contains("conflicts with");
        cluster.command("tenant", "create", "plants", "--shard=0");
        assertThat(failure(cluster, "queue create plants.stray")).contains("CreateQueue rejected");
        cluster.command("tenant", "delete", "plants");
        cluster.command("queue", "create", "plants.stray");
    }

    private static void sessionKeepsTheSubscriptionThatHasMoved(ShardedCluster cluster) throws MqttException {
        var received = new CopyOnWriteArrayList<String>();
        useMqtt(cluster, "device", false, received::add, client -> {
            client.publish("plant/2/alarm", "after".getBytes(UTF_8), 1, false);
            await().atMost(PATIENCE).untilAsserted(() -> assertThat(received).containsExactly("before", "after"));
        });
    }

    private static void tenantIsDeletedOnlyIfAllOfItsShardsAreEmpty(ShardedCluster cluster, SplitTenant acme) {
        acme.call("Unsubscribe topicName=news subscriptionName=all");
        acme.call("DeleteTopic topicName=news");
        List.of("copies", "delays", "halves", "large", "leases", "xa")
                .forEach(queue -> acme.call("DeleteQueue queueName=" + queue));
        cluster.command("credential", "remove", "AKIDacme");
        assertThat(failure(cluster, "tenant delete acme")).contains("1 queues", "on shard 2");
        cluster.command("queue", "delete", "history", "--tenant=acme");

        cluster.command("tenant", "delete", "acme");

        assertThat(IntStream.range(0, 4))
                .noneMatch(shard -> tenants(cluster, shard).exists(ACME));
        cluster.command("tenant", "create", "acme", "--shard=1");
        cluster.command("queue", "create", "history", "--tenant=acme");
        assertThat(queuesOn(cluster, 1)).contains("acme.history");
    }

    private static String retained(ShardedCluster cluster, String topic) throws Exception {
        var received = new CompletableFuture<String>();
        useMqtt(cluster, "reader", true, client -> {
            client.subscribe(topic, 1, (same, message) -> received.complete(new String(message.getPayload(), UTF_8)));
            await().atMost(PATIENCE).until(received::isDone);
        });
        return received.get();
    }

    private static void useMqtt(ShardedCluster cluster, String clientId, boolean isClean, MqttSteps steps)
            throws MqttException {
        useMqtt(cluster, clientId, isClean, body -> {}, steps);
    }

    private static void useMqtt(
            ShardedCluster cluster, String clientId, boolean isClean, Consumer<String> bodies, MqttSteps steps)
            throws MqttException {
        var options = new MqttConnectOptions();
        options.setUserName(OPERATOR.secretId());
        options.setPassword(OPERATOR.secretKey().toCharArray());
        options.setCleanSession(isClean);
        var url = "tcp://127.0.0.1:" + cluster.port("n1", Port.CORE);
        try (var client = new MqttClient(url, clientId, new MemoryPersistence())) {
            client.setCallback(new MqttCallback() {
                @Override
                public void messageArrived(String topic, MqttMessage message) {
                    bodies.accept(new String(message.getPayload(), UTF_8));
                }

                @Override
                public void connectionLost(Throwable cause) {}

                @Override
                public void deliveryComplete(IMqttDeliveryToken token) {}
            });
            client.connect(options);
            try {
                steps.run(client);
            } finally {
                client.disconnect(0);
            }
        }
    }

    private static String failure(ShardedCluster cluster, String command) {
        var result = cluster.commandOn("n1", command.split(" ", -1));
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.output();
    }

    /** Runs a shard command for a user who gives the answer. The output includes the question. */
    private static InProcessCommand answering(
            Supplier<Optional<Boolean>> answer, ShardedCluster cluster, String command) {
        var text = new StringWriter();
        var out = new PrintWriter(text, true);
        var words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.add("--home=" + cluster.home("n1").directory());
        var shard = new ShardCommand(new PeerConnector(), Poller.SYSTEM, question -> {
            out.println(question);
            return answer.get();
        });
        var exitCode = RootCommand.commandLine(words, Map.of("shard", () -> shard))
                .setOut(out)
                .setErr(out)
                .execute(words.toArray(String[]::new));
        return new InProcessCommand(exitCode, text.toString());
    }

    private static Tenants tenants(ShardedCluster cluster, int shard) {
        return leader(cluster, shard).broker().broker().tenants().orElseThrow();
    }

    private interface MqttSteps {
        void run(MqttClient client) throws MqttException;
    }
}
