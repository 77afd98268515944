/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.proton.Proton;
import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Released;
import org.apache.qpid.proton.amqp.transaction.Coordinator;
import org.apache.qpid.proton.amqp.transaction.Declare;
import org.apache.qpid.proton.amqp.transaction.Declared;
import org.apache.qpid.proton.amqp.transaction.Discharge;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.protonj2.client.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rollback of an AMQP client's transaction (AMQP 1.0, 4.2 and 4.4). */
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

    /** Only the durable AMQP message is delivered as it is stored. Proton for Python takes these steps to abort a transaction. */
    @ParameterizedTest
    @ValueSource(strings = {"durable", "non-durable", "core"})
    void unsettledDeliveryStaysWithItsConsumerAfterARollback(String kind, @TempDir Path home) throws Exception {
        try (var engine = TestEngine.inMemory(home);
                var producers = new ProtocolTestClients(engine);
                var producer = new AmqpClient(engine);
                var client = new RawAmqpClient(engine)) {
            if (kind.equals("core")) {
                producers.send(Protocol.CORE, "held", "again");
            } else {
                producer.send("held", Message.create("again").durable(kind.equals("durable")));
            }
            var receiver = client.openReceiver("held");
            var delivery = client.receive(receiver);
            var coordinator = client.openSender(new Coordinator());
            var id = ((Declared) client.transfer(coordinator, encode(new Declare()))).getTxnId();
            var accepted = new TransactionalState();
            accepted.setTxnId(id);
            accepted.setOutcome(Accepted.getInstance());
            delivery.disposition(accepted);
            client.flush();
            var rollback = new Discharge();
            rollback.setTxnId(id);
            rollback.setFail(true);

            client.transfer(coordinator, encode(rollback));
            delivery.disposition(Released.getInstance());
            delivery.settle();
            client.flush();

            assertThat(client.receive(receiver)).isNotSameAs(delivery);
            client.send("held", encode("the connection is still open"));
        }
    }

    private static byte[] encode(Object value) {
        var message = Proton.message();
        message.setBody(new AmqpValue(value));
        var bytes = new byte[256];
        return Arrays.copyOf(bytes, message.encode(bytes, 0, bytes.length));
    }
}
