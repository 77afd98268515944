/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.OPERATOR;
import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.push.TestEndpoint;
import io.quorummq.replication.store.FileName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a split moves, what it leaves behind, and when it is rejected. One node is enough for that. */
@Tag("slow")
final class ShardSplitTest {
    @Test
    void tenantMovesWithEverythingAndTheOthersKeepEverything(@TempDir Path directory) throws Exception {
        try (var cluster = ShardedCluster.started(directory, 1, 1)) {
            cluster.command("tenant", "create", "acme", "maxQueues=50");
            cluster.command("tenant", "create", "globex");
            var acme = new SplitTenant(cluster, "acme");
            var others = List.of(new SplitTenant(cluster, "globex"), new SplitTenant(cluster, "default"));
            rejectsWhatCannotBeSplit(cluster);
            acme.fill();
            for (var tenant : others) {
                tenant.fill();
            }
            assertThat(cluster.command("shard", "split", "--tenant=acme", "--dry-run"))
                    .contains("Would move tenant acme from shard 0 to the new shard 1");
            assertThat(cluster.command("shard", "list", "--json")).doesNotContain("split");
            failedCopyCancelsTheSplit(cluster);

            assertThat(cluster.command("shard", "split", "--tenant=acme")).contains("Tenant acme is on shard 1");

            eachSideHasOnlyItsOwnData(cluster);
            assertThat(cluster.command("shard", "split", "--tenant=acme")).contains("Tenant acme is on shard 2");
            assertThat(queuesOn(cluster, 1)).isEmpty();
            cluster.stop("n1");
            cluster.start("n1");
            assertThat(cluster.command("shard", "list", "--json")).contains("\"step\":\"finished\"");
            assertThat(cluster.command("tenant", "show", "acme")).contains("50");
            acme.verify();
            for (var tenant : others) {
                tenant.verify();
            }
            cluster.node("n1").advanceClock(Duration.ofSeconds(901));
            assertThat(acme.drain("delays")).containsExactly("acme");
            assertThat(others.get(0).drain("delays")).containsExactly("globex");
            await().atMost(PATIENCE)
                    .until(() -> filesOf(cluster, 1).stream().noneMatch(file -> file.startsWith("large/")));
            assertThat(cluster.home("n1").data()).isDirectoryNotContaining("glob:**/split-*");
        }
    }

    private static void rejectsWhatCannotBeSplit(ShardedCluster cluster) throws Exception {
        assertThat(rejection(cluster, "nobody")).contains("tenant nobody does not exist");
        try (var connection = SplitTenant.xa(cluster, OPERATOR)) {
            var session = connection.createXASession();
            var branch = SplitTenant.xid("spanning");
            session.getXAResource().start(branch, XAResource.TMNOFLAGS);
            session.createProducer(session.createQueue("acme.spanned")).send(session.createMessage());
            session.getXAResource().end(branch, XAResource.TMSUCCESS);
            session.getXAResource().prepare(branch);

            assertThat(rejection(cluster, "acme")).contains("prepared XA transaction");
            cluster.command("shard", "split", "--tenant=globex", "--dry-run");
            session.getXAResource().rollback(branch);
        }
    }

    private static void failedCopyCancelsTheSplit(ShardedCluster cluster) throws IOException {
        var copy = cluster.home("n1").data().resolve("split-1");
        Files.createDirectories(copy.resolve("manifest-unreadable"));

        assertThat(rejection(cluster, "acme"))
                .contains("was cancelled, and tenant acme stays on shard 0", "node n1 failed to copy");
        await().atMost(PATIENCE).until(() -> Files.notExists(copy));
    }

    private static void eachSideHasOnlyItsOwnData(ShardedCluster cluster) throws Exception {
        assertThat(queuesOn(cluster, 0))
                .contains("globex.leases", "leases")
                .noneMatch(queue -> queue.startsWith("acme."));
        assertThat(queuesOn(cluster, 1)).contains("acme.leases").allMatch(queue -> queue.startsWith("acme."));
        assertThat(topicsOn(cluster, 0)).contains("globex.news", "news").doesNotContain("acme.news");
        assertThat(topicsOn(cluster, 1)).containsExactly("acme.news");
        assertThat(leader(cluster, 1)
                        .broker()
                        .broker()
                        .tenants()
                        .orElseThrow()
                        .ownership()
                        .records())
                .filteredOn(tenant -> !tenant.name().isDefault())
                .extracting(Tenant::shard)
                .containsExactly(1);
        assertThat(filesOf(cluster, 1))
                .filteredOn(file -> file.startsWith("cluster/"))
                .containsExactlyInAnyOrder(
                        "cluster/configuration", "cluster/history", "cluster/split", "cluster/write-gaps");
        assertThat(pagedAddresses(cluster, 0)).containsExactlyInAnyOrder("globex.history", "history");
        assertThat(pagedAddresses(cluster, 1)).containsExactly("acme.history");
    }

