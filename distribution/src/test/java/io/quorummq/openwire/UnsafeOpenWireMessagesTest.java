/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Session;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that OpenWire messages that are unsafe to decode are rejected while their connection stays open. */
final class UnsafeOpenWireMessagesTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    @Test
    @Timeout(60)
    void largeBodiesReopenTheWindowOfTheirProducer() throws Exception {
        try (var connection = NODE.classic("jms.useAsyncSend=true&jms.producerWindowSize=100000")) {
            var session = connection.createSession();
            var queue = session.createQueue("windowed-openwire");
            var producer = session.createProducer(queue);
            var consumer = session.createConsumer(queue);
            for (var i = 0; i < 2; i++) {
                producer.send(session.createTextMessage("x".repeat(600_000)));

                assertThat(consumer.receive(30_000)).isNotNull();
            }
        }
    }

    @Test
    void deeplyNestedOrTooManyValuesAreRejected() throws Exception {
        Object nested = "innermost";
        for (var level = 0; level < 200; level++) {
            nested = List.of(nested);
        }
        try (var connection = NODE.classic("jms.useCompression=true");
                var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
            var queue = session.createQueue("unsafe-openwire");
            var producer = session.createProducer(queue);
            var deepProperty = session.createTextMessage("text");
            deepProperty.setObjectProperty("nested", nested);
            var deepBody = session.createMapMessage();
            deepBody.setObject("nested", nested);
            var manyValues = session.createMapMessage();
            manyValues.setObject("many", Collections.nCopies(600_000, true));

            assertThatThrownBy(() -> producer.send(deepProperty))
                    .hasMessageContaining("values in the properties are nested too deeply; allowed: up to 100 levels");
            assertThatThrownBy(() -> producer.send(deepBody))
                    .hasMessageContaining("values in the body are nested too deeply");
            assertThatThrownBy(() -> producer.send(manyValues)).hasMessageContaining("too many values in the body");

            var next = session.createTextMessage("next");
            producer.send(next);
            assertThat(session.createConsumer(queue).receive(10_000).getJMSMessageID())
                    .isEqualTo(next.getJMSMessageID());
        }
    }
}
