/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ReceivedMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests CMQ's RewindQueue action on a complete node. */
class RewindQueueTest {
    @Test
    void rewindReplaysDeletedMessages(@TempDir Path directory) throws Exception {
        try (var node = new TestNode(directory, xml -> xml);
                var cmq = node.cmq()) {
            cmq.createQueue("orders", Map.of("rewindSeconds", "600")).join();
            var before = Instant.now().getEpochSecond();
            cmq.batchSendMessage("orders", List.of("1", "2", "3"), Duration.ZERO)
                    .join();
            assertThat(take(cmq)).containsExactly("1", "2", "3");
            await().until(() -> Objects.equals(
                    3, cmq.queueAttributes("orders").join().members().get("rewindMsgNum")));

            var preview = rewind(cmq, before, Map.of("dryRun", "1"));
            assertThat(preview).containsEntry("msgCount", 3).containsEntry("consumers", List.of());
            rewind(cmq, before, Map.of());
            assertThat(take(cmq)).containsExactly("1", "2", "3");

            assertThatThrownBy(() -> rewind(cmq, before - 601, Map.of())).hasMessageContaining("(10680)");
            assertThatThrownBy(() -> rewind(cmq, before + 600, Map.of())).hasMessageContaining("(10680)");
        }
    }

    private static Map<String, Object> rewind(CmqClient cmq, long since, Map<String, String> more) {
        var parameters = new HashMap<>(more);
        parameters.put("queueName", "orders");
        parameters.put("startConsumeTime", Long.toString(since));
        return cmq.call("RewindQueue", parameters).join().members();
    }

    private static List<String> take(CmqClient cmq) {
        var received =
                cmq.batchReceiveMessage("orders", 16, Duration.ofSeconds(10)).join();
        cmq.batchDeleteMessage(
                        "orders",
                        received.stream().map(ReceivedMessage::receiptHandle).toList())
                .join();
        return received.stream().map(ReceivedMessage::body).toList();
    }
}