    @Test
    void pendingPushesSurviveASplitAndARestoreOfItsResult(@TempDir Path directory) throws Exception {
        var status = new AtomicInteger(503);
        var backup = directory.resolve("backup").toString();
        try (var endpoint = new TestEndpoint(status::get)) {
            try (var cluster = pushingToLoopback(directory.resolve("split"))) {
                cluster.start("n1");
                cluster.command("tenant", "create", "acme");
                var acme = new SplitTenant(cluster, "acme");
                acme.call("CreateTopic topicName=news");
                acme.call("Subscribe topicName=news subscriptionName=hook protocol=http"
                        + " notifyContentFormat=SIMPLIFIED endpoint=" + endpoint.address());
                acme.call("PublishMessage topicName=news msgBody=pending");
                await().atMost(PATIENCE).until(() -> !endpoint.posts.isEmpty());

                cluster.command("shard", "split", "--tenant=acme");
                endpoint.posts.clear();
                await().atMost(PATIENCE).until(() -> !endpoint.posts.isEmpty());
                assertThat(cluster.command("backup", backup)).contains("Backed up all 2 shards");
            }
            try (var restored = pushingToLoopback(directory.resolve("restored"))) {
                assertThat(restored.commandOn("n1", "restore", backup).exitCode())
                        .isZero();
                status.set(200);
                endpoint.posts.clear();
                restored.start("n1");
                assertThat(restored.status().warnings()).anyMatch(warning -> warning.contains("cluster resume"));
                assertThat(endpoint.posts).isEmpty();
                restored.command("cluster", "resume");

                await().atMost(PATIENCE).until(() -> !endpoint.posts.isEmpty());
                assertThat(endpoint.posts.get(0).bytes()).asString(UTF_8).isEqualTo("pending");
                assertThat(topicsOn(restored, 0)).isEmpty();
                assertThat(topicsOn(restored, 1)).containsExactly("acme.news");
            }
        }
    }

    private static ShardedCluster pushingToLoopback(Path directory) throws IOException {
        var cluster = new ShardedCluster(directory, 1, 1);
        new BrokerXmlEditor(cluster.home("n1").directory())
                .replace(Pattern.quote("${quorummq.push.allowed.networks:}"), "127.0.0.1");
        return cluster;
    }

    @Test
    void splitIsRejectedIfADivertLeavesTheTenantOrTheDiskHasNoRoom(@TempDir Path directory) throws Exception {
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            var brokerXml = new BrokerXmlEditor(cluster.home("n1").directory());
            brokerXml.replace(
                    "<min-disk-free>256M",
                    "<min-disk-free>" + directory.toFile().getUsableSpace() * 5 / 4);
            cluster.start("n1");
            cluster.command("tenant", "create", "acme");
            cluster.command("tenant", "create", "globex");
            cluster.stop("n1");
            brokerXml.replace(
                    "<acceptors>",
                    "<diverts><divert name='audit'><address>acme.orders</address>"
                            + "<forwarding-address>audit</forwarding-address></divert></diverts>$0");
            cluster.start("n1");

            assertThat(rejection(cluster, "acme")).contains("divert audit leads from acme.orders to audit");
            assertThat(rejection(cluster, "globex")).contains("node n1", "its disk has no room");
        }
    }

    private static String rejection(ShardedCluster cluster, String tenant) {
        var result = cluster.commandOn("n1", "shard", "split", "--tenant=" + tenant);
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.output();
    }

    static List<String> pagedAddresses(ShardedCluster cluster, int shard) throws IOException {
        var addresses = new ArrayList<String>();
        for (var file : filesOf(cluster, shard)) {
            if (file.endsWith("/address.txt")) {
                var bytes = leader(cluster, shard)
                        .files()
                        .readAll(new FileName(file))
                        .orElseThrow();
                addresses.add(UTF_8.decode(bytes).toString().strip());
            }
        }
        return addresses.stream()
                .filter(address -> !address.startsWith("quorummq.delay."))
                .toList();
    }

    private static List<String> filesOf(ShardedCluster cluster, int shard) {
        return leader(cluster, shard).files().list("").stream()
                .map(FileName::value)
                .toList();
    }

    private static List<String> topicsOn(ShardedCluster cluster, int shard) {
        return leader(cluster, shard).broker().broker().topics().topics().stream()
                .map(topic -> topic.name().address())
                .toList();
    }

    static List<String> queuesOn(ShardedCluster cluster, int shard) {
        return leader(cluster, shard).broker().broker().queues().stream()
                .map(queue -> queue.name().address())
                .toList();
    }

    static LeaderContext leader(ShardedCluster cluster, int shard) {
        return await().atMost(PATIENCE)
                .until(
                        () -> cluster.runningNodes().stream()
                                .flatMap(node -> cluster.node(node).assembly().shards().find(shard).stream())
                                .flatMap(replica -> replica.serving().stream())
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
