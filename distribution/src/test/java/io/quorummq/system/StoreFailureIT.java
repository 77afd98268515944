/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.replication.consensus.HaltHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a disk failure under a running node: the process must exit, log the reason, and lose no acknowledged message.
 */
final class StoreFailureIT {
    private static final String QUEUE = "orders";

    @Test
    void diskFailureHaltsNodeWithoutLosingAcknowledgedMessages(@TempDir Path directory) throws Exception {
        try (var node = SingleNodeCluster.of(TestCluster.in(directory, "").with(Set.of(FaultPrerequisite.DISKS)))) {
            node.start();
            var acknowledged = new ArrayList<String>();
            try (var cmq = node.cmq()) {
                cmq.createQueue(QUEUE, Map.of()).get(20, TimeUnit.SECONDS);
                send(node, acknowledged, 50);

                node.disk().fail();
                sendUntilRefused(node, acknowledged);
            }

            assertThat(node.awaitEnd()).isIn(HaltHandler.LOG_FAILED, HaltHandler.APPLY_FAILED);
            assertThat(node.output()).contains("Halting with exit code 7");

            node.disk().remount();
            node.start();
            assertThat(received(node)).containsAll(acknowledged);
        }
    }

    private static void send(SingleNodeCluster node, List<String> acknowledged, int count) throws Exception {
        try (var cmq = node.cmq()) {
            for (int i = 0; i < count; i++) {
                var body = "message " + acknowledged.size();
                cmq.sendMessage(QUEUE, body, Duration.ZERO).get(20, TimeUnit.SECONDS);
                acknowledged.add(body);
            }
        }
    }

    private static void sendUntilRefused(SingleNodeCluster node, List<String> acknowledged) throws Exception {
        try {
            send(node, acknowledged, 10_000);
            throw new AssertionError("a disk that cannot be written to took 10,000 messages");
        } catch (ExecutionException refusedOrDisconnected) {
            assertThat(refusedOrDisconnected).cause().isNotNull();
        }
    }

    private static List<String> received(SingleNodeCluster node) throws Exception {
        var bodies = new ArrayList<String>();
        try (var cmq = node.cmq()) {
            while (true) {
                var batch = cmq.batchReceiveMessage(QUEUE, 16, Duration.ofSeconds(1))
                        .get(20, TimeUnit.SECONDS);
                if (batch.isEmpty()) {
                    return bodies;
                }
                batch.forEach(message -> bodies.add(message.body()));
            }
        }
    }
}
