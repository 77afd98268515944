/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.OPERATOR;
import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.control.layout.Layout;
import io.quorummq.control.placement.tenant.TenantPlacement;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.tenant.DeletionStage;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.replication.consensus.RaftMember;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how tenants are placed on the three shards of a three-node cluster, and how their requests find them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongGroup.Shards
final class TenantPlacementIT {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private ShardedCluster cluster;
    private Credential ofOne;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = ShardedCluster.started(directory, 3, 3);
        await("balanced leaders, which then stay")
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(List.of(cluster.leaderOf(0), cluster.leaderOf(1), cluster.leaderOf(2)))
                        .doesNotHaveDuplicates());
        List.of("one", "two", "zero").forEach(tenant -> cluster.command("tenant", "create", tenant));
        ofOne = credentialOf("one");
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    @Test
    void newTenantGoesToTheShardWithTheFewestTenantsAndOnlyOperatorsSeeWhich() {
        assertThat(shardsOfTenants()).containsAllEntriesOf(Map.of("default", 0L, "one", 1L, "two", 2L, "zero", 0L));
        assertThat(cluster.command("tenant", "list"))
                .containsPattern("TENANT +SHARD")
                .containsPattern("two +2 ");
        assertThat(call("n1", ofOne, "DescribeTenants").rows("tenantList"))
                .singleElement()
                .satisfies(own -> assertThat(own.members())
                        .containsEntry("tenantName", "one")
                        .doesNotContainKey("shard"));
        assertThat(cluster.commandOn("n1", "tenant", "create", "nowhere", "--shard=3")
                        .output())
                .contains("shard=3, allowed: 0 to 2");
        assertThatThrownBy(() -> call("n1", ofOne, "CreateTenant tenantName=own"))
                .hasMessageContaining("10461");
        assertThatThrownBy(() -> call("n1", ofOne, "ListQueue tenant=two")).hasMessageContaining("10461");
    }

    @Test
    void everyNodeServesATenantAndItsOperatorOverCmqAndRest() throws Exception {
        cluster.command("queue", "create", "orders", "--tenant=one");

        for (var node : NODES) {
            call(node, ofOne, "SendMessage queueName=orders msgBody=through-" + node);
            var login =
                    Base64.getEncoder().encodeToString((ofOne.secretId() + ":" + ofOne.secretKey()).getBytes(UTF_8));
            var receive = HttpRequest.newBuilder(
                            cluster.node(node).cmqEndpoints().get(0).resolve("/api/v1/queues/orders/receive"))
                    .header("Authorization", "Basic " + login)
                    .POST(HttpRequest.BodyPublishers.noBody());

            assertThat(HttpClient.newHttpClient()
                            .send(receive.build(), BodyHandlers.ofString())
                            .body())
                    .contains("through-" + node);
        }
        assertThat(queuesOn(1)).contains("one.orders");
        assertThat(queuesOn(0)).doesNotContain("one.orders", "one.DLQ");
        assertThat(cluster.command("definitions", "export", "--tenant=one")).contains("orders");
    }

    @Test
    void tenantIsDeletedEverywhereOnlyWhenItIsEmptyAndHasNoCredential() {
        cluster.command("tenant", "create", "short", "--shard=2");
        var credential = credentialOf("short");
        call("n2", credential, "CreateQueue queueName=left");

        assertThatThrownBy(() -> operate("DeleteTenant tenantName=short")).hasMessageContaining("without credentials");
        cluster.command("credential", "remove", credential.secretId());
        assertThatThrownBy(() -> operate("DeleteTenant tenantName=short"))
                .hasMessageContaining("this one has 1 queues");
        operate("DeleteQueue queueName=left tenant=short");
        operate("DeleteTenant tenantName=short");

        assertThat(layout().tenants()).doesNotContainKey(new TenantName("short"));
        assertThat(queuesOn(2)).doesNotContain("short.DLQ");
        assertThatThrownBy(() -> operate("ListQueue tenant=short")).hasMessageContaining("tenant list");
        cluster.command("tenant", "create", "short", "--shard=2");
        assertThat(shardsOfTenants()).containsEntry("short", 2L);
    }

    @Test
    void tenantThatAnInterruptedDeletionHasClosedIsReopened() throws IOException {
        cluster.command("tenant", "create", "closed", "--shard=1");
        var tenant = tenants(1).get(new TenantName("closed"));
        var stage = DeletionStage.NONE.nextAttempt();
        join(tenants(1).ownership().advanceDeletion(tenant, stage));

        whileLeaderless(0, () -> {});

        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> operate("CreateQueue queueName=again tenant=closed"));
        operate("DeleteQueue queueName=again tenant=closed");
        assertThatThrownBy(() -> join(tenants(1).ownership().dropClosed(tenant, stage)))
                .hasMessageContaining("canceled this deletion");
        operate("DeleteTenant tenantName=closed");
    }

    @ParameterizedTest
    @CsvSource({"gone, false", "blocked, true"})
    void repeatedDeletionRestoresALeftoverPartSoThatItCanBeEmptied(String name, boolean hasUnusableSuccessor)
            throws IOException {
        var part = new Tenant(new TenantName(name), Map.of(), 1, 1)
                .withRanges(NameRanges.NONE.with(NameRange.ofPrefix("m"), 2));
        // The reconciliation would drop the part while it is still empty.
        whileLeaderless(0, () -> {
            join(tenants(2).ownership().restorePart(part));
            var broker = leader(2).broker().broker();
            var queue = broker.create(new QueueName(part.name(), "m1"), QueueAttributes.DEFAULT)
                    .toCompletableFuture()
                    .join();
            join(broker.send(queue, List.of(new NewMessage("late", Duration.ZERO))));
        });
        if (hasUnusableSuccessor) {
            join(tenants(0).create(new Tenant(part.name(), Map.of()).onShard(2)));
        } else {
            assertThatThrownBy(() -> operate("CreateTenant shard=2 tenantName=" + name))
                    .hasMessageContaining("run 'quorummq tenant delete " + name);
            assertThat(tenants(0).exists(part.name())).isFalse();
        }

        assertThatThrownBy(() -> operate("DeleteTenant tenantName=" + name)).hasMessageContaining("1 messages");

        assertThat(operate("ReceiveMessage queueName=m1 tenant=" + name).text("msgBody"))
                .isEqualTo("late");
        operate("DeleteQueue queueName=m1 tenant=" + name);
        operate("DeleteTenant tenantName=" + name);
        cluster.command("tenant", "create", name, "--shard=2");
        operate("CreateQueue queueName=m1 tenant=" + name);
    }

    @Test
    void requestThatAStaleLayoutMisroutesIsExecutedOnlyByTheOwner() {
        var name = new TenantName("stale");
        cluster.command("tenant", "create", "stale", "--shard=1");
        join(assemblyOf("n1").layout().update(leader(0).files(), layout -> layout.withTenant(name, 2)));
        await().atMost(PATIENCE).until(() -> assemblyOf("n1").layout().current().shardOf(name) == 2);

        var request = CompletableFuture.runAsync(() -> operate("CreateQueue queueName=once tenant=stale"));
        await().atMost(PATIENCE)
                .until(() -> request.isDone() || cluster.metrics("n1").contains("quorummq_cmq_waiting_for_leader 1"));
        join(TenantPlacement.reconcile(assemblyOf("n2").shards(), name));

        request.join();
        assertThat(queuesOn(1)).contains("stale.once");
        assertThat(queuesOn(2)).doesNotContain("stale.once");
    }

    @Test
    void shardZeroFollowsATenantThatHasMovedAndKeepsItsLimits() {
        var name = new TenantName("moved");
        cluster.command("tenant", "create", "moved", "maxQueues=1", "--shard=1");
        cluster.command("tenant", "set", "moved", "maxQueues=7");
        join(tenants(2).ownership().adopt(tenants(1).get(name)));
        join(tenants(1).ownership().assign(name, 2));

        join(TenantPlacement.reconcile(assemblyOf("n3").shards(), name));

        assertThat(layout().shardOf(name)).isEqualTo(2);
        assertThat(tenants(0).get(name).shard()).isEqualTo(2);
        assertThat(operate("DescribeTenants searchWord=moved").rows("tenantList"))
                .extracting(row -> row.number("maxQueues"))
                .containsExactly(7L);
    }

    @Test
    void unavailableShardFailsTheListAndFinishesACreationWhenItIsBack() throws Exception {
        whileLeaderless(2, () -> {
            var list = CompletableFuture.runAsync(() -> operate("DescribeTenants"));
            assertThatThrownBy(() -> operate("CreateTenant tenantName=late shard=2"))
                    .hasMessageContaining("tenant late is recorded");
            assertThatThrownBy(list::join).hasMessageContaining("shard 2 is unavailable");
            call("n1", ofOne, "ListQueue");
        });

        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(shardsOfTenants()).containsEntry("late", 2L));
        operate("ListQueue tenant=late");
    }

    @Test
    void dataShardsServeWithoutShardZeroWhoseNextLeaderFinishesInterruptedChanges() throws Exception {
        cluster.command("tenant", "create", "dropped", "--shard=1");
        cluster.command("tenant", "create", "kept", "--shard=1");
        var ofKept = credentialOf("kept");
        var dropped =
                List.of(tenants(0).get(new TenantName("dropped")), tenants(0).get(ofKept.tenant()));

        whileLeaderless(0, () -> {
            for (var node : NODES) {
                call(node, ofOne, "CreateQueue queueName=through-" + node);
                call(node, OPERATOR, "SetTenantAttributes tenantName=two maxQueues=50");
            }
            dropped.forEach(tenant -> join(tenants(1).ownership().drop(tenant)));
            join(tenants(2).ownership().adopt(new Tenant(new TenantName("unrecorded"), Map.of(), 1, 2)));
        });

        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            assertThat(layout().tenants()).doesNotContainKey(new TenantName("dropped"));
            assertThat(tenants(0).exists(new TenantName("dropped"))).isFalse();
            assertThat(layout().shardOf(new TenantName("unrecorded"))).isEqualTo(2);
            call("n1", ofKept, "ListQueue");
        });
    }

    /** Closes all replicas of a shard, as a full disk would, and opens them again afterwards. */
    private void whileLeaderless(int shard, Runnable action) throws IOException {
        try {
            for (var node : NODES) {
                replica(node, shard).raft().close();
            }
            action.run();
        } finally {
            for (var node : NODES) {
                replica(node, shard).raft().open(RaftMember.StartupMode.RESTART);
            }
        }
        leader(shard);
    }

    private Credential credentialOf(String tenant) {
        var credential = new Credential("AKID" + tenant, "keyOfTheTestUser").withTenant(tenant);
        cluster.command(
                "credential",
                "add",
                credential.secretId(),
                "--secret-key=keyOfTheTestUser",
                "--tenant=" + tenant,
                "--role=quorummq-full-access");
        return credential;
    }

    private Map<String, Long> shardsOfTenants() {
        return operate("DescribeTenants").rows("tenantList").stream()
                .filter(row -> row.members().containsKey("shard"))
                .collect(Collectors.toMap(row -> row.text("tenantName"), row -> row.number("shard")));
    }

    private ResponseRow operate(String words) {
        return call("n1", OPERATOR, words);
    }

    /** Calls an action, which is followed by its parameters as {@code name=value}. */
    private ResponseRow call(String node, Credential caller, String words) {
        var all = List.of(words.split(" "));
        var endpoint = cluster.node(node).cmqEndpoints().get(0);
        try (var cmq = CmqClient.blocking(endpoint, caller, InstantSource.system(), new SecureRandom())) {
            return cmq.callAndWait(
                    all.get(0),
                    all.stream()
                            .skip(1)
                            .map(word -> word.split("=", 2))
                            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
        }
    }

    private List<String> queuesOn(int shard) {
        return leader(shard).broker().broker().queues().stream()
                .map(queue -> queue.name().address())
                .toList();
    }

    private Tenants tenants(int shard) {
        return leader(shard).broker().broker().tenants().orElseThrow();
    }

    private LeaderContext leader(int shard) {
        return await().atMost(PATIENCE)
                .until(
                        () -> NODES.stream()
                                .flatMap(node -> replica(node, shard).serving().stream())
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the layout of shard 0's leader, which is never outdated. */
    private Layout layout() {
        return assemblyOf(cluster.leaderOf(0)).layout().current();
    }

    private Shard replica(String node, int shard) {
        return assemblyOf(node).shards().find(shard).orElseThrow();
    }

    private NodeAssembly assemblyOf(String node) {
        return cluster.node(node).assembly();
    }

    private static void join(CompletionStage<?> stage) {
        assertThat(stage).succeedsWithin(PATIENCE);
    }
}
