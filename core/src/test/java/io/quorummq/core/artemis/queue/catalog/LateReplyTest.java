/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.engine.ProtocolTestClients.Protocol;
import io.quorummq.core.artemis.engine.TestEngine;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a reply to a requester that has disconnected is rejected and leaves nothing behind. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LateReplyTest {
    private static final String REQUESTS = "requests";

    private TestEngine engine;

    @BeforeAll
    void open(@TempDir Path home) {
        engine = TestEngine.inMemory(home);
    }

    @AfterAll
    void close() {
        engine.close();
    }

    @ParameterizedTest
    @CsvSource({"CORE, CORE", "CORE, AMQP", "AMQP, CORE", "AMQP, AMQP"})
    void replyToDeletedTemporaryQueueIsRejected(Protocol asks, Protocol answers) throws Exception {
        sendRequest(asks);
        var queues = queues();

        try (var connection = connect(answers);
                var session = connection.createSession();
                var consumer = session.createConsumer(session.createQueue(REQUESTS))) {
            var replyTo = consumer.receive(10_000).getJMSReplyTo();

            assertThatThrownBy(() -> sendReply(connection, replyTo)).isInstanceOf(InvalidDestinationException.class);
        }
        assertThat(queues()).containsExactlyInAnyOrderElementsOf(queues);
    }

    private void sendRequest(Protocol protocol) throws JMSException {
        try (var connection = connect(protocol);
                var session = connection.createSession();
                var producer = session.createProducer(session.createQueue(REQUESTS))) {
            var request = session.createTextMessage("anybody there?");
            request.setJMSReplyTo(session.createTemporaryQueue());
            producer.send(request);
        }
        await().until(() -> queues().stream()
                .noneMatch(name ->
                        engine.server().locateQueue(SimpleString.of(name)).isTemporary()));
    }

    private static void sendReply(Connection connection, Destination replyTo) throws JMSException {
        try (var session = connection.createSession();
                var producer = session.createProducer(replyTo)) {
            producer.send(session.createTextMessage("yes"));
        }
    }

    private Connection connect(Protocol protocol) throws JMSException {
        return protocol == Protocol.CORE ? engine.core() : engine.amqp();
    }

    private List<String> queues() {
        return Stream.of(engine.server().getActiveMQServerControl().getQueueNames())
                .filter(name -> !name.startsWith("$sys."))
                .toList();
    }
}
