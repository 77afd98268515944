/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import static io.quorummq.core.artemis.engine.TestEngine.now;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.Limits;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.AttributeChanges;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a half message without a decision is neither delivered nor lost. */
final class UndecidedHalfMessagesTest {
    @Test
    void requestIsRejectedWhereNoHalfMessagesAreKept(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var clients = new ProtocolTestClients(engine)) {
            engine.create();
            for (var protocol : List.of(Protocol.CORE, Protocol.AMQP)) {
                var session = clients.session(protocol);
                for (var destination : List.of(
                        session.createQueue("orders"), session.createQueue("new"), session.createTopic("news"))) {
                    for (var step : List.of("prepare", "commit", "rollback")) {
                        var request = session.createTextMessage("order 17");
                        request.setStringProperty("CMQ_TRANSACTION", step);
                        request.setStringProperty("CMQ_TRANSACTION_ID", "17");

                        assertThatThrownBy(() ->
                                        session.createProducer(destination).send(request))
                                .hasMessageContaining("transaction=1");
                    }
                }
            }

            assertThat(engine.receive(1)).isEmpty();
        }
    }

    @Test
    void unresolvedMessageBecomesADeadLetter(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home)) {
            var halves = engine.broker()
                    .halfMessages(engine.create(AttributeChanges.none()
                            .with(QueueAttribute.TRANSACTION, 1)
                            .with(QueueAttribute.MAX_QUERY_COUNT, 1)
                            .applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT)));
            var id = now(halves.prepare(List.of(new NewMessage("order 17", Duration.ZERO)), "AKIDshop", Duration.ZERO));

            assertThat(now(halves.queries("AKIDshop", 1, Duration.ofSeconds(10))))
                    .hasSize(1);

            await().until(() -> halves.count() == 0);
            engine.restart();
            try (var clients = new ProtocolTestClients(engine)) {
                var letter = clients.receiveJms(Protocol.CORE, "DLQ", jakarta.jms.TextMessage.class);
                assertThat(letter.getText()).isEqualTo("order 17");
                assertThat(letter.getStringProperty("_AMQ_DEAD_LETTER_REASON"))
                        .contains("neither committed nor rolled back");
                assertThat(letter.getLongProperty("_AMQ_ORIG_MESSAGE_ID"))
                        .isEqualTo(id.get(0).value());
            }
            assertThat(engine.receive(1)).isEmpty();
            assertThat(engine.broker().halfMessages(engine.orders()).count()).isZero();
        }
    }
}
