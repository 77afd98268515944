/* SPDX-License-Identifier: Apache-2.0 */
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorummq.junit.QuorumMqBroker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
@DirtiesContext
class ShopTest {
    @RegisterExtension
    static final QuorumMqBroker broker = new QuorumMqBroker();

    @DynamicPropertySource
    static void connectToBroker(DynamicPropertyRegistry properties) {
        properties.add("spring.artemis.broker-url", broker::coreUrl);
        properties.add("spring.artemis.user", broker::secretId);
        properties.add("spring.artemis.password", broker::secretKey);
    }

    @Test
    void anOrderIsConfirmed(@Autowired JmsTemplate jms) {
        jms.setReceiveTimeout(30_000);

        jms.convertAndSend("orders", "one book");

        assertEquals("confirmed: one book", jms.receiveAndConvert("confirmations"));
    }
}
