/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

final class JmsReceivingClientTest {
    @Test
    void aReceiveDuringAFailoverFailsAsJmsSaysAndEndsNoConsumer() {
        var consumer = (MessageConsumer) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MessageConsumer.class}, (proxy, method, arguments) -> {
                    throw new IllegalStateException("AMQ219061: Cannot send a packet while channel is failing over.");
                });

        assertThatThrownBy(() -> JmsReceivingClient.next(consumer, 1))
                .isExactlyInstanceOf(JMSException.class)
                .hasMessageContaining("AMQ219061");
    }
}
