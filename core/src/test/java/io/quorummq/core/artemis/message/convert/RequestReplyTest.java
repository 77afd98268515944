/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.qpid.protonj2.client.ReceiverOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a client can correlate a reply with its request, regardless of the responder's protocol. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public class RequestReplyTest {
    private static final long PATIENCE = 5000;

    private TestEngine engine;
    private ProtocolTestClients clients;

    @BeforeAll
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.inMemory(home);
        clients = new ProtocolTestClients(engine);
    }

    @AfterAll
    void close() throws Exception {
        clients.close();
        engine.close();
    }

    private void replyByMessageId(Protocol server, String requests) throws JMSException {
        try (var session = clients.session(server, Session.SESSION_TRANSACTED);
                var consumer = session.createConsumer(session.createQueue(requests))) {
            var first = consumer.receive(PATIENCE).getJMSMessageID();
            session.rollback();
            var request = consumer.receive(PATIENCE);
            assertThat(request.getJMSMessageID()).isEqualTo(first);
            var answer = session.createTextMessage("answer");
            answer.setJMSCorrelationID(request.getJMSMessageID());
            session.createProducer(null).send(request.getJMSReplyTo(), answer);
            session.commit();
        }
    }

    @ParameterizedTest
    @CsvSource({"CORE,CORE", "CORE,AMQP", "AMQP,CORE", "AMQP,AMQP"})
    void replyCarriesMessageIdOfRequest(Protocol asker, Protocol server) throws JMSException {
        var requests = "requests-" + asker + "-" + server;
        try (var session = clients.session(asker)) {
            var replies = session.createTemporaryQueue();
            Message request = session.createTextMessage("question");
            request.setJMSReplyTo(replies);
            session.createProducer(session.createQueue(requests)).send(request);

            replyByMessageId(server, requests);

            try (var consumer =
                    session.createConsumer(replies, "JMSCorrelationID = '" + request.getJMSMessageID() + "'")) {
                assertThat(consumer.receive(PATIENCE)).isNotNull();
            }
        }
    }

    @Test
    void correlationIdKeepsTypeOfOriginalId() throws Exception {
        try (var client = new AmqpClient(engine);
                var receiver = client.connection().openReceiver("answers", new ReceiverOptions())) {
            for (Object id : new Object[] {UUID.randomUUID(), "no prefix", "ID:x:1"}) {
                var request = org.apache.qpid.protonj2.client.Message.create("question")
                        .messageId(id)
                        .replyTo("answers");
                assertThat(client.send("typed", request).isAccepted()).isTrue();

                replyByMessageId(Protocol.CORE, "typed");

                assertThat(receiver.receive().message().correlationId()).isEqualTo(id);
            }
        }
    }
}
