/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ReminderTest {
    @RegisterExtension
    static final QuorumMqBroker broker = new QuorumMqBroker();

    @Test
    void aReminderComesAfterThirtyDays() {
        var month = Duration.ofDays(30);
        try (var jms = broker.connectionFactory().createContext()) {
            var queue = jms.createQueue("reminders");
            var consumer = jms.createConsumer(queue);
            jms.createProducer().setDeliveryDelay(month.toMillis()).send(queue, "renew");
            assertNull(consumer.receiveNoWait());

            broker.advance(month);

            assertEquals("renew", consumer.receiveBody(String.class, 30_000));
        }
    }
}
