/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.Runbook;
import io.quorummq.cli.ShardedCluster;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a standby site from its creation to the exchange of the roles. {@code torture --standby} adds crashes. */
@LongGroup.Recovery
final class StandbyTest {
    private static final String[] THREE = {"n1", "n2", "n3"};

    @TempDir
    Path directory;

    @Test
    void switchoverAndBackLoseNothingAfterSplitAndFailover() throws Exception {
        try (var primary = SupervisedSite.started(directory.resolve("a"), 3);
                var standby = primary.createStandby(directory.resolve("b"), 3)) {
            var queues = new Queues(primary.cluster());
            queues.create("here", "there", "leased");
            queues.send("here", List.of("unseen"));
            queues.send("there", List.of("before the standby"));
            standby.start(THREE);
            standby.awaitSuccess("standby", "status");
            assertThat(primary.cluster()
                            .commandOn("n1", "standby", "switchover")
                            .output())
                    .contains("this site is the primary");

            primary.command("shard", "split", "--tenant", "default", "--prefix", "there", "--spread", "--yes");
            primary.command("cluster", "transfer", "n2");
            queues.count("there");
            primary.command(
                    "credential",
                    "add",
                    "AKIDlater",
                    "--secret-key=secretKeyAddedLater",
                    "--role=quorummq-full-access");
            queues.forward("there", List.of("forwarded"));
            queues.send("leased", List.of("leased"));
            String handle;
            try (var client = queues.client()) {
                client.setQueueAttributes("leased", Map.of("visibilityTimeout", "3600"))
                        .join();
                handle = Queues.receive(client, "leased").get(0).receiptHandle();
                client.sendMessage("leased", "delayed", Duration.ofHours(1)).join();
            }
            primary.awaitOutput("3 of 3 nodes following", "cluster", "status");

            var runbook = new Runbook(directory, Map.of("queue/n1", "a/n1", "standby/s1", "b/n1"));
            assertThat(runbook.run("standby.md", "Monitoring", 0)).contains("LAG");

            assertThat(runbook.run("standby.md", "Switchover", 0)).contains("This site is the primary");

            var promoted = new Queues(standby.cluster(), "n2", new Credential("AKIDlater", "secretKeyAddedLater"));
            assertThat(promoted.drain("there", 2)).containsExactly("before the standby", "forwarded");
            assertThat(promoted.isNextFlagged("here")).isFalse();
            assertThat(promoted.count("leased")).isZero();
            try (var client = promoted.client()) {
                client.deleteMessage("leased", handle).join();
                assertThat(client.answer("GetQueueAttributes", Map.of("queueName", "leased"))
                                .number("delayMsgNum"))
                        .isEqualTo(1);
            }
            promoted.forward("there", List.of("on the other site"));
            assertThat(standby.command("standby", "switchover"))
                    .contains("is the primary already")
                    .doesNotContain("Sealed");
            assertThat(standby.cluster()
                            .commandOn("n1", "standby", "promote", "--force")
                            .output())
                    .contains("this site is the primary")
                    .doesNotContain("lost");
            primary.awaitSuccess("standby", "status");
            assertThat(primary.cluster().home("n1").data().resolve("diverged-1"))
                    .doesNotExist();

            primary.command("standby", "switchover");

            assertThat(queues.drain("there", 1)).containsExactly("on the other site");
            assertThat(primary.awaitSuccess("cluster", "verify")).contains("all replicas agree");
        }
    }

