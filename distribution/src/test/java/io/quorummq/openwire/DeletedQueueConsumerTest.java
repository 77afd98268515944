/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.Session;
import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that an OpenWire consumer whose queue is deleted while it opens does not wait unnoticed. */
final class DeletedQueueConsumerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    @Test
    void newConsumerReceivesAfterItsReconnect() throws Exception {
        QueueDeletingPlugin.AFTER.add("deleted-while-opening");
        try (var connection = NODE.classic("")) {
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var queue = session.createQueue("deleted-while-opening");
            var consumer = session.createConsumer(queue);

            session.createProducer(queue).send(session.createMessage());

            assertThat(consumer.receive(PATIENCE.toMillis())).isNotNull();
            assertThat(QueueDeletingPlugin.AFTER).isEmpty();
        }
    }

    @Test
    void applicationLearnsThatItsConsumerWasNotRestored() throws Exception {
        var errors = new CopyOnWriteArrayList<String>();
        try (var connection = NODE.classic("")) {
            connection.setExceptionListener(error -> errors.add(error.getMessage()));
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            session.createConsumer(session.createQueue("deleted-while-restoring"));
            QueueDeletingPlugin.BEFORE.add("deleted-while-restoring");

            NODE.cmq().deleteQueue("deleted-while-restoring").get();

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(errors).anyMatch(error -> error.contains("does not exist")));
        }
    }
}
