/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.artemis.engine.AmqpClient;
import io.quorummq.core.artemis.engine.ProtocolTestClients;
import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.engine.TestQueueAttributes;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.apache.activemq.artemis.jms.client.ActiveMQSession;
import org.apache.qpid.protonj2.client.DeliveryState;
import org.apache.qpid.protonj2.client.Message;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a message with an invalid delay is rejected rather than delivered immediately. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class InvalidDelayTest {
    private static final String QUEUE = "delays";
    private static final String CORE_TIME = "_AMQ_SCHED_DELIVERY";
    private static final long TOO_LONG = Duration.ofDays(367).toMillis();

    private TestEngine engine;
    private AmqpClient client;
    private ProtocolTestClients clients;

    @BeforeAll
    void open(@TempDir Path home) throws Exception {
        engine = TestEngine.inMemory(home);
        client = new AmqpClient(engine);
        clients = new ProtocolTestClients(engine);
        engine.create(QUEUE, TestQueueAttributes.visibility(30));
    }

    @AfterAll
    void close() throws Exception {
        clients.close();
        client.close();
        engine.close();
    }

    @SuppressWarnings("JavaUtilDate") // This client represents an AMQP timestamp as a Date.
    private static Stream<Arguments> badAnnotations() {
        return Stream.of(
                Arguments.of("x-opt-delivery-delay", -1L),
                Arguments.of("x-opt-delivery-delay", TOO_LONG),
                Arguments.of("x-opt-delivery-delay", Long.MAX_VALUE),
                Arguments.of("x-opt-delivery-delay", "60000"),
                Arguments.of("x-opt-delivery-delay", 1.5),
                Arguments.of("x-opt-delivery-delay", UnsignedLong.valueOf(-1L)),
                Arguments.of("x-opt-delivery-time", System.currentTimeMillis() + TOO_LONG),
                Arguments.of("x-opt-delivery-time", Long.MAX_VALUE),
                Arguments.of("x-opt-delivery-time", "tomorrow"),
                Arguments.of("x-opt-delivery-time", true),
                Arguments.of("x-opt-delivery-time", new Date()));
    }

    @ParameterizedTest
    @MethodSource("badAnnotations")
    void amqpRejectsInvalidDelay(String annotation, Object value) throws Exception {
        var message = Message.create("refused").annotation(annotation, value);

        assertThat(client.send(QUEUE, message).getType()).isEqualTo(DeliveryState.Type.REJECTED);
        assertThat(engine.counts(QUEUE).delayed() + engine.counts(QUEUE).active())
                .isZero();
    }

    @ParameterizedTest
    @MethodSource("badTimes")
    void coreRejectsInvalidDelayAndReportsAllowedValues(Object value) throws Exception {
        assertThatThrownBy(() -> clients.send(Protocol.CORE, QUEUE, session -> {
                    var message = session.createTextMessage("refused");
                    message.setObjectProperty(CORE_TIME, value);
                    return message;
                }))
                .hasMessageContaining(CORE_TIME)
                .hasMessageContaining(String.valueOf(value))
                .hasMessageContaining("allowed");
        assertThat(engine.counts(QUEUE).delayed() + engine.counts(QUEUE).active())
                .isZero();
    }

    private static Stream<Object> badTimes() {
        return Stream.of("tomorrow", "60000", true, 1.5, Long.MAX_VALUE);
    }

    @ParameterizedTest
    @MethodSource("jmsProtocols")
    void jmsRejectsDelayAboveLimit(Protocol protocol) {
        assertThatThrownBy(() -> clients.send(
                        protocol,
                        QUEUE,
                        session -> session.createTextMessage("refused"),
                        producer -> producer.setDeliveryDelay(TOO_LONG)))
                .hasMessageContaining("allowed");
    }

    private static Stream<Protocol> jmsProtocols() {
        return Stream.of(Protocol.CORE, Protocol.AMQP);
    }

    @ParameterizedTest
    @MethodSource("jmsProtocols")
    void rejectedDelayFailsTransaction(Protocol protocol) throws Exception {
        try (var session = clients.session(protocol, Session.SESSION_TRANSACTED);
                var producer = session.createProducer(session.createQueue(QUEUE))) {
            producer.send(session.createTextMessage("with it"));
            producer.setDeliveryDelay(TOO_LONG);
            assertThatThrownBy(() -> {
                        producer.send(session.createTextMessage("refused"));
                        session.commit();
                    })
                    .isInstanceOf(jakarta.jms.JMSException.class);
        }
        assertThat(engine.counts(QUEUE).active()).isZero();
    }

    @Test
    void deliveryTimeInPastIsDueImmediately() throws Exception {
        var past = Message.create("past").annotation("x-opt-delivery-time", System.currentTimeMillis() - 1_000_000L);
        assertThat(client.send(QUEUE, past).isAccepted()).isTrue();
        var negative = Message.create("negative").annotation("x-opt-delivery-time", -5L);
        assertThat(client.send(QUEUE, negative).isAccepted()).isTrue();
        clients.send(Protocol.CORE, QUEUE, session -> {
            var message = session.createTextMessage("core");
            message.setLongProperty(CORE_TIME, 1);
            return message;
        });

        assertThat(clients.receive(Protocol.CMQ, QUEUE)).isEqualTo("past");
        assertThat(clients.receive(Protocol.CMQ, QUEUE)).isEqualTo("negative");
        assertThat(clients.receive(Protocol.CMQ, QUEUE)).isEqualTo("core");
    }

    @Test
    void clientsCannotSendToReadOrDeleteBucket() throws Exception {
        engine.create("later", TestQueueAttributes.visibility(30));
        engine.sendTo("later", "message", Duration.ofDays(30));
        var bucket = engine.buckets().get(0).getName().toString();

        for (var protocol : List.of(Protocol.CORE, Protocol.AMQP)) {
            for (var name : List.of(bucket, QUEUE + "::" + bucket)) {
                assertThatThrownBy(() -> clients.send(protocol, name, "forged")).hasMessageContaining(bucket);
            }
            try (var session = clients.session(protocol)) {
                assertThatThrownBy(() -> session.createConsumer(session.createQueue(bucket)))
                        .hasMessageContaining(bucket);
                assertThatThrownBy(() -> session.createBrowser(session.createQueue(bucket))
                                .getEnumeration()
                                .hasMoreElements())
                        .hasMessageContaining(bucket);
            }
        }
        try (var session = (ActiveMQSession) clients.session(Protocol.CORE)) {
            assertThatThrownBy(() -> session.getCoreSession().deleteQueue(bucket))
                    .hasMessageContaining(bucket);
        }
    }
}
