/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.protonj2.client.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an AMQP client's open transaction is rolled back when its session ends (AMQP 1.0, 4.2). */
@Timeout(60)
public class AmqpTransactionTest {
    @Test
    void messagesOfOpenTransactionAreRedeliveredWhenSessionEnds(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var client = new AmqpClient(engine)) {
            client.send("undecided", Message.create("again"));
            var session = client.connection().openSession();
            session.beginTransaction();
            var receiver = session.openReceiver("undecided");
            assertThat(receiver.receive(5, TimeUnit.SECONDS)).isNotNull();

            session.close();

            try (var other = client.connection().openReceiver("undecided")) {
                assertThat(other.receive(10, TimeUnit.SECONDS)).isNotNull();
            }
        }
    }
}
