/* SPDX-License-Identifier: Apache-2.0 */
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorummq.junit.QuorumMqCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class FailoverTest {
    @RegisterExtension
    final QuorumMqCluster cluster = new QuorumMqCluster();

    @Test
    void anOrderSurvivesTheLeader() {
        try (var jms = cluster.connectionFactory().createContext()) {
            var queue = jms.createQueue("orders");
            jms.createProducer().send(queue, "one book");

            cluster.kill(cluster.leader());

            assertEquals("one book", jms.createConsumer(queue).receiveBody(String.class, 60_000));
        }
    }
}
