/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the metric used by the disk alerts equals the limit at which producers are rejected. */
final class DiskLimitMetricTest {
    /** Uses a limit of zero, which is always reached because no disk is completely empty. */
    @Test
    void maxDiskUsageIsExportedAndNamedInTheError(@TempDir Path directory) throws Exception {
        try (var node = new TestNode(
                        directory,
                        xml -> xml.replace(
                                "<min-disk-free>256M</min-disk-free>", "<max-disk-usage>0</max-disk-usage>"));
                var cmq = node.cmq();
                var page = URI.create("http://127.0.0.1:" + node.port(Port.ADMIN) + "/metrics")
                        .toURL()
                        .openStream()) {
            var metrics = new String(page.readAllBytes(), UTF_8);
            cmq.call("CreateQueue", Map.of("queueName", "orders")).join();

            assertThat(value(metrics, "quorummq_disk_min_free_bytes"))
                    .isCloseTo(value(metrics, "quorummq_disk_size_bytes"), within(1.0));
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThatThrownBy(
                                    cmq.call("SendMessage", Map.of("queueName", "orders", "msgBody", "x"))::join)
                            .hasMessageContaining("max-disk-usage"));
        }
    }

    private static double value(String metrics, String name) {
        var line = metrics.lines()
                .filter(each -> each.startsWith(name))
                .findFirst()
                .orElseThrow();
        return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
    }
}
