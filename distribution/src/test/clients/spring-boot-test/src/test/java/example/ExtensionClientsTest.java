/* SPDX-License-Identifier: Apache-2.0 */
package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.junit.QuorumMqBroker;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the extension's own clients, whose libraries the application does not have. */
class ExtensionClientsTest {
    @RegisterExtension
    static final QuorumMqBroker broker = new QuorumMqBroker();

    @Test
    void delayedJmsMessageReachesTheCmqClientAfterARestart() {
        broker.cmq().createQueue("reminders", Map.of()).join();
        try (var jms = broker.connectionFactory().createContext()) {
            jms.createProducer()
                    .setDeliveryDelay(Duration.ofHours(1).toMillis())
                    .send(jms.createQueue("reminders"), "renew");
        }

        broker.restart();
        broker.advance(Duration.ofHours(1));

        assertThat(broker.cmq().receiveMessage("reminders", Duration.ZERO).join())
                .map(ReceivedMessage::body)
                .hasValue("renew");
    }

    @Test
    void cmqErrorFailsTheCall() {
        assertThatThrownBy(() -> broker.cmq().queueAttributes("missing").join())
                .hasCauseInstanceOf(CmqErrorResponseException.class);
    }
}
