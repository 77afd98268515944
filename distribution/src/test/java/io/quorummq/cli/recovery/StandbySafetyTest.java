/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.Runbook;
import io.quorummq.cli.ShardedCluster;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.control.site.SiteCommand;
import io.quorummq.control.site.SiteStatus;
import io.quorummq.core.file.FileTrees;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.node.standby.SiteFiles;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a standby is healthy only if it could take over, and that no change of the roles gives up the last copy. */
@LongGroup.Recovery
final class StandbySafetyTest {
    private static final List<String> ORDERS = Queues.numbered("a precious order ", 20);

    @TempDir
    Path directory;

    @Test
    @SuppressWarnings("try") // The socket only occupies its port.
    void busyPortMissingPlaceholderAndDamageEachPreventTheSeal() throws Exception {
        var placeholder = "standby.safety.attempts";
        try (var primary = withOrders(1);
                var standby = following(primary)) {
            assertThat(health(standby, "standby")).isEqualTo(200);
            assertThat(health(standby, "ready")).isEqualTo(503);
            assertThat(standby.command("standby", "switchover", "--cancel"))
                    .contains("None was running, and the other site is the primary");
            assertThat(standby.cluster().metrics("n1")).contains("quorummq_standby_ready 1");

            try (var busy =
                    new ServerSocket(standby.cluster().port("n1", Port.CMQ), 1, InetAddress.getLoopbackAddress())) {
                assertCannotTakeOver(standby, "the HTTP API: cannot listen");
            }

            standby.stop("n1");
            System.setProperty(placeholder, "7");
            new BrokerXmlEditor(primary.cluster().home("n1").directory())
                    .replace("<max-delivery-attempts>10<", "<max-delivery-attempts>\\${" + placeholder + "}<");
            primary.command("config", "apply", "--yes");
            System.clearProperty(placeholder);
            standby.start("n1");
            assertCannotTakeOver(standby, placeholder);

            standby.stop("n1");
            System.setProperty(placeholder, "7");
            damageAnOrder(standby.cluster().home("n1").standbyReplica().resolve("shard-0/data"));
            standby.start("n1");
            assertCannotTakeOver(standby, "is damaged");
            assertThat(new Queues(primary.cluster()).drain("orders", ORDERS.size()))
                    .isEqualTo(ORDERS);
        } finally {
            System.clearProperty(placeholder);
        }
    }

    private static void assertCannotTakeOver(SupervisedSite standby, String reason) throws Exception {
        standby.awaitOutput(reason, "standby", "status");
        assertThat(health(standby, "standby")).isEqualTo(503);
        assertThat(standby.failure("standby", "switchover")).contains(reason).doesNotContain("Sealed", "--without");
    }

