/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.retry;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.quorummq.retry.Worker.Library;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.client.DeliveryState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a retry policy is set and shown, and that it holds across protocols and leaders. */
final class RetryPolicyIT {
    private static final String SETTINGS = """
            <address-setting match="jobs"><max-delivery-attempts>5</max-delivery-attempts>
            <redelivery-delay>1500</redelivery-delay></address-setting>""";

    @Test
    void eachPartIsSetAloneOrComesFromTheAddressSettings(@TempDir Path directory) throws Exception {
        try (var cluster = new RetryCluster(directory, 1, SETTINGS)) {
            cluster.command("queue create jobs retryMultiplier=1.5 retryJitter=0.2");
            assertThat(policyLines(cluster))
                    .containsExactly(
                            "retry.maxReceiveCount 5 (address settings)",
                            "retry.retryDelayMillis 1500ms (address settings)",
                            "retry.retryMultiplier 1.5 (queue)",
                            "retry.maxRetryDelayMillis 15s (address settings)",
                            "retry.retryJitter 0.2 (queue)",
                            "retry.deadLetterQueue DLQ (address settings)");

            cluster.command("queue create dead");
            cluster.command("queue set jobs deadLetterPolicy.queue=dead retryDelayMillis=1m retryJitter=none");
            assertThat(policyLines(cluster))
                    .contains(
                            "retry.maxReceiveCount 5 (address settings)",
                            "retry.maxRetryDelayMillis 10m (address settings)",
                            "retry.retryJitter 0.0 (address settings)",
                            "retry.deadLetterQueue dead (queue)");

            cluster.site()
                    .rest()
                    .call(
                            "PATCH",
                            "/queues/jobs",
                            Map.of("deadLetterPolicy", Map.of("maxReceiveCount", 2), "retryJitter", 0.25));
            assertThat(cluster.call("GET", "/queues/jobs").object("deadLetterPolicy"))
                    .containsOnlyKeys("maxReceiveCount");
            cluster.command("queue set jobs deadLetterPolicy.queue=dead maxReceiveCount=none");
            assertThat(cluster.call("GET", "/queues/jobs").object("deadLetterPolicy"))
                    .containsOnlyKeys("queue");
            cluster.command("queue set jobs deadLetterPolicy.queue=none");
            assertThat(cluster.call("GET", "/queues/jobs").members()).doesNotContainKey("deadLetterPolicy");
            cluster.command("queue set jobs maxReceiveCount=2");
            cluster.command("queue set jobs deadLetterPolicy.queue=dead");
            var shown = cluster.call("GET", "/queues/jobs");
            assertThat(shown.object("deadLetterPolicy")).isEqualTo(Map.of("queue", "dead", "maxReceiveCount", 2));
            assertThat(shown.object("effectiveRetryPolicy")).containsEntry("retryJitter", 0.25);

            for (var source = 0; source < 7; source++) {
                cluster.command("queue create source" + source + " deadLetterPolicy.queue=dead");
            }
            cluster.command("queue create counted maxReceiveCount=1");
            var file = directory.resolve("definitions.json");
            Files.writeString(file, cluster.command("definitions export"));
            var before = policyLines(cluster);
            cluster.command("queue delete jobs");
            cluster.command("queue delete counted");
            cluster.command("definitions import " + file);
            cluster.nodes.stop("n1");
            cluster.nodes.start("n1");
            assertThat(policyLines(cluster)).isEqualTo(before);
            assertThat(cluster.command("definitions export")).isEqualTo(Files.readString(file));

            Map.of(
                            "retryMultiplier=0.5", "retryMultiplier=0.5, allowed: 1 to 100",
                            "retryJitter=20%", "such as 0.25",
                            "maxRetryDelayMillis=1s", "at most maxRetryDelayMillis=1000")
                    .forEach((word, error) -> assertThat(cluster.nodes
                                    .commandOn("n1", "queue", "set", "jobs", word)
                                    .output())
                            .contains(error));
        }
    }

