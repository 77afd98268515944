/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.testing.LongGroup;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.load.LoadSettings;
import io.quorummq.torture.load.TortureLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code kill -9} of a single node under load over all protocols, while one queue is almost entirely paged and
 * others are not paged at all.
 */
@LongGroup.Failover
final class CrashIT {
    private static final int BACKLOG = 2000;
    private static final int DELETES = 200;
    private static final LoadSettings SETTINGS = LoadSettings.of(1000, 1000).withDelaysTo(10);

    private static final String PAGED = "torture-shared";
    private static final String IN_MEMORY = "torture-ordered";
    private static final String HELD = "held";
    private static final String LET_GO = "let-go";
    private static final Duration WAIT = Duration.ofSeconds(30);

    @Test
    void guaranteesAndLeasesHoldAcrossKillUnderLoad(@TempDir Path directory) throws Exception {
        var history = new ClientHistory(System::nanoTime);
        try (var node = SingleNodeCluster.in(directory)) {
            node.configure(
                    "<address-settings>",
                    "<address-settings><address-setting match=\"" + PAGED
                            + "\"><max-size-bytes>40K</max-size-bytes></address-setting>");
            node.start();
            try (var load = load(node, history)) {
                load.pauseConsumers();
                load.start();
                await().atMost(TestCluster.PATIENCE).until(() -> history.acknowledgements() >= BACKLOG);
                var held = lease(node, HELD, Duration.ofHours(1));
                var waiting = messages(node, PAGED, "visible");
                assertThat(messages(node, PAGED, "paged")).isGreaterThan(0.9 * waiting);
                assertThat(messages(node, IN_MEMORY, "paged")).isZero();
                assertThat(messages(node, IN_MEMORY, "visible")).isGreaterThan(BACKLOG / 10.0);
                load.resumeConsumers();
                await().atMost(TestCluster.PATIENCE).until(() -> history.deletes() >= DELETES);

                var letGo = lease(node, LET_GO, Duration.ofSeconds(10));
                load.faultStarted("kill");
                node.kill();
                node.start();
                load.faultEnded();

                assertHeld(node, held);
                assertRedelivered(node, letGo);
                load.stopSending();
                load.drain(TestCluster.DRAIN_MAX);
            }
        }
        history.check().requireValid();
    }

    private static TortureLoad load(SingleNodeCluster node, ClientHistory history) {
        return new TortureLoad(
                node.access(), history, SETTINGS, System::nanoTime, InstantSource.system(), new SplittableRandom(1));
    }

    private static double messages(SingleNodeCluster node, String queue, String state) throws Exception {
        return node.metric("quorummq_queue_messages{queue=\"" + queue + "\",state=\"" + state + "\"}");
    }

    /** Creates a queue with one message and returns that message, received but not deleted. */
    private static ReceivedMessage lease(SingleNodeCluster node, String queue, Duration lease) throws Exception {
        try (var cmq = node.cmq()) {
            of(cmq.createQueue(queue, Map.of("visibilityTimeout", Long.toString(lease.toSeconds()))));
            of(cmq.sendMessage(queue, "leased", Duration.ZERO));
            return of(cmq.receiveMessage(queue, Duration.ofSeconds(5))).orElseThrow();
        }
    }

    /** Asserts that the leased message is still hidden and that its handle from before the crash still deletes it. */
    private static void assertHeld(SingleNodeCluster node, ReceivedMessage leased) throws Exception {
        try (var cmq = node.cmq()) {
            assertThat(of(cmq.receiveMessage(HELD, Duration.ZERO))).isEmpty();
            of(cmq.deleteMessage(HELD, leased.receiptHandle()));
        }
    }

    /** Asserts that the message is redelivered when its lease ends, with the correct receive count. */
    private static void assertRedelivered(SingleNodeCluster node, ReceivedMessage leased) throws Exception {
        try (var cmq = node.cmq()) {
            var again = of(cmq.receiveMessage(LET_GO, WAIT)).orElseThrow();
            assertThat(Instant.now()).isAfterOrEqualTo(leased.nextVisible().minusSeconds(1));
            assertThat(again.msgId()).isEqualTo(leased.msgId());
            assertThat(again.dequeueCount()).isEqualTo(leased.dequeueCount() + 1);
            assertThat(again.firstDequeued()).isEqualTo(leased.firstDequeued());
        }
    }

    private static <T> T of(Future<T> call) throws Exception {
        return call.get(WAIT.toSeconds() + 20, TimeUnit.SECONDS);
    }
}
