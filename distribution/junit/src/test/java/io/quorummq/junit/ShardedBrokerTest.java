/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the embedded broker with a tenant on a second shard. */
final class ShardedBrokerTest {
    @RegisterExtension
    final QuorumMqBroker broker = new QuorumMqBroker()
            .withBrokerXml(xml -> xml.replace(
                    "ReplicationPlugin\">", "ReplicationPlugin\"><property key='initial-shards' value='2'/>"));

    @Test
    void everyShardKeepsTheAdvancedClockAcrossARestart() {
        var cmq = broker.cmq();
        var queue = Map.of("tenant", "acme", "queueName", "reminders");
        cmq.call("CreateTenant", Map.of("tenantName", "acme", "shard", "1")).join();
        cmq.call("CreateQueue", queue).join();
        broker.advance(Duration.ofDays(1));
        cmq.call(
                        "SendMessage",
                        Map.of("tenant", "acme", "queueName", "reminders", "msgBody", "pay", "delaySeconds", "3600"))
                .join();

        broker.restart();
        broker.advance(Duration.ofHours(1));

        assertThat(cmq.call("GetQueueAttributes", queue).join().number("activeMsgNum"))
                .isEqualTo(1);
    }
}