    @Test
    void forcedPromotionReportsItsLossAndFencesTheOldPrimary() throws Exception {
        try (var primary = SupervisedSite.started(directory.resolve("a"), 1);
                var standby = primary.createStandby(directory.resolve("b"), 3)) {
            var queues = new Queues(primary.cluster());
            queues.create("orders", "waiting");
            queues.send("waiting", List.of("possibly consumed in the lost history"));
            standby.start(THREE);
            standby.awaitSuccess("standby", "status");
            standby.stop("n1", "n3");
            queues.send("orders", List.of("only on n2"));
            var shipped = Instant.now();
            await().atMost(ShardedCluster.PATIENCE)
                    .until(() -> timeIn(standby.cluster()
                                    .commandOn("n2", "standby", "promote", "--without=n1", "--without=n3")
                                    .output())
                            .isAfter(shipped));
            standby.stop("n2");
            var lostId = queues.send("orders", List.of("diverged")).get(0);
            var diverged = Instant.now();
            primary.awaitOutput("standby node n2 does not respond", "cluster", "status");
            primary.stop("n1");
            standby.start("n1", "n2");
            standby.awaitOutput("leave it out with --without n3", "standby", "promote", "--force");
            assertThat(standby.cluster()
                            .commandOn("n1", "standby", "switchover", "--without=n3")
                            .output())
                    .contains("no node of the primary responds");

            var runbook = new Runbook(
                    directory, Map.of("queue/n1", "a/n1", "standby/s1", "b/n1", "--force", "--force --without n3"));
            var report = runbook.run("disaster-recovery.md", "The primary site is lost", 0);

            assertThat(timeIn(report)).isBefore(diverged);
            var promoted = new Queues(standby.cluster());
            assertThat(promoted.drain("orders", 1)).containsExactly("only on n2");
            assertThat(promoted.isNextFlagged("waiting")).isTrue();
            assertThat(Long.parseLong(promoted.send("orders", List.of("new")).get(0)))
                    .isGreaterThan(Long.parseLong(lostId) + (1L << 45));

            assertThat(standby.cluster().commandOn("n1", "standby", "remove").output())
                    .contains("stays down", "--force");

            primary.start("n1");
            primary.awaitSuccess("standby", "status");
            runbook.run("disaster-recovery.md", "The primary site is lost", 1);
            try (var inspected = new ShardedCluster(directory.resolve("inspected"), 1, 1)) {
                inspected.commandOn("n1", "restore", directory.resolve("rescue").toString());
                inspected.start("n1");
                inspected.command("cluster", "resume");
                assertThat(new Queues(inspected).drain("orders", 2)).containsExactly("only on n2", "diverged");
                assertThat(new Queues(inspected).isNextFlagged("waiting")).isTrue();
                assertThat(inspected.status().standby()).isNull();
            }
        }
    }

    @Test
    void wrongCertificateCorruptSegmentAndNewerFormatChangeNothing() throws Exception {
        try (var primary = SupervisedSite.started(directory.resolve("a"), 1);
                var standby = primary.createStandby(directory.resolve("b"), 1)) {
            assertThat(primary.cluster()
                            .commandOn(
                                    "n1",
                                    "standby",
                                    "create",
                                    directory.resolve("c").toString(),
                                    "--port-offset=5")
                            .output())
                    .contains("already has a standby site");
            standby.start("n1");
            standby.awaitSuccess("standby", "status");
            await().atMost(ShardedCluster.PATIENCE)
                    .until(() -> standby.command("standby", "status", "--json").contains("\"until\""));
            standby.stop("n1");
            var segment = standby.cluster().home("n1").data().resolve("standby/replica/000000000001.open");
            var intact = Files.readAllBytes(segment);

            assertRejected(standby, segment, intact, 7, "has format 0, but this version supports format 1");
            assertRejected(standby, segment, intact, 12, "belongs to cluster");
            assertRejected(standby, segment, intact, 60, "is corrupt");

            Files.write(segment, intact);
            standby.start("n1");
            standby.awaitSuccess("standby", "status");
            assertThat(standby.cluster().commandOn("n1", "cluster", "status").output())
                    .contains("is a node of a standby site");
            new BrokerXmlEditor(standby.cluster().home("n1").directory())
                    .replace("</broker-plugins>", "<broker-plugin class-name='com.example.Missing'/>$0");
            assertThat(standby.cluster()
                            .commandOn("n1", "standby", "switchover")
                            .output())
                    .contains("could not start as a primary", "com.example.Missing")
                    .doesNotContain("Sealed");
            standby.awaitOutput("could not start as a primary", "standby", "status");
            new BrokerXmlEditor(standby.cluster().home("n1").directory())
                    .replace("<broker-plugin class-name='com.example.Missing'/>", "");
            standby.awaitSuccess("standby", "status");
            standby.stop("n1");
            assertThat(primary.command("standby", "remove")).contains("Removed");
            primary.awaitOutput("has no standby site", "standby", "status");
            primary.createStandby(directory.resolve("c"), 1).close();
            standby.start("n1");
            standby.awaitOutput("do not accept each other's certificates", "standby", "status");
            standby.awaitOutput("was removed", "standby", "status");
            assertThat(standby.failure("standby", "switchover")).contains("was removed");
            assertThat(standby.failure("standby", "promote")).contains("will never step down");
            new Queues(primary.cluster()).create("still-serving");
        }
    }

    private static void assertRejected(SupervisedSite standby, Path segment, byte[] intact, int offset, String error)
            throws IOException {
        var damaged = intact.clone();
        damaged[offset] ^= 1;
        Files.write(segment, damaged);
        standby.start("n1");
        standby.awaitOutput(error, "standby", "status");
        assertThat(standby.cluster()
                        .commandOn("n1", "standby", "promote", "--force")
                        .output())
                .contains("has no complete copy");
        standby.stop("n1");
        assertThat(segment).hasBinaryContent(damaged);
    }

    private static Instant timeIn(String output) {
        var time = Pattern.compile("confirmed after (\\S+),").matcher(output);
        assertThat(time.find()).as(output).isTrue();
        return Instant.parse(time.group(1));
    }
}
