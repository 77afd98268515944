/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import jakarta.jms.JMSRuntimeException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The example of docs/features/plugins.md. */
class SenderPolicyTest {
    @RegisterExtension
    static final QuorumMqBroker broker =
            new QuorumMqBroker().withPlugin(SenderPolicy.class, Map.of("required", "region"));

    @Test
    void anOrderNeedsARegion() throws Exception {
        try (var jms = broker.connectionFactory().createContext()) {
            var queue = jms.createQueue("orders");
            assertThrows(JMSRuntimeException.class, () -> jms.createProducer().send(queue, "one book"));

            jms.createProducer().setProperty("region", "eu").send(queue, "one book");

            assertEquals(
                    broker.secretId(), jms.createConsumer(queue).receive(30_000).getStringProperty("sender"));
        }
    }
}
