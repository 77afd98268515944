/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.testing.LongGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Tencent's unmodified SDKs, each in a separate process, as a tenant of a three-node cluster, against both the
 * leader and a follower.
 */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongGroup.Clients
final class PublishedSdksIT {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final Path CLIENTS = Path.of("src", "test", "clients");
    private static final String ID = "AKIDacme";
    private static final String KEY = "keyOfTheTestUser";

    private static Path directory;
    private static Path script;
    private static LocalCluster cluster;
    private static List<String> endpoints;
    private static ExternalClientProgram java;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        java = ExternalClientProgram.compiled("cmq-sdk", directory);
        cluster = TestCluster.in(directory.resolve("cluster")).create();
        cluster.startAll();
        cluster.awaitHealthy(PATIENCE);
        var leader = cluster.awaitLeader(PATIENCE);
        // The tenant is on a shard of its own, so every request must be routed by its credential.
        var tenantLeader = cluster.followers().get(1);
        assertDone(leader.command("shard", "add"));
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertDone(leader.command("cluster", "transfer", tenantLeader.label(), "--shard=1")));
        endpoints =
                List.of(tenantLeader.at(Port.CMQ), cluster.followers().get(0).at(Port.CMQ));
        try (var cmq = cluster.cmq(leader)) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> cmq.callAndWait("CreateTenant", Map.of("tenantName", "acme", "shard", "1")) != null);
            assertDone(leader.command(
                    "credential", "add", ID, "--secret-key=" + KEY, "--tenant=acme", "--role=quorummq-full-access"));
            for (var name : List.of("tcp", "node", "v3", "of-another")) {
                cmq.createQueue(name, Map.of()).join();
                cmq.sendMessage(name, "of the default tenant", Duration.ZERO).join();
            }
            cmq.actingFor("acme");
            cmq.callAndWait("CreateTopic", Map.of("topicName", "tags"));
            cmq.callAndWait("CreateTopic", Map.of("topicName", "keys", "filterType", "2"));
            cmq.createQueue("halves", Map.of("transaction", "1", "visibilityTimeout", "3600"))
                    .join();
            cmq.createQueue("traced", Map.of("trace", "1")).join();
            var traced = cmq.sendMessage("traced", "x", Duration.ZERO).join();
            await().until(() -> !cmq.callAndWait("QueryMessageTrace", Map.of("queueName", "traced"))
                    .rows("eventList")
                    .isEmpty());
            script = Files.writeString(
                    directory.resolve("calls.txt"),
                    Files.readString(CLIENTS.resolve("api3-calls.txt")).replace("TRACED", traced));
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void tcpSdkWorksOnLeaderAndFollower() throws Exception {
        for (var endpoint : endpoints) {
            assertDone(java.run(List.of("-Duser.home=" + directory), "TcpSdk", "http://" + endpoint, ID, KEY));
        }
    }

    /** Runs last, because it leaves a node down. */
    @Test
    @Order(Integer.MAX_VALUE)
    void tcpSdkContinuesAfterItsNameServerIsKilled() throws Exception {
        var leader = cluster.awaitLeader(PATIENCE);
        var nameServer = cluster.followers().get(0);
        var all = cluster.nodes().stream().map(node -> node.at(Port.CMQ)).toList();
        try (var viaLeader = cluster.cmq(leader);
                var viaNameServer = cluster.cmq(nameServer)) {
            viaLeader.actingFor("acme");
            viaNameServer.actingFor("acme");
            viaLeader.createQueue("failover", Map.of()).join();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(route(viaNameServer)).hasSameElementsAs(all));

            assertDone(java.run(
                    List.of("-Duser.home=" + directory),
                    "TcpSdkFailover",
                    "http://" + nameServer.at(Port.CMQ),
                    ID,
                    KEY,
                    Long.toString(nameServer.pid())));

            await().atMost(PATIENCE).until(() -> !nameServer.isAlive());
        }
    }

    private static List<String> route(CmqClient cmq) {
        var reply = cmq.call("QueryQueueRoute", Map.of("queueName", "failover")).join();
        return ((List<?>) reply.members().get("addr"))
                .stream().map(String::valueOf).toList();
    }

    @Test
    void javaCloudSdkWorksOnLeaderAndFollower() throws Exception {
        for (var endpoint : endpoints) {
            assertDone(java.run(List.of(), "CloudSdk", endpoint, ID, KEY, script.toString()));
        }
    }

    @Test
    void nodeJsSdksWorkOnLeaderAndFollower() throws Exception {
        for (var file : List.of("package.json", "cmq-sdk.js", "cloud-sdk.js")) {
            Files.copy(CLIENTS.resolve("node").resolve(file), directory.resolve(file));
        }
        run("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund");
        for (var endpoint : endpoints) {
            run("node", "cmq-sdk.js", endpoint, ID, KEY);
            run("node", "cloud-sdk.js", endpoint, ID, KEY, script.toString());
        }
    }

    private static void run(String... words) throws Exception {
        assertDone(
                DistributionLauncher.run(new ProcessBuilder(words).directory(directory.toFile()), directory, PATIENCE));
    }

    private static void assertDone(NodeCommandResult outcome) {
        assertThat(outcome.exitCode()).as(outcome.err() + outcome.out()).isZero();
    }
}
