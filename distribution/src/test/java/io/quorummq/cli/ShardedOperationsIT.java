/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static io.quorummq.cli.ShardedCluster.OPERATOR;
import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.console.ConsoleClient;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.credential.Credential;
import io.quorummq.node.restore.OldBrokerFiles;
import io.quorummq.replication.ReplicationSettings;
import io.quorummq.testing.LongGroup;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests metrics, the console's cluster status, backup, restore, definitions, moves and import with several shards. */
@LongGroup.Shards
final class ShardedOperationsIT {
    private static final Credential ACME = new Credential("acme", "keyOfTheTestUser");
    private static final Credential GLOBEX = new Credential("globex", "keyOfTheTestUser");

    /** One user of each shard. */
    private static final List<Credential> USERS = List.of(OPERATOR, ACME, GLOBEX);

    @AutoClose
    private static ShardedCluster cluster;

    /** Makes n1 the leader of shard 0 and n2 that of the others, and sends a message to each shard. */
    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = ShardedCluster.started(directory, 2, USERS.size());
        for (var shard = 0; shard < USERS.size(); shard++) {
            var number = Integer.toString(shard);
            var leader = shard == 0 ? "n1" : "n2";
            await().atMost(PATIENCE)
                    .untilAsserted(() -> cluster.command("cluster", "transfer", leader, "--shard", number));
        }
        for (var user : List.of(ACME, GLOBEX)) {
            var name = user.secretId();
            cluster.command("tenant", "create", name, "--shard=" + USERS.indexOf(user));
            cluster.command(
                    "credential",
                    "add",
                    name,
                    "--secret-key=" + user.secretKey(),
                    "--tenant=" + name,
                    "--role=quorummq-full-access");
        }
        for (var user : USERS) {
            try (var connection = cluster.amqp("n1", user)) {
                var session = connection.createSession();
                session.createProducer(session.createQueue("orders"))
                        .send(session.createTextMessage("order of " + user.secretId()));
            }
        }
    }

    @Test
    void operatorScrapesTheShardsThatEachNodeLeads() throws IOException {
        assertThat(privateMetrics("n1", OPERATOR))
                .contains(
                        "quorummq_queue_messages{queue=\"orders\",shard=\"0\",state=\"visible\"} 1",
                        "quorummq_tenant_messages{shard=\"0\",tenant=\"default\"} 1")
                .doesNotContain("acme", "globex");
        assertThat(privateMetrics("n2", OPERATOR))
                .contains(
                        "quorummq_queue_messages{queue=\"acme.orders\",shard=\"1\",state=\"visible\"} 1",
                        "quorummq_queue_messages{queue=\"globex.orders\",shard=\"2\",state=\"visible\"} 1",
                        "quorummq_tenant_messages{shard=\"1\",tenant=\"acme\"} 1",
                        "quorummq_connections{shard=\"2\"}",
                        "quorummq_leases{shard=\"1\"}",
                        "quorummq_limit_max{limit=")
                .doesNotContain("tenant=\"default\"", "queue=\"orders\"", "quorummq_leases{shard=\"0\"}");
        assertThat(cluster.metrics("n1")).contains("quorummq_queue_messages{queue=\"orders\",state=\"visible\"} 1");
        assertThat(cluster.metrics("n2")).doesNotContain("quorummq_queue", "acme");
    }

    @Test
    void tenantScrapesItsQueuesWithoutLearningItsShard() throws IOException {
        assertThat(privateMetrics("n2", ACME))
                .contains("quorummq_queue_messages{queue=\"acme.orders\",state=\"visible\"} 1")
                .doesNotContain("shard", "globex", "jvm_");
        assertThat(privateMetrics("n1", ACME)).isEmpty();
    }

    @Test
    void consoleShowsATenantItsOwnShardAsTheOnlyOne() throws Exception {
        var console = ConsoleClient.of("127.0.0.1:" + cluster.port("n1", Port.ADMIN));
        var shardPort = ":" + ReplicationSettings.shardPort(cluster.port("n2", Port.RAFT), 2) + "\"";

        var ofOperator =
                console.loggedIn(OPERATOR).call("DescribeCluster", Map.of()).body();
        var ofTenant =
                console.loggedIn(GLOBEX).call("DescribeCluster", Map.of()).body();

        assertThat(ofOperator).contains(shardPort, "\"tenants\":1");
        assertThat(ofTenant).doesNotContain(shardPort, "tenants");
        assertThat(JsonCodec.parse(ofTenant, ClusterStatus.class).shards())
                .singleElement()
                .returns("0", ClusterStatus.ShardStatus::shard)
                .returns("n2", ClusterStatus.ShardStatus::leader);
    }

    @Test
    void consoleNamesTheParameterInAnErrorOfAnotherNode() throws Exception {
        var console =
                ConsoleClient.of("127.0.0.1:" + cluster.port("n1", Port.ADMIN)).loggedIn(GLOBEX);

        assertThat(console.json("CreateQueue queueName=never visibilityTimeout=43201"))
                .containsAllEntriesOf(Map.of("status", 400, "parameter", "visibilityTimeout", "min", 0, "max", 43_200));
    }

    @Test
    void backupIsRestoredWithAllShardsOrNotAtAll(@TempDir Path directory) throws Exception {
        var backup = directory.resolve("backup");
        assertThat(cluster.command("backup", backup.toString())).contains("Backed up all 3 shards");

        try (var restored = new ShardedCluster(directory.resolve("restored"), 3, 1)) {
            assertThat(restored.commandOn("n1", "restore", backup.toString()).output())
                    .contains("the 3 shards of the backup");
            failedRestoreLeavesNoFiles(restored, backup);
            for (var node : List.of("n1", "n2", "n3")) {
                var result = restored.commandOn(node, "restore", backup.toString());
                assertThat(result.exitCode()).as(result.output()).isZero();
            }

            restored.start("n1", "n2", "n3");
            restored.command("cluster", "resume");

            for (var user : USERS) {
                assertThat(receive(restored, user)).isEqualTo("order of " + user.secretId());
            }
            assertThat(restored.status().shards())
                    .hasSize(3)
                    .allSatisfy(shard -> assertThat(shard.replicas()).hasSize(3));
        }
    }

    private static void failedRestoreLeavesNoFiles(ShardedCluster target, Path backup) throws IOException {
        var data = backup.resolve("shard-2/files/data");
        var hidden = Files.move(data, backup.resolveSibling("hidden"));

        var result = target.commandOn("n1", "restore", backup.toString());

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output()).contains("shard-2 cannot be restored");
        try (var left = Files.walk(target.home("n1").data())) {
            assertThat(left.filter(Files::isRegularFile)
                            .map(file -> file.getFileName().toString()))
                    .containsOnly("bootstrap.properties", "node.lock");
        }
        Files.deleteIfExists(data);
        Files.move(hidden, data);
    }

    @Test
    void followerOfShardZeroManagesTheTenantsOfAllShards(@TempDir Path directory) throws IOException {
        var url = "--endpoint=http://127.0.0.1:" + cluster.port("n2", Port.CMQ);
        var file = Files.writeString(directory.resolve("tenants.json"), """
{"format": 1, "tenants": [
  {"tenantName": "acme", "queues": [{"queueName": "orders"}, {"queueName": "made"}],
   "users": [{"secretId": "acme"}, {"secretId": "made", "roles": []}]},
  {"tenantName": "globex"}]}""");

        cluster.command("definitions", "import", file.toString(), url);
        assertThat(cluster.command("definitions", "export", "--all-tenants", url))
                .contains("\"queueName\": \"made\"", "\"secretId\": \"made\"", "globex");
        assertThat(cluster.command("cluster", "status", url)).contains("shard 2: leader");

        Files.writeString(file, Files.readString(file).replaceAll(", \\{\"\\w+\": \"made\"[^}]*}", ""));
        assertThat(cluster.command("definitions", "import", file.toString(), "--delete", "--dry-run", url))
                .contains("tenant acme: delete queue made", "tenant acme: delete user made")
                .doesNotContain("orders", "globex");
        cluster.command("credential", "remove", "made", url);
        cluster.command("queue", "delete", "made", "--tenant=acme", url);
    }

    @Test
    void definitionsAreCopiedBetweenShardsAndMessagesAreMovedWithinOne(@TempDir Path directory) {
        var file = directory.resolve("definitions.json").toString();
        cluster.command("queue", "create", "inbox", "--tenant=acme");
        cluster.command("queue", "create", "archive", "--tenant=acme");
        cluster.command("definitions", "export", file, "--no-users", "--tenant=acme");

        cluster.command("definitions", "import", file, "--tenant=globex");
        cluster.command("send", "inbox", "moved by globex", "--tenant=globex");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.command("queue", "browse", "inbox", "--tenant=globex"))
                        .contains("moved by globex"));
        cluster.command("queue", "move", "inbox", "archive", "--tenant=globex");

        assertThat(cluster.command("queue", "browse", "archive", "--tenant=globex"))
                .contains("moved by globex");
        assertThat(cluster.command("queue", "browse", "archive", "--tenant=acme"))
                .doesNotContain("moved");
        assertThat(cluster.command("queue", "moves", "--tenant=globex")).contains("inbox");
        assertThat(cluster.command("queue", "moves", "--tenant=acme")).doesNotContain("inbox");
        assertThat(cluster.command("queue", "list")).doesNotContain("inbox");
    }

    @Test
    void importFromArtemisFillsShardZero(@TempDir Path directory) throws Exception {
        var old = OldBrokerFiles.unpack(Files.createDirectory(directory.resolve("old")));
        try (var migrated = new ShardedCluster(directory.resolve("new"), 1, 2)) {
            var result = migrated.commandOn("n1", "import", old.toString());
            assertThat(result.exitCode()).as(result.output()).isZero();

            migrated.start("n1");

            assertThat(migrated.metrics("n1"))
                    .contains(
                            "quorummq_queue_messages{queue=\"orders\",state=\"visible\"} 205",
                            "quorummq_raft_leader{shard=\"1\"} 1");
        }
    }

    private static String receive(ShardedCluster from, Credential user) throws JMSException {
        try (var connection = from.amqp("n3", user)) {
            var session = connection.createSession();
            return session.createConsumer(session.createQueue("orders"))
                    .receive(PATIENCE.toMillis())
                    .getBody(String.class);
        }
    }

    private static String privateMetrics(String node, Credential user) throws IOException {
        var request = cluster.node(node)
                .adminEndpoint()
                .resolve("/metrics/private")
                .toURL()
                .openConnection();
        var login = (user.secretId() + ":" + user.secretKey()).getBytes(UTF_8);
        request.setRequestProperty(
                "Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
        try (var body = request.getInputStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }
}