    @Test
    void pauseAfterALeaseKeepsItsGroupWaitingAcrossARestart(@TempDir Path directory) throws Exception {
        try (var cluster = new RetryCluster(directory, 1, "")) {
            cluster.create("jobs", "retryDelayMillis=1h");
            for (var body : List.of("first", "second")) {
                cluster.command("send jobs " + body + " --group=a");
            }
            cluster.command("send jobs other");
            assertThat(cluster.call("POST", "/queues/jobs/receive?visibilityTimeout=1")
                            .rows("messages"))
                    .hasSize(1);
            await().until(() -> cluster.call("GET", "/queues/jobs").number("delayedMessages") == 1);

            cluster.nodes.stop("n1");
            cluster.nodes.start("n1");

            assertThat(cluster.call("POST", "/queues/jobs/receive?maxMessages=3&waitSeconds=20")
                            .rows("messages"))
                    .extracting(message -> message.text("body"))
                    .containsExactly("other");
        }
    }

    private static List<String> policyLines(RetryCluster cluster) {
        return cluster.command("queue show jobs")
                .lines()
                .filter(line -> line.startsWith("retry."))
                .map(line -> line.replaceAll(" +", " "))
                .toList();
    }

    @Test
    void attemptsAndPausesAddUpAcrossProtocolsAndLeaders(@TempDir Path directory) throws Exception {
        try (var cluster = new RetryCluster(directory, 3, SETTINGS)) {
            cluster.create("jobs", "trace=1 retryMultiplier=1.2");
            cluster.send("jobs", List.of("poison"));
            var times = new ArrayList<Instant>();
            var turns = List.of(
                    Worker.listener(Library.CORE, Session.SESSION_TRANSACTED, Session::rollback),
                    Worker.amqp(DeliveryState.modified(true, false)),
                    Worker.stomp(true));

            // The leader changes during a lease, during a back-off, and during the last lease.
            times.add(lease(cluster));
            changeLeader(cluster);
            for (var program : turns) {
                // Pausing the queue keeps the next attempt from the same worker.
                try (var worker = new Worker(cluster.site(), "jobs", program, _ -> pause(cluster))) {
                    await().atMost(PATIENCE)
                            .until(() -> !worker.failures().isEmpty()
                                    && cluster.call("GET", "/queues/jobs").number("leasedMessages") == 0);
                    times.addAll(worker.failures());
                }
                cluster.call("POST", "/queues/jobs/resume");
                if (times.size() == 2) {
                    changeLeader(cluster);
                }
            }
            var leader = cluster.nodes.leaderOf(0);
            assertThat(cluster.command("trace jobs"))
                    .contains("by its consumer: connection-lost (AKIDworker by STOMP from ");
            times.add(lease(cluster));
            changeLeader(cluster);

            var letter = await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> cluster.deadLetters("jobs"), letters -> !letters.isEmpty())
                    .getFirst();
            assertThat(letter.text("deadLetterReason")).isEqualTo("received 5 times");
            assertThat(letter.text("deadLetterFailure")).isEqualTo("lease-expired");
            assertThat(times).hasSize(5);
            var pauses = List.of(3000 + 1500, 1800, 2160, 2592);
            for (var i = 0; i < pauses.size(); i++) {
                assertThat(Duration.between(times.get(i), times.get(i + 1)).toMillis())
                        .isGreaterThan(pauses.get(i) - 200);
            }
            assertThat(cluster.nodes.leaderOf(0)).isNotEqualTo(leader);
        }
    }

    private static boolean pause(RetryCluster cluster) {
        assertThatCode(() -> cluster.call("POST", "/queues/jobs/pause")).doesNotThrowAnyException();
        return true;
    }

    private static Instant lease(RetryCluster cluster) throws Exception {
        assertThat(cluster.call("POST", "/queues/jobs/receive?waitSeconds=30&visibilityTimeout=3")
                        .rows("messages"))
                .as(() -> cluster.command("trace jobs"))
                .hasSize(1);
        return Instant.now();
    }

    private static void changeLeader(RetryCluster cluster) {
        var leader = cluster.nodes.leaderOf(0);
        cluster.nodes.stop(leader);
        cluster.nodes.leaderOf(0);
        cluster.nodes.start(leader);
    }
}