    private static void damageAnOrder(Path files) throws IOException {
        for (var file : files.toFile().listFiles()) {
            var bytes = Files.readString(file.toPath(), StandardCharsets.ISO_8859_1);
            Files.writeString(file.toPath(), bytes.replace(ORDERS.get(7), ORDERS.get(8)), StandardCharsets.ISO_8859_1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oldPrimaryServesAgainIfTheNewOneCannotStartAndKeepsItsFilesUntilItHasACopy(boolean hearsOfIt)
            throws Exception {
        try (var primary = withOrders(hearsOfIt ? 3 : 1);
                var standby = following(primary)) {
            standby.failAsPrimary(true);
            switchOverUntilDecided(standby, hearsOfIt ? () -> {} : () -> primary.stop("n1"));
            standby.stop("n1");
            if (hearsOfIt) {
                announce(standby.cluster().home("n1"));
                for (var node : List.of("n1", "n2", "n3")) {
                    await().atMost(ShardedCluster.PATIENCE)
                            .until(primary.cluster().home(node)::isStandby);
                }
            } else {
                primary.start("n1");
            }
            primary.awaitOutput("add --force", "standby", "promote");
            if (hearsOfIt) {
                assertThat(primary.failure("standby", "switchover", "--cancel")).contains("too late to cancel");
            }

            assertThat(new Runbook(directory, Map.of("queue/n1", "a/n1"))
                            .run("standby.md", "The new primary does not start", 0))
                    .contains("This site is the primary");
            var queues = new Queues(primary.cluster());
            assertThat(queues.isNextFlagged("orders")).isTrue();
            queues.send("orders", List.of("after the return"));

            standby.failAsPrimary(false);
            standby.start("n1");
            standby.awaitSuccess("standby", "status");
            standby.command("standby", "switchover");
            assertThat(new Queues(standby.cluster()).drain("orders", ORDERS.size()))
                    .containsAll(ORDERS.subList(1, ORDERS.size()))
                    .endsWith("after the return");
            primary.awaitSuccess("standby", "status");
            await().atMost(ShardedCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(primary.cluster().home("n1").data())
                            .isDirectoryNotContaining("glob:**/{sealed,diverged}-*"));
        }
    }

    /** Ends the command when the standby is prepared. */
    private static void switchOverUntilDecided(SupervisedSite standby, Runnable beforeDecision) {
        var home = standby.cluster().home("n1");
        try (var control = new SiteFiles(home)
                .control(
                        line -> {
                            if (line.startsWith("All standby nodes")) {
                                beforeDecision.run();
                            } else if (line.startsWith("Prepared")) {
                                throw new CancellationException();
                            }
                        },
                        InstantSource.system())) {
            assertThatThrownBy(() -> control.switchOver(Set.of())).isInstanceOf(CancellationException.class);
        }
    }

    /** Sends the status that a promoted node sends if it lives long enough. */
    private static void announce(InstanceDirectory home) {
        var files = new SiteFiles(home);
        var state = files.state();
        try (var client = files.connect(Runnable::run)) {
            var status = new SiteStatus(
                    files.site(),
                    "n1",
                    state.role(),
                    state.generation(),
                    state.promotion(),
                    null,
                    false,
                    SiteStatus.Progress.NONE,
                    Optional.empty());
            for (var node : state.other().nodes().values()) {
                client.send(node, SiteCommand.STATUS, new SiteCommand.Greeting(status))
                        .exceptionally(alreadyDemoted -> status)
                        .join();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void standbyAndArchiveNoticeAPrimaryThatReturnsToAnEarlierDisk(int sendsBeforeContact) throws Exception {
        var backups = Files.createDirectory(directory.resolve("backup"));
        try (var primary = withOrders(1);
                var standby = following(primary)) {
            var home = primary.cluster().home("n1");
            var queues = new Queues(primary.cluster());
            primary.stop("n1");
            var snapshot = snapshotOf(home);
            PointInTimeRestoreTest.enableArchive(home, backups);
            primary.start("n1");
            primary.awaitOutput("has a log archive, but the standby", "cluster", "status");
            queues.count("orders");
            queues.send("orders", Queues.numbered("undone", 20));
            var undone = PointInTimeRestoreTest.moment();
            PointInTimeRestoreTest.awaitArchived(primary.cluster(), undone);
            awaitCopied(standby, undone);
            standby.stop("n1");
            primary.stop("n1");

            FileTrees.delete(home.data());
            Files.move(snapshot, home.data());
            primary.start("n1");
            queues.count("orders");
            queues.send("orders", Queues.numbered("after", sendsBeforeContact));
            standby.start("n1");

            standby.awaitOutput("gone back in time", "standby", "status");
            assertThat(standby.failure("standby", "switchover")).doesNotContain("Sealed");
            primary.awaitOutput("a new log archive began", "cluster", "status");
            PointInTimeRestoreTest.awaitArchived(primary.cluster(), Instant.now());
            primary.stop("n1");
            standby.command("standby", "promote", "--force");
            assertThat(new Queues(standby.cluster()).drain("orders", 40))
                    .hasSize(40)
                    .endsWith("undone19");
        }
        try (var restored = new ShardedCluster(directory.resolve("restored"), 1, 1)) {
            restored.commandOn("n1", "restore", backups.toString(), "--until", "latest");
            restored.start("n1");
            restored.command("cluster", "resume");
            assertThat(new Queues(restored).drain("orders", 20 + sendsBeforeContact))
                    .hasSize(20 + sendsBeforeContact)
                    .noneMatch(body -> body.startsWith("undone"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @SuppressWarnings("try") // The socket only occupies its port.
    void standbyThatWasAwayUntilTheLogWasPurgedCopiesOnlyTheSameHistory(boolean goesBack) throws Exception {
        try (var primary = withOrders(1);
                var standby = following(primary)) {
            var home = primary.cluster().home("n1");
            var queues = new Queues(primary.cluster());
            primary.stop("n1");
            var snapshot = snapshotOf(home);
            primary.start("n1");
            queues.count("orders");
            queues.send("orders", List.of("copied"));
            awaitCopied(standby, PointInTimeRestoreTest.moment());
            standby.stop("n1");
            primary.stop("n1");
            if (goesBack) {
                FileTrees.delete(home.data());
                Files.move(snapshot, home.data());
            }
            purgeLog(primary);

            standby.start("n1");

            if (goesBack) {
                standby.awaitOutput("gone back in time", "standby", "status");
            } else {
                standby.awaitSuccess("standby", "status");
                awaitCopied(standby, PointInTimeRestoreTest.moment());
                assertThat(standby.cluster().metrics("n1")).contains("quorummq_standby_unverified_copies 0");
            }
            primary.stop("n1");
            // A single node does not need its relay port.
            try (var busy =
                    new ServerSocket(standby.cluster().port("n1", Port.RELAY), 1, InetAddress.getLoopbackAddress())) {
                standby.command("standby", "promote", "--force");
            }
            assertThat(new Queues(standby.cluster()).drain("orders", ORDERS.size() + 1))
                    .endsWith("copied");
        }
    }

    @Test
    void standbyThatWasAwaySinceThePrimarysFirstTermHasProofOfItsHistory() throws Exception {
        try (var primary = withOrders(1);
                var standby = following(primary)) {
            new Queues(primary.cluster()).send("orders", List.of("copied"));
            awaitCopied(standby, PointInTimeRestoreTest.moment());
            standby.stop("n1");
            new Queues(primary.cluster()).send("orders", List.of("missed"));
            primary.stop("n1");
            purgeLog(primary);

            standby.start("n1");

            standby.awaitSuccess("standby", "status");
            awaitCopied(standby, PointInTimeRestoreTest.moment());
            assertThat(standby.command("standby", "status")).doesNotContain("Warning");
        }
    }

    /** Starts the site, and writes until its log begins after all entries of the test's earlier steps. */
    private static void purgeLog(SupervisedSite site) throws IOException {
        var home = site.cluster().home("n1");
        new BrokerXmlEditor(home.directory())
                .replace(
                        "ReplicationPlugin\">",
                        "$0<property key='kept-checkpoints' value='0'/>"
                                + "<property key='retained-log-megabytes' value='0'/>"
                                + "<property key='checkpoint-log-megabytes' value='1'/>");
        site.start("n1");
        var queues = new Queues(site.cluster());
        queues.count("orders");
        queues.create("filler");
        await().atMost(ShardedCluster.PATIENCE).until(() -> {
            queues.send("filler", Queues.numbered("x".repeat(30_000), 20));
            try (var files = Files.walk(home.data())) {
                return files.noneMatch(
                        file -> file.getFileName().toString().matches("log_(inprogress_)?1?\\d{1,2}(-\\d+)?"));
            } catch (UncheckedIOException deletedMeanwhile) {
                return false;
            }
        });
    }

    private Path snapshotOf(InstanceDirectory home) throws Exception {
        var snapshot = directory.resolve("snapshot");
        assertThat(new ProcessBuilder("cp", "-a", home.data().toString(), snapshot.toString())
                        .start()
                        .waitFor())
                .isZero();
        return snapshot;
    }

    private static void awaitCopied(SupervisedSite standby, Instant time) {
        try (var control = new SiteFiles(standby.cluster().home("n1")).control(line -> {}, InstantSource.system())) {
            await().atMost(ShardedCluster.PATIENCE)
                    .until(() -> control.previewPromotion(Set.of()).isAfter(time));
        }
    }

    private SupervisedSite withOrders(int nodes) throws IOException {
        var site = SupervisedSite.started(directory.resolve("a"), nodes);
        new Queues(site.cluster()).create("orders");
        new Queues(site.cluster()).send("orders", ORDERS);
        return site;
    }

    private SupervisedSite following(SupervisedSite primary) throws IOException {
        var standby = primary.createStandby(directory.resolve("b"), 1);
        standby.start("n1");
        standby.awaitSuccess("standby", "status");
        return standby;
    }

    private static int health(SupervisedSite site, String check) throws IOException {
        var uri = URI.create("http://127.0.0.1:" + site.cluster().port("n1", Port.ADMIN) + "/health/" + check);
        return ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode();
    }
}
